import { structuredPatch } from 'diff';
import type { FileEntry } from '@haptic/core/contract';
import type { Served } from '../served.ts';
import { isShown, redactor, shownText } from '../shown-text.ts';

/** Limit of changed lines in a text diff, whose cost is quadratic in their number. */
const MOST_CHANGED_LINES = 2_000;

export interface FileChange {
  readonly path: string;
  readonly change: 'added' | 'removed' | 'changed';
  /** The file's unified diff, or a note on why it is not shown. Present only if the caller asked for text diffs. */
  readonly text?: string;
}

export function fileChanges(before: Served, after: Served, withText: boolean): readonly FileChange[] {
  const [old, next] = [filesOf(before), filesOf(after)];
  const redact = withText ? redactor(before.input.view, after.input.view) : undefined;
  return [...new Set([...old.keys(), ...next.keys()])].sort().flatMap((path): FileChange | [] => {
    const [from, to] = [old.get(path), next.get(path)];
    if (from?.digest === to?.digest) return [];
    const change = changeOf(from, to);
    if (redact === undefined) return { path, change };
    if ([from, to].some((file) => file && !isShown(file)))
      return { path, change, text: 'not shown: the file may hold secrets' };
    const lines = hunks(from ? shownText(before, path) : '', to ? shownText(after, path) : '');
    return { path, change, text: lines.map(redact).join('\n') };
  });
}

export function changeOf(before: unknown, after: unknown): FileChange['change'] {
  if (before === undefined) return 'added';
  return after === undefined ? 'removed' : 'changed';
}

function filesOf({ plan }: Served): ReadonlyMap<string, FileEntry> {
  return new Map(plan.files.map((file) => [file.path, file]));
}

function hunks(before: string, after: string): readonly string[] {
  const patch = structuredPatch('', '', before, after, '', '', {
    context: 3,
    maxEditLength: MOST_CHANGED_LINES,
  });
  if (patch === undefined)
    return [`not shown: more than ${MOST_CHANGED_LINES} lines differ; \`haptic render\` writes the files`];
  return patch.hunks.flatMap(({ oldStart, oldLines, newStart, newLines, lines }) => [
    `@@ -${oldStart},${oldLines} +${newStart},${newLines} @@`,
    ...lines,
  ]);
}
