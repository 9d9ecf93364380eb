import type { Finding, Fleet, ValidatorBinary } from '../contract/index.ts';

/** `3.4` of `3.4.7`. */
function branchOf(version: string): string {
  return version.split('.').slice(0, 2).join('.');
}

/** Warns if pods run another HAProxy branch (major.minor) than the binary used for validation. */
export async function branchRemark(
  fleet: Pick<Fleet, 'pods'> | undefined,
  validator: ValidatorBinary,
): Promise<readonly Finding[]> {
  const versions = (fleet?.pods() ?? []).flatMap(({ haproxyVersion }) => haproxyVersion ?? []);
  const own = branchOf(await validator.version());
  const others = [...new Set(versions.map(branchOf))].filter((branch) => branch !== own).sort();
  if (others.length === 0) return [];
  const message =
    `the fleet runs HAProxy ${others.join(' and ')}, but HAProxy ${own} has checked the files: ` +
    `the HAProxy of each pod decides when it loads them`;
  return [Object.freeze({ judge: 'fleet', phase: 'haproxy', severity: 'warning', message })];
}
