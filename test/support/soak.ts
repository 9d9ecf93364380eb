/** Whether this is the long run, `npm run soak`. */
export const isSoak = process.env['HAPTIC_SOAK'] === '1';

/** Whether tests that do not depend on the version of HAProxy or Kubernetes run on the older versions, too. */
export const hasAllVersions = isSoak || process.env['HAPTIC_VERSIONS'] === 'all';

/** The cases that `npm test` runs. The long run takes all. @throws Error if none is chosen */
export function inShortRun<T>(
  cases: readonly T[],
  isChosen: (one: T, index: number) => boolean,
): readonly T[] {
  const chosen = cases.filter(isChosen);
  if (chosen.length === 0) throw new Error('the short run would have none of these cases');
  return isSoak ? cases : chosen;
}
