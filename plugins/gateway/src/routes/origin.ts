import type { KubeObject } from '@haptic/core/contract';
import { objectRef, type RouteOrigin } from '@haptic/routing';
import { namespaceOf } from '../api/common.ts';

/** Gateway API settles ties by the text `namespace/name`, in which `team-a/x` precedes `team/x`. */
export function originOf(object: KubeObject, rule = 0, index = 0): RouteOrigin {
  return { object: objectRef(object), rule, index, sortsAs: `${namespaceOf(object)}/` };
}
