import { MAIN_CONFIG } from '@haptic/core/contract';
import { FileTable } from '../files/file-table.ts';
import { parents } from '../files/path-rules.ts';
import type { TreeRecord } from '../files/tree.ts';
import { expandChunks, LIMITS, type ApplyRequest } from '../protocol/index.ts';

/** The complete set of files that a request asks for. */
export interface WantedSet {
  readonly files: FileTable;
  /** Digests of the chunks of the serialised render plan. */
  readonly plan: readonly string[];
}

export type Reading =
  | { readonly kind: 'set'; readonly set: WantedSet }
  /** The controller computed its delta against other files than the agent has. */
  | { readonly kind: 'other_base' }
  | { readonly kind: 'broken'; readonly problems: readonly string[] };

/** Computes the desired file set from the request. A delta request is applied to the current files. */
export function wantedSet(request: ApplyRequest, current: TreeRecord | undefined): Reading {
  if (request.mode === 'revert_lkg') return { kind: 'set', set: { files: FileTable.of([]), plan: [] } };
  // True for a retried request whose first attempt already committed these files.
  const isThere =
    request.delta !== undefined && current?.planId === request.planId && request.expect !== request.planId;
  const plan = isThere
    ? current.plan
    : expandChunks(request.plan.chunks, basePlan(request, current), LIMITS.files);
  if (plan === undefined)
    return {
      kind: 'broken',
      problems: ['plan.chunks: refers to chunks that the expected plan does not have'],
    };
  if (request.delta === undefined) {
    const files = FileTable.of(request.files);
    return files.get(MAIN_CONFIG) === undefined
      ? broken([noMainFile])
      : { kind: 'set', set: { files, plan } };
  }
  if (current === undefined) return { kind: 'other_base' };
  const { removed, digest } = request.delta;
  const problems = deltaProblems(request, current.files);
  if (problems.length > 0) return broken(problems);
  const files = isThere ? current.files : current.files.with(request.files, removed);
  if (files.digest !== digest) return { kind: 'other_base' };
  return files.get(MAIN_CONFIG) === undefined ? broken([noMainFile]) : { kind: 'set', set: { files, plan } };
}

const noMainFile = `files: ${MAIN_CONFIG} is missing from the set`;

function broken(problems: readonly string[]): Reading {
  return { kind: 'broken', problems };
}

/** The chunk digests of the applied plan. A delta request names unchanged chunks as `[index, count]` ranges of this list. */
function basePlan({ delta }: ApplyRequest, current: TreeRecord | undefined): readonly string[] {
  return delta === undefined ? [] : (current?.plan ?? []);
}

/** Path conflicts of a delta: a file that is both sent and removed, or a path that would be both a file and a folder. */
function deltaProblems({ files, delta }: ApplyRequest, base: FileTable): string[] {
  const removed = new Set(delta?.removed);
  const stays = (path: string): boolean => base.get(path) !== undefined && !removed.has(path);
  return files.flatMap(({ path }, index) => {
    if (removed.has(path)) return [`files.${index}.path: ${JSON.stringify(path)} is removed as well`];
    if (base.get(path) !== undefined) return [];
    const isFolder = base.hasFolder(path, stays);
    return isFolder || parents(path).some(stays)
      ? [`files.${index}.path: ${JSON.stringify(path)} is a file here and a folder of another file`]
      : [];
  });
}
