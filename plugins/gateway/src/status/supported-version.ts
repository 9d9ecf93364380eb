import type { KubeObject } from '@haptic/core/contract';
import type { DeclaredCondition } from '@haptic/publish';
import { quoted } from '@haptic/routing';
import { Fault, GROUP } from '../api/common.ts';
import { condition } from './conditions.ts';

const NEWEST_MINOR = 7;

/** The condition of a class about the installed definitions; none if they are unknown. A class is served with any version. */
export function supportedVersion(definitions: readonly KubeObject[]): readonly DeclaredCondition[] {
  if (definitions.length === 0) return [];
  const other = definitions
    .map(({ metadata }) => metadata.annotations?.[`${GROUP}/bundle-version`] ?? '')
    .find((version) => !(Number(/^v1\.(\d+)\./.exec(version)?.[1]) <= NEWEST_MINOR));
  if (other === undefined) return [condition('SupportedVersion', undefined)];
  const found = other === '' ? 'name no version' : `have the version ${quoted(other)}`;
  const message = `the definitions of Gateway API ${found}, expected v1.0 to v1.${NEWEST_MINOR}; unknown fields are ignored`;
  return [condition('SupportedVersion', new Fault('UnsupportedVersion', message))];
}
