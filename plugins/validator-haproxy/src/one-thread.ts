import type { FileSet } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';

/**
 * A file that HAProxy reads before the configuration. Without it a check or a test takes a thread's memory for each core of the node: 171 MiB on 96
 * cores. An `nbthread` of the configuration overrides it. No rendered file has such a name.
 */
export const ONE_THREAD = '.one-thread.cfg';

const TEXT = new TextEncoder().encode('global\n    nbthread 1\n');
const ENTRY = {
  path: ONE_THREAD,
  kind: 'file',
  digest: sha256(TEXT),
  size: TEXT.length,
  reloadOnChange: true,
} as const;

export function withOneThread(files: FileSet): FileSet {
  return {
    entries: [ENTRY, ...files.entries],
    read: (path) => (path === ONE_THREAD ? TEXT : files.read(path)),
    pieces: (path) => (path === ONE_THREAD ? [TEXT] : (files.pieces?.(path) ?? [files.read(path)])),
  };
}

/** Whether HAProxy's output may be a consequence of the single thread, as for `thread-groups 2`. The check is then repeated without it. */
export function needsThreads(output: string): boolean {
  return /\bthreads\b|thread[- ]group|nbthread|cpu-/.test(output);
}
