import {
  Cancelled,
  Refused,
  type ControllerAccess,
  type Finding,
  type KubeObject,
  type MergedConfig,
  type ObjectInterests,
  type Proposal,
  type ProposalAnswer,
  type ProposalOptions,
  type StoreView,
} from '@haptic/core/contract';
import { withOwnFaults } from './gateway-api.ts';
import {
  apiVersionOf,
  proposedObject,
  withOutcome,
  type ReviewAnswer,
  type ReviewRequest,
} from './review.ts';
import { isSelected, namesItsSecret } from './selection.ts';

export interface ReviewValidator {
  readonly controller: Pick<ControllerAccess, 'served' | 'validateProposal'>;
  /** Tells which objects belong to this installation. If undefined, all do. */
  readonly interests: Pick<ObjectInterests, 'isWanted' | 'readNamed'> | undefined;
  readonly options?: ProposalOptions;
}

const ALLOWED: ReviewAnswer = Object.freeze({ allowed: true });

/** Validates a change that an API server asks about. Objects that are not watched or not ours are admitted without validation. */
export async function validateReview(
  { controller, interests, options }: ReviewValidator,
  request: ReviewRequest,
  signal: AbortSignal,
): Promise<ReviewAnswer> {
  const served = controller.served();
  if (served === undefined) return unanswered('no configuration was accepted yet');
  const { config, view } = served;
  const watches = watchesOf(config, request);
  const proposed = proposedObject(request);
  const isWanted = proposed !== undefined && interests?.isWanted(request.resource, proposed) !== false;
  if (isWanted && watches.length > 0) await interests?.readNamed?.(request.resource, proposed);
  const proposals = watches.flatMap((watch) => {
    const content = config.watchedResources[watch]!;
    const isOurs = isWanted || namesItsSecret(content);
    const isSeen = isOurs && proposed !== undefined && isSelected(content, proposed);
    return proposal(watch, request, isSeen ? proposed : undefined, view);
  });
  return await withOutcome(request, async (admitted) => {
    let warnings: readonly string[] = [];
    for (const one of proposals) {
      const ask = () => controller.validateProposal(one, signal, { ...options, admitted });
      const answer = await validate(request, ask, signal);
      if (!answer.allowed) return answer;
      warnings = [...warnings, ...(answer.warnings ?? [])];
    }
    return warnings.length === 0 ? ALLOWED : { allowed: true, warnings: [...new Set(warnings)] };
  });
}

/** Watches of this kind and namespace with `admission: true`. */
function watchesOf({ watchedResources }: MergedConfig, request: ReviewRequest): readonly string[] {
  const { resource, namespace } = request;
  const apiVersion = apiVersionOf(request);
  return Object.entries(watchedResources)
    .filter(
      ([, watch]) =>
        watch.admission &&
        watch.resources === resource.resource &&
        watch.apiVersions.includes(apiVersion) &&
        (watch.namespaces.length === 0 || namespace === undefined || watch.namespaces.includes(namespace)),
    )
    .map(([name]) => name);
}

/** The change as one watch would see it. An object that stops matching the watch's selectors counts as deleted. */
function proposal(
  watch: string,
  { namespace = '', name }: ReviewRequest,
  object: KubeObject | undefined,
  view: StoreView,
): readonly Proposal[] {
  if (object !== undefined) return [{ watch, object }];
  const isHere =
    name !== undefined &&
    view.watches.includes(watch) &&
    view.watch(watch).get(namespace, name) !== undefined;
  return isHere ? [{ watch, delete: { namespace, name } }] : [];
}

async function validate(
  request: ReviewRequest,
  ask: () => Promise<ProposalAnswer>,
  signal: AbortSignal,
): Promise<ReviewAnswer> {
  try {
    const answer = await ask();
    if (answer.allowed) return withOwnFaults(request, answer, answer.findings.map(describe));
    return answer.error instanceof Refused
      ? { allowed: false, code: 403, message: answer.error.message }
      : unanswered(answer.error.message);
  } catch (error) {
    if (error instanceof Cancelled && !signal.aborted) throw error;
    return unanswered(signal.aborted ? 'the validators did not answer in time' : (error as Error).message);
  }
}

/** Denies a change because validation could not be completed. */
function unanswered(why: string): ReviewAnswer {
  return { allowed: false, code: 503, message: `the change could not be validated: ${why}; try again` };
}

function describe({ judge: name, message, path, line }: Finding): string {
  const where = path === undefined ? '' : ` (${path}${line === undefined ? '' : `:${line}`})`;
  return `${name}: ${message}${where}`;
}
