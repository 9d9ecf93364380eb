import { describe, expect, test } from 'vitest';
import {
  haproxyBinary,
  HaproxyUnavailable,
  supportedVersions,
  type HaproxyMinor,
} from '../../tools/haproxy/index.ts';
import { recordedReason } from '../../tools/haproxy/unavailable-record.ts';
import { hasAllVersions } from '../support/soak.ts';

/** A HAProxy to test with. */
export interface Haproxy {
  readonly minor: HaproxyMinor;
  /** Absolute path. */
  readonly binary: string;
}

/** For tests that do not depend on the version of HAProxy: the newest one. `HAPTIC_VERSIONS=all` and the long run take all versions. */
export const versionsOfOwnLogic: readonly HaproxyMinor[] = hasAllVersions
  ? supportedVersions
  : supportedVersions.slice(-1);

/** Why this machine lacks a version. */
interface Missing {
  readonly minor: HaproxyMinor;
  readonly reason: string;
}

const found = await Promise.all(supportedVersions.map(find));

/**
 * Declares the tests once for each supported version, or for the given ones. The tests of a version that this machine lacks are
 * skipped with the reason; in CI they fail.
 */
export function forEachVersion(
  declare: (haproxy: Haproxy) => void,
  versions: readonly HaproxyMinor[] = supportedVersions,
): void {
  for (const version of found.filter(({ minor }) => versions.includes(minor))) {
    if ('binary' in version) describe(`HAProxy ${version.minor}`, () => declare(version));
    else declareMissing(version, declare);
  }
}

/** For tests that take long: the newest version and one older version. `HAPTIC_VERSIONS=all` and the long run take all versions. */
export function forNewestAnd(older: HaproxyMinor, declare: (haproxy: Haproxy) => void): void {
  forEachVersion(declare, [...new Set([...versionsOfOwnLogic, older])]);
}

function declareMissing({ minor, reason }: Missing, declare: (haproxy: Haproxy) => void): void {
  if (process.env['CI'] === 'true') {
    test(`HAProxy ${minor} is there`, () => expect.fail(reason));
    return;
  }
  describe.skip(`HAProxy ${minor} (${reason.split('\n')[0]})`, () =>
    declare({ minor, binary: '/nonexistent' }));
}

async function find(minor: HaproxyMinor): Promise<Haproxy | Missing> {
  const recorded = await recordedReason(minor);
  if (recorded !== undefined) return { minor, reason: recorded };
  try {
    return { minor, binary: await haproxyBinary(minor) };
  } catch (error) {
    if (error instanceof HaproxyUnavailable) return { minor, reason: error.message };
    throw error;
  }
}
