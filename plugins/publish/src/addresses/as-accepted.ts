import { isDeepStrictEqual } from 'node:util';
import {
  parseFieldPath,
  withoutField,
  type KubeObject,
  type MergedConfig,
  type ReachableKind,
} from '@haptic/core/contract';

/** Fields to ignore when comparing objects. `generation` is one, since it also rises when ignored fields change. */
const IGNORED_FIELDS = [
  ['metadata', 'generation'],
  ['metadata', 'managedFields'],
  ['metadata', 'resourceVersion'],
  ['status'],
];

/** Fields that at least one watch of a kind removes from its objects. */
export function ignoredFields(
  { apiVersion, resources }: Pick<ReachableKind, 'apiVersion' | 'resources'>,
  watches: MergedConfig['watchedResources'],
): readonly (readonly string[])[] {
  return Object.values(watches)
    .filter((watch) => watch.resources === resources && watch.apiVersions.includes(apiVersion))
    .flatMap(({ ignoreFields }) => ignoreFields.map(parseFieldPath));
}

/** Whether an object in the cluster still equals the revision that passed validation. @param ignored Fields that the watches strip. */
export function isAsAccepted(
  live: KubeObject,
  accepted: KubeObject,
  ignored: readonly (readonly string[])[],
): boolean {
  const [now, then] = [live, accepted].map((object) => {
    const { metadata, spec } = [...IGNORED_FIELDS, ...ignored].reduce(
      (kept, path) => withoutField(kept, path),
      object,
    );
    const { annotations = {}, labels = {}, uid } = metadata;
    return { uid, annotations, labels, spec };
  });
  return isDeepStrictEqual(now, then);
}
