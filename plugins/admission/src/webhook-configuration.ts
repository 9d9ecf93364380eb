import { createHash } from 'node:crypto';
import type { WatchContent } from '@haptic/core/contract';
import type { Manifest } from '@haptic/kube';
import { GATEWAY_GROUP } from './gateway-api.ts';
import { celText, fieldCondition, namespaceSelector, objectSelector } from './selection.ts';

export interface WebhookTarget {
  /** Name of the ValidatingWebhookConfiguration. */
  readonly name: string;
  /** `{service: {namespace, name, port, path}}` or `{url}`, and the `caBundle`. */
  readonly clientConfig: Readonly<Record<string, unknown>>;
  /** The Ingress classes of this installation, as in `spec.ingressClassName` or the class annotation. `''` stands for no class. */
  readonly ingressClasses: readonly string[];
  /** The time that a validation may take. API servers wait a second longer, and at least ten. */
  readonly deadlineMs?: number;
  /**
   * Secrets and ConfigMaps that controllers need to work. They are never sent to the webhook: once its certificate has expired, it would
   * block the write of a new one.
   */
  readonly own?: { readonly namespace: string; readonly names: readonly string[] };
  /** The watches whose deletions are sent, and where to. */
  readonly deletions?: {
    readonly watches: readonly string[];
    readonly clientConfig: WebhookTarget['clientConfig'];
  };
}

/** A deletion is admitted in any case after this time, so its author waits less than for other changes. */
export const deletionDeadline = (deadlineMs: number): number => Math.ceil(deadlineMs / 3);

/**
 * A webhook match condition for a deletion that a client has chosen. Kubernetes empties a namespace by collections, which have no name, and
 * collects only objects with owners. An object that waits for its finalizers was deleted before. The controller itself deletes
 * the objects that templates no longer declare.
 */
const CHOSEN_DELETION = {
  name: 'chosen-deletion',
  expression: [
    "has(request.name) && request.name != ''",
    'size(oldObject.metadata.?ownerReferences.orValue([])) == 0',
    '!has(oldObject.metadata.deletionTimestamp)',
    "!oldObject.metadata.?labels['haproxy-haptic.org/managed-by'].hasValue()",
  ].join(' && '),
};

/**
 * A webhook match condition that skips updates which change only the status, or metadata other than labels and annotations. It compares all
 * other top-level fields, since some kinds have `data`, `endpoints` or `rules` instead of a `spec`.
 */
const CHANGES_SOMETHING = {
  name: 'changes-something',
  expression: [
    "request.operation != 'UPDATE'",
    `object.exists(key, !(key in ['metadata', 'status']) && (!(key in oldObject) || object[key] != oldObject[key]))`,
    `oldObject.exists(key, !(key in ['metadata', 'status']) && !(key in object))`,
    'object.metadata.?labels != oldObject.metadata.?labels',
    'object.metadata.?annotations != oldObject.metadata.?annotations',
  ].join(' || '),
};

/**
 * A webhook match condition for Ingresses of these classes, so that those of other controllers do not depend on this webhook. An update
 * matches if the old or the new class is listed.
 */
function ownClasses(classes: readonly string[], ofDeletion = false): object {
  const list = `[${classes.map(celText).join(', ')}]`;
  const classOf = (object: string): string =>
    `${object}.?spec.?ingressClassName.orValue(${object}.metadata.?annotations['kubernetes.io/ingress.class'].orValue(''))`;
  const had = `${classOf('oldObject')} in ${list}`;
  const expression = ofDeletion
    ? had
    : `${classOf('object')} in ${list} || (request.operation == 'UPDATE' && ${had})`;
  return { name: 'own-class', expression };
}

function notOwn({ namespace, names }: NonNullable<WebhookTarget['own']>): object {
  const list = `[${names.map(celText).join(', ')}]`;
  const expression = `request.namespace != ${celText(namespace)} || !(request.name in ${list})`;
  return { name: 'not-of-the-installation', expression };
}

/**
 * Makes the ValidatingWebhookConfiguration for the watches with `admission: true`, and for the target's deletions. The config and its
 * libraries are not sent: they change together, and a webhook sees only one object at a time.
 */
export function webhookConfiguration(
  target: WebhookTarget,
  watches: Readonly<Record<string, WatchContent>>,
): object {
  const { name, clientConfig, deadlineMs = 0 } = target;
  const judged = Object.entries(watches).filter(([, { admission }]) => admission);
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name },
    webhooks: [
      ...judged.map(([watchName, watch]) => ({
        name: `${domainLabel(watchName)}.admission.haproxy-haptic.org`,
        clientConfig,
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        // A route names no class, so routes of other controllers are sent too, and must not depend on this one.
        failurePolicy: watch.apiVersions.some((one) => one.startsWith(`${GATEWAY_GROUP}/`))
          ? 'Ignore'
          : 'Fail',
        matchPolicy: 'Equivalent',
        timeoutSeconds: Math.max(10, Math.ceil(deadlineMs / 1_000) + 1),
        rules: [rule(watch, ['CREATE', 'UPDATE'])],
        ...selectors(watch),
        matchConditions: conditions(watch, target),
      })),
      ...deletionWebhooks(target, watches),
    ],
  } satisfies Manifest['ValidatingWebhookConfiguration'];
}

function deletionWebhooks(
  { deletions, ingressClasses, own, deadlineMs = 9_000 }: WebhookTarget,
  watches: Readonly<Record<string, WatchContent>>,
) {
  if (deletions === undefined) return [];
  return deletions.watches.map((name) => {
    const watch = watches[name]!;
    const expression = fieldCondition(watch, true);
    return {
      name: `${domainLabel(name)}.deletion.haproxy-haptic.org`,
      clientConfig: deletions.clientConfig,
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      failurePolicy: 'Ignore',
      matchPolicy: 'Equivalent',
      timeoutSeconds: Math.ceil(deletionDeadline(deadlineMs) / 1_000) + 1,
      rules: [rule(watch, ['DELETE'])],
      ...selectors(watch),
      matchConditions: [
        CHOSEN_DELETION,
        ...(own !== undefined && watch.resources === 'services' ? [notOwnService(own)] : []),
        ...(expression === undefined ? [] : [{ name: 'selected-fields', expression }]),
        ...(watch.resources === 'ingresses' ? [ownClasses(ingressClasses, true)] : []),
      ],
    } as const;
  });
}

/** An uninstall deletes the chart's Services while it deletes the controllers. */
function notOwnService({ namespace }: NonNullable<WebhookTarget['own']>): object {
  const expression = `request.namespace != ${celText(namespace)} || oldObject.metadata.?labels['app.kubernetes.io/name'].orValue('') != 'haptic'`;
  return { name: 'not-of-the-installation', expression };
}

/** The webhook's selectors, so that the API server sends only objects that the watch selects. */
function selectors(watch: WatchContent): object {
  const [namespaces, objects] = [namespaceSelector(watch), objectSelector(watch)];
  return {
    ...(namespaces !== undefined && { namespaceSelector: namespaces }),
    ...(objects !== undefined && { objectSelector: objects }),
  };
}

function conditions(watch: WatchContent, { ingressClasses, own }: WebhookTarget): readonly object[] {
  const expression = fieldCondition(watch);
  return [
    CHANGES_SOMETHING,
    ...(own !== undefined && ['secrets', 'configmaps'].includes(watch.resources) ? [notOwn(own)] : []),
    ...(expression === undefined ? [] : [{ name: 'selected-fields', expression }]),
    ...(watch.resources === 'ingresses' ? [ownClasses(ingressClasses)] : []),
  ];
}

function rule({ apiVersions, resources }: WatchContent, operations: readonly string[]): object {
  const parts = apiVersions.map((apiVersion) => apiVersion.split('/'));
  return {
    operations,
    apiGroups: [...new Set(parts.map(([group = '', version]) => (version === undefined ? '' : group)))],
    apiVersions: [...new Set(parts.map(([group = '', version = group]) => version))],
    resources: [resources],
  };
}

/** Each webhook needs a unique domain name. Names of watches may have characters that domains do not allow. */
function domainLabel(watchName: string): string {
  if (/^[a-z0-9]+$/.test(watchName)) return watchName;
  const readable = watchName
    .toLowerCase()
    .replaceAll('_', '-')
    .replaceAll(/^-+|-+$/g, '');
  const unique = createHash('sha256').update(watchName).digest('hex').slice(0, 8);
  return readable === '' ? unique : `${readable}-${unique}`;
}
