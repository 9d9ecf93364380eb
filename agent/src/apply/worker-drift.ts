import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { InBackground } from '../background.ts';
import type { Tree } from '../files/tree.ts';
import { SocketFailure } from '../haproxy/exchange.ts';
import type { DeferredDelete } from '../runtime/deferred-delete.ts';
import type { DeferredDeletes } from '../runtime/deferred-deletes.ts';
import { listWorker, workerInventory, type WorkerInventory } from '../runtime/worker-inventory.ts';

/** Maximum number of differences reported in the agent's state. */
const MOST = 20;

export interface DriftOptions {
  /** The file tree that the worker is expected to match. */
  readonly tree: Tree;
  readonly socket: string;
  readonly deferred: DeferredDeletes;
  readonly slowly: InBackground;
  /** Whether neither a reload nor an apply has changed the worker since the comparison began. */
  readonly isCurrent: () => boolean;
}

/**
 * Compares what the running worker holds with the files in place, and describes each difference. Another program may have changed the worker
 * through its socket. Undefined when the worker cannot be listed, or changes meanwhile.
 */
export async function driftOfWorker(
  options: DriftOptions,
  signal: AbortSignal,
): Promise<string[] | undefined> {
  const { tree, socket, deferred, isCurrent, slowly } = options;
  const pending = deferred.items;
  try {
    const lists = await deferred.lock.tryRead(() => listWorker(socket, signal));
    if (lists === undefined || !isCurrent() || deferred.items.length !== pending.length) return undefined;
    const expected = await expectedInventory(tree, slowly);
    const held = await workerInventory(lists, slowly);
    const servers = await serverDifferences(expected.servers, held, pending, slowly);
    return [...differences(tree, expected, held, pending), ...servers].slice(0, MOST);
  } catch (error) {
    signal.throwIfAborted();
    // Ignore a missing file here: the file check reports it.
    if (error instanceof SocketFailure || (error as NodeJS.ErrnoException).code === 'ENOENT')
      return undefined;
    throw error;
  }
}

function* differences(
  tree: Tree,
  expected: ExpectedInventory,
  held: WorkerInventory,
  pending: readonly DeferredDelete[],
): Iterable<string> {
  for (const [map, count] of expected.maps) {
    const has = held.maps.get(map);
    const waiting = pending.filter((item) => item.kind === 'map' && item.map === map).length;
    if (has !== undefined && (has < count || has > count + waiting))
      yield `worker: ${map} has ${has} entries, expected ${count}`;
  }
  const isFile = (name: string): boolean => tree.record.files.get(name) !== undefined;
  for (const name of expected.certificates)
    if (!held.certificates.has(name) && isFile(name)) yield `worker: ${name} is missing`;
  for (const name of held.certificates)
    if (!isFile(name) && !/^[/@]/.test(name)) yield `worker: ${name} should not be there`;
}

async function serverDifferences(
  expected: ExpectedInventory['servers'] = new Map(),
  held: WorkerInventory,
  pending: readonly DeferredDelete[],
  slowly: InBackground,
): Promise<string[]> {
  const found: string[] = [];
  await slowly(expected.values(), (servers) => {
    for (const server of servers)
      if (!held.servers.has(server)) found.push(`worker: server ${server} is missing`);
  });
  await slowly(held.servers, (server) => {
    const [backend = '', name = ''] = server.split('/', 2);
    if (expected.get(backend)?.has(server) === false && !isPending(pending, backend, name))
      found.push(`worker: server ${server} should not be there`);
  });
  return found;
}

/** Whether a server is about to be deleted, by itself or with its backend. */
function isPending(pending: readonly DeferredDelete[], backend: string, name: string): boolean {
  return pending.some(
    (item) =>
      (item.kind === 'server' && item.backend === backend && item.name === name) ||
      (item.kind === 'backend' && item.name === backend),
  );
}

/** The maps, certificates and servers that a worker should have, according to the files. */
type ExpectedInventory = Pick<WorkerInventory, 'maps' | 'certificates'> & {
  /**
   * The expected `backend/server` names, by backend. Omits backends with a `server-template`, whose server names HAProxy generates.
   * Undefined if `haproxy.cfg` alone does not determine the servers, e.g. because of an `.if` block.
   */
  readonly servers: ReadonlyMap<string, ReadonlySet<string>> | undefined;
};

/**
 * Lists the maps, certificates and servers that the files declare. Reads all files before the first `await`, since a later apply may
 * overwrite their folder.
 * @throws when a file cannot be read.
 */
async function expectedInventory(tree: Tree, slowly: InBackground): Promise<ExpectedInventory> {
  const text = (path: string): string => readFileSync(join(tree.folder, path), 'utf8');
  const files = [...tree.record.files];
  const ofKind = (kind: string): string[] =>
    files
      .filter((file) => file.kind === kind)
      .map(({ path }) => path)
      .toSorted();
  const lists = ofKind('crt-list').map(text).join('\n');
  const maps = ofKind('map').map((path) => [path, text(path)] as const);
  const servers = await serversIn(text('haproxy.cfg'), slowly);
  const certificates = new Set<string>();
  await slowly(lists.matchAll(LINES), ([, , word]) => certificates.add(word!));
  const counts = new Map<string, number>();
  await slowly(maps, ([path, entries]) => counts.set(path, entries.match(LINES)?.length ?? 0));
  return { maps: counts, certificates, servers };
}

/** Indentation and the first two words of each line that is neither blank nor a comment. Only a line feed ends a line. */
const LINES = /(?<![^\n])([^\S\n]*)([^\s#]\S*)[^\S\n]*(\S*)[^\n]*/g;

const SECTIONS = ['backend', 'listen', 'frontend', 'defaults', 'global'];

async function serversIn(config: string, slowly: InBackground): Promise<ExpectedInventory['servers']> {
  const servers = new Map<string, Set<string>>();
  let backend: string | undefined;
  let isKnown = true;
  await slowly(config.matchAll(LINES), ([, indentation, word = '', name = '']) => {
    // With a conditional block such as `.if`, the set of servers depends on HAProxy's environment.
    if (word.startsWith('.')) isKnown = false;
    if (indentation === '' || SECTIONS.includes(word)) {
      backend = word === 'backend' || word === 'listen' ? name : undefined;
      if (backend !== undefined) servers.set(backend, new Set());
    } else if (backend !== undefined && word === 'server') {
      if (/["'\\$]/.test(name)) isKnown = false;
      servers.get(backend)?.add(`${backend}/${name}`);
    } else if (backend !== undefined && word === 'server-template') {
      servers.delete(backend);
      backend = undefined;
    }
  });
  return isKnown ? servers : undefined;
}
