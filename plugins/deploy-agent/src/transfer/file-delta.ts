import type { FileEntry, RenderPlan } from '@haptic/core/contract';
import { fileSetDigest, sumOf, withFile, withoutFile, type FileSetSum } from '@haptic/agent/protocol';

interface FileDelta {
  /** New and changed files. */
  readonly files: readonly FileEntry[];
  readonly removed: readonly string[];
  /** Digest of the complete new set. */
  readonly digest: string;
}

/** Caches the checksum of each plan's files, so that the next plan's checksum can be computed incrementally. */
const sums = new WeakMap<RenderPlan, FileSetSum>();

/** The checksum of a plan's files. A cache miss visits every file entry. */
function sumOfPlan(plan: RenderPlan): FileSetSum {
  const sum = sums.get(plan) ?? sumOf(plan.files);
  sums.set(plan, sum);
  return sum;
}

export function fileDelta(next: RenderPlan, before: RenderPlan): FileDelta {
  const { fresh, gone } = replacedFiles(next.files, before.files, sameFile);
  const paths = new Set(fresh.map(({ path }) => path));
  let sum = sumOfPlan(before);
  for (const file of gone) sum = withoutFile(sum, file);
  for (const file of fresh) sum = withFile(sum, file);
  sums.set(next, sum);
  return {
    files: fresh,
    removed: gone.map(({ path }) => path).filter((path) => !paths.has(path)),
    digest: fileSetDigest(sum),
  };
}

/** Diffs two file lists that are sorted by path. By default entries are compared by identity. */
export function replacedFiles(
  next: readonly FileEntry[],
  before: readonly FileEntry[],
  isSame: (a: FileEntry, b: FileEntry) => boolean = Object.is,
): { readonly fresh: readonly FileEntry[]; readonly gone: readonly FileEntry[] } {
  const fresh: FileEntry[] = [];
  const gone: FileEntry[] = [];
  let at = 0;
  for (const file of next) {
    if (Object.is(file, before[at])) {
      at += 1;
      continue;
    }
    while (at < before.length && before[at]!.path < file.path) gone.push(before[at++]!);
    const old = before[at]?.path === file.path ? before[at++] : undefined;
    if (old !== undefined && isSame(file, old)) continue;
    fresh.push(file);
    if (old !== undefined) gone.push(old);
  }
  return { fresh, gone: [...gone, ...before.slice(at)] };
}

function sameFile(a: FileEntry, b: FileEntry): boolean {
  return (
    a === b ||
    (a.digest === b.digest && a.size === b.size && a.kind === b.kind && a.reloadOnChange === b.reloadOnChange)
  );
}
