import { readFileSync } from 'node:fs';
import { sha256 } from '@haptic/core/tools';
import { FileTable } from './file-table.ts';

/** What the agent stores about one file tree. */
export interface TreeRecord {
  /** Null for the bootstrap configuration, which no controller sent. */
  readonly planId: string | null;
  readonly textId: string;
  /** Addresses that the configuration binds. */
  readonly binds: readonly string[];
  readonly files: FileTable;
  /** Digests of the chunks of the serialised render plan. */
  readonly plan: readonly string[];
  /** True if the worker must change to match these files, by a reload or by runtime operations. */
  readonly needsLoad: boolean;
  /** True if runtime operations changed the worker before this file tree was loaded, so a rollback needs a reload too. */
  readonly touchesWorker: boolean;
  /** Id of the file tree to roll back to when HAProxy does not load this one. */
  readonly restoreTo: string | null;
}

/** Placeholder for an unreadable record. HAProxy can still load the files of the file tree. */
export const UNKNOWN_RECORD: TreeRecord = Object.freeze({
  planId: null,
  textId: '',
  binds: [],
  files: FileTable.of([]),
  plan: [],
  needsLoad: false,
  touchesWorker: false,
  restoreTo: null,
});

/** A complete set of files on the disk. It never changes while `current` or `lkg` points at it. */
export interface Tree {
  readonly id: string;
  /** Holds the files; the working directory of HAProxy. */
  readonly folder: string;
  readonly record: TreeRecord;
}

/** The digest of a file on the disk; undefined when it cannot be read. */
export function actualDigest(tree: Tree, path: string): string | undefined {
  try {
    return sha256(readFileSync(`${tree.folder}/${path}`));
  } catch {
    return undefined;
  }
}

/** Paths of files that differ from what was applied. */
export function driftedPaths(tree: Tree): string[] {
  return [...tree.record.files]
    .filter(({ path, digest }) => actualDigest(tree, path) !== digest)
    .map(({ path }) => path)
    .toSorted();
}
