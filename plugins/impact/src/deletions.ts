import {
  DELETION_REVIEW,
  PREVIEWS,
  type KubeObject,
  type MergedConfig,
  type PluginContext,
  type ProposedChange,
  type ProposedDeletion,
  type ReviewCollector,
  type WatchContent,
} from '@haptic/core/contract';
import pLimit from 'p-limit';
import { PROMISE_KIND } from './promises/kind.ts';

/** A change that a part of this plugin reviews. */
export interface Change extends ProposedChange {
  /** Absent if the object is changed, or only leaves a watch. */
  readonly deletion?: ProposedDeletion;
}

export function namespaceOf({ proposal }: ProposedChange): string {
  return ('object' in proposal ? proposal.object.metadata : proposal.delete).namespace ?? '';
}

export type Review = (
  change: Change,
  findings: ReviewCollector,
  call: { readonly signal: AbortSignal },
) => Promise<void>;

/** Routes lead through these kinds, whose other changes admission does not validate. */
const UNDER_ROUTES = [
  'services',
  'gateways.gateway.networking.k8s.io',
  'listenersets.gateway.networking.k8s.io',
  'referencegrants.gateway.networking.k8s.io',
];

/** Traffic and certificates depend on these kinds, so no promise holds up their changes. */
export const NEVER_HELD = ['endpointslices', 'endpoints', 'pods', 'secrets'];

const REVIEWED_AT_ONCE = 4;

const isUnderRoutes = ({ resources, apiVersions }: WatchContent): boolean =>
  apiVersions.some((one) => UNDER_ROUTES.includes([resources, ...one.split('/').slice(0, -1)].join('.')));

/** The watches that admission validates, and those that their objects depend on. */
export function reviewedWatches({ watchedResources }: Pick<MergedConfig, 'watchedResources'>): string[] {
  const isValidated = ({ admission, resources }: WatchContent): boolean =>
    admission && ![...NEVER_HELD, 'namespaces', PROMISE_KIND.plural].includes(resources);
  const all = Object.entries(watchedResources);
  if (!all.some(([, watch]) => isValidated(watch))) return [];
  return all.filter(([, watch]) => isValidated(watch) || isUnderRoutes(watch)).map(([name]) => name);
}

/** Helm and Flux go on after a denied deletion, and forget the object. */
const MARKS = ['meta.helm.sh/release-name', 'helm.sh/hook', 'kustomize.toolkit.fluxcd.io/name'];

/** Whether the deletion of an object may be denied. The traffic of a guest must not keep its grant from being revoked. */
export function mayBeKept({ kind, metadata: { annotations = {}, labels = {} } }: KubeObject): boolean {
  return kind !== 'ReferenceGrant' && !MARKS.some((key) => key in annotations || key in labels);
}

/** Lets admission ask these reviews about deletions. */
export function setupDeletions({ provide, use, clock }: PluginContext, reviews: readonly Review[]): void {
  const slots = pLimit(REVIEWED_AT_ONCE);
  provide(DELETION_REVIEW, {
    watches: reviewedWatches,
    review(deletion, findings, signal) {
      const { served, watches, object } = deletion;
      const since = clock.now();
      const { namespace = '', name } = object.metadata;
      const proposals = watches.map((watch) => ({ watch, delete: { namespace, name } }));
      return slots(async () => {
        // Deployments of endpoints go on between the renders.
        await new Promise((resume) => setImmediate(resume));
        const after = await use(PREVIEWS).render(served, proposals, signal);
        // The live state may fail to render because of this very object.
        const before = use(PREVIEWS)
          .render(served, [], signal)
          .catch(() => undefined);
        const { admitted } = deletion;
        const change = { proposal: proposals[0]!, since, admitted, before: () => before, after, deletion };
        for (const review of reviews) await review(change, findings, { signal });
      });
    },
  });
}
