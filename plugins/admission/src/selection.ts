import {
  parseFieldRequirements,
  parseFieldSelector,
  parseLabelRequirements,
  parseLabelSelector,
  type FieldRequirement,
  type KubeObject,
  type WatchContent,
} from '@haptic/core/contract';

/** The selectors of a watch. */
export type Selection = Pick<WatchContent, 'resources' | 'apiVersions'> &
  Partial<Pick<WatchContent, 'namespaces' | 'namespaceSelector' | 'labelSelector' | 'fieldSelector'>>;

/** Types of Secrets that are never watched: the history of Helm releases is large, and proxies need no service account tokens. */
const UNWANTED_SECRETS = 'type!=helm.sh/release.v1,type!=kubernetes.io/service-account-token';

/** A label selector of a webhook. It has no `Gt` and `Lt`; the controller evaluates those. */
interface ObjectSelector {
  readonly matchExpressions: readonly object[];
}

export function isSelected(selection: Selection, object: KubeObject): boolean {
  const { labelSelector = '' } = selection;
  return (
    parseLabelSelector(labelSelector)(object.metadata.labels) &&
    fieldSelectors(selection).every((text) => parseFieldSelector(text)(object))
  );
}

/**
 * Whether a watch of Secrets has the field selector `metadata.name=…`. It then gets that Secret in any case, whereas other watches of
 * Secrets get only TLS Secrets and those that a watched object refers to.
 */
export function namesItsSecret(selection: Selection): boolean {
  return (
    isSecrets(selection) &&
    parseFieldRequirements(selection.fieldSelector ?? '').some(
      ({ path, equal }) => equal && path.join('.') === 'metadata.name',
    )
  );
}

/**
 * The webhook's `namespaceSelector`, for a watch that is limited to some namespaces. A watch of Namespaces gets none: the selector would
 * filter the Namespace objects themselves, whereas other cluster-scoped objects always match it.
 */
export function namespaceSelector({
  apiVersions,
  resources,
  namespaces = [],
  namespaceSelector: labelSelector = '',
}: Selection): object | undefined {
  const areNamespaces = resources === 'namespaces' && apiVersions.includes('v1');
  const matchExpressions = [
    ...(namespaces.length === 0
      ? []
      : [{ key: 'kubernetes.io/metadata.name', operator: 'In', values: namespaces }]),
    ...(objectSelector({ apiVersions, resources, labelSelector })?.matchExpressions ?? []),
  ];
  return matchExpressions.length === 0 || areNamespaces ? undefined : { matchExpressions };
}

/** The webhook's `objectSelector`. It matches on the old or the new object, so one that enters or leaves the selection is validated. */
export function objectSelector({ labelSelector = '' }: Selection): ObjectSelector | undefined {
  const matchExpressions = parseLabelRequirements(labelSelector)
    .filter(({ operator }) => operator !== 'Gt' && operator !== 'Lt')
    .map(({ key, operator, values }) => ({ key, operator, ...(values.length > 0 && { values }) }));
  return matchExpressions.length === 0 ? undefined : { matchExpressions };
}

/** Webhooks have no field selector, so a CEL condition compares the fields as text. An absent field counts as an empty text. */
export function fieldCondition(selection: Selection, ofDeletion = false): string | undefined {
  const requirements = fieldSelectors(selection).flatMap(parseFieldRequirements);
  if (requirements.length === 0) return undefined;
  const all = (object: string): string => requirements.map((one) => claim(object, one)).join(' && ');
  if (ofDeletion) return all('oldObject');
  return `(${all('object')}) || (request.operation == 'UPDATE' && ${all('oldObject')})`;
}

function fieldSelectors(selection: Selection): readonly string[] {
  const { fieldSelector } = selection;
  return [
    ...(fieldSelector === undefined ? [] : [fieldSelector]),
    ...(isSecrets(selection) ? [UNWANTED_SECRETS] : []),
  ];
}

function isSecrets({ apiVersions, resources }: Selection): boolean {
  return resources === 'secrets' && apiVersions.includes('v1');
}

function claim(object: string, { path, value, equal }: FieldRequirement): string {
  const field = `${object}${path.map((name) => `[?${celText(name)}]`).join('')}.orValue('')`;
  // Field selectors compare strings, so also match the number or boolean with the same spelling.
  const literals = [celText(value), ...(/^(?:true|false|-?\d{1,15})$/.test(value) ? [value] : [])];
  const equals = literals.map((literal) => `${field} == ${literal}`).join(' || ');
  return equal ? `(${equals})` : `!(${equals})`;
}

/** A JSON string is also a CEL string literal. */
export function celText(text: string): string {
  return JSON.stringify(text);
}
