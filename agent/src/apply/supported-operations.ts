import { isSupportedBy, OPERATION_NAMES, type OperationName } from '@haptic/core/contract';

const byVersion = new Map<string | undefined, readonly OperationName[]>();

/** Operations that this HAProxy version supports at run time; all of them while the version is unknown. */
export function supportedOperations(version: string | undefined): readonly OperationName[] {
  const names =
    byVersion.get(version) ??
    OPERATION_NAMES.filter((op) => version === undefined || isSupportedBy(version, op));
  byVersion.set(version, names);
  return names;
}
