import type { BigIntStats, Dirent } from 'node:fs';
import { readdir, realpath, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/** A folder with all below it, or one file. */
export type Root = { readonly kind: 'folder' | 'file'; readonly path: string };

export interface Listing {
  /** Files of YAML and JSON, by path. */
  readonly files: ReadonlyMap<string, BigIntStats>;
  /** Skipped paths that the user probably wanted to be read, with the reason. */
  readonly ignored: ReadonlyMap<string, string>;
  /** Roots that are missing or of the wrong type, with the problem. */
  readonly broken: ReadonlyMap<string, string>;
}

/** Called for every folder before it is listed, so that the caller can start watching it without missing a change. */
export type VisitFolder = (path: string, stats: BigIntStats) => void;

/** The prefix of the reason that is reported for an unreadable path. */
export const UNREADABLE = 'cannot be read';

const OURS = /\.(?:ya?ml|json)$/i;

/** Matches misnamed files such as `ingress.yaml.txt`, but not backups such as `ingress.yaml.bak`. */
const NEARLY_OURS = /\.(?:ya?ml|json)\.(?!(?:bak|backup|old|orig|rej|save|swp|tmp|license)$)[a-z]\w*$/i;

interface Walk {
  readonly files: Map<string, BigIntStats>;
  readonly ignored: Map<string, string>;
  readonly broken: Map<string, string>;
  readonly visit: VisitFolder;
}

function errorCode(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : String(error);
}

/** Stats of a path's target; undefined for a file that was just removed and for a dangling link. */
async function statOf(path: string, walk: Walk): Promise<BigIntStats | undefined> {
  try {
    return await stat(path, { bigint: true });
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') walk.ignored.set(path, `${UNREADABLE}: ${errorCode(error)}`);
    return undefined;
  }
}

/** Watches the folder of a link's target, because the target changes there. */
async function visitTarget(path: string, walk: Walk): Promise<void> {
  try {
    const folder = dirname(await realpath(path));
    walk.visit(folder, await stat(folder, { bigint: true }));
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') throw error;
  }
}

async function walkEntry(entry: Dirent, path: string, above: readonly string[], walk: Walk): Promise<void> {
  const stats = await statOf(path, walk);
  if (stats === undefined) return;
  if (stats.isDirectory()) {
    await walkFolder(path, stats, above, walk);
  } else if (!stats.isFile()) {
    walk.ignored.set(path, 'neither a file nor a folder');
  } else if (OURS.test(entry.name)) {
    if (entry.isSymbolicLink()) await visitTarget(path, walk);
    walk.files.set(path, stats);
  } else if (NEARLY_OURS.test(entry.name)) {
    walk.ignored.set(path, 'only files that end in .yaml, .yml or .json are read');
  }
}

async function walkFolder(
  path: string,
  stats: BigIntStats,
  above: readonly string[],
  walk: Walk,
): Promise<void> {
  const identity = `${stats.dev}:${stats.ino}`;
  if (above.includes(identity)) {
    walk.ignored.set(path, 'a link to a folder that it is in');
    return;
  }
  walk.visit(path, stats);
  let entries: Dirent[];
  try {
    entries = await readdir(path, { withFileTypes: true });
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') walk.ignored.set(path, `${UNREADABLE}: ${errorCode(error)}`);
    return;
  }
  // Editors and Kubernetes volumes (`..data`) keep hidden files beside the real ones.
  const shown = entries.filter(({ name }) => !name.startsWith('.'));
  await Promise.all(
    shown.map((entry) => walkEntry(entry, join(path, entry.name), [...above, identity], walk)),
  );
}

async function walkRoot({ kind, path }: Root, walk: Walk): Promise<void> {
  try {
    const stats = await stat(path, { bigint: true });
    if (kind === 'folder' && !stats.isDirectory()) walk.broken.set(path, 'is not a folder');
    else if (kind === 'file' && !stats.isFile()) walk.broken.set(path, 'is not a file');
    else if (kind === 'folder') await walkFolder(path, stats, [], walk);
    else {
      walk.visit(dirname(path), await stat(dirname(path), { bigint: true }));
      await visitTarget(path, walk);
      walk.files.set(path, await stat(path, { bigint: true }));
    }
  } catch (error) {
    walk.broken.set(
      path,
      errorCode(error) === 'ENOENT' ? 'does not exist' : `${UNREADABLE}: ${errorCode(error)}`,
    );
  }
}

/** Lists the files of all roots. Unreadable paths are part of the result; the function never throws. */
export async function listFiles(roots: readonly Root[], visit: VisitFolder): Promise<Listing> {
  const walk: Walk = { files: new Map(), ignored: new Map(), broken: new Map(), visit };
  for (const root of roots) await walkRoot(root, walk);
  const byPath = [...walk.files].sort(([a], [b]) => (a < b ? -1 : 1));
  return { ...walk, files: new Map(byPath) };
}
