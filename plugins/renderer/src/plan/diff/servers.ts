import type { Backend, Operation, RuntimeServer, Server } from '@haptic/core/contract';
import { hasHealthChecks, setByKeywords, whyNotAddable } from '../server-keywords.ts';
import type { Steps } from './steps.ts';
import { compareSorted } from './changes.ts';

/** HAProxy's default weight; a draining server has weight 0. */
function weightOf({ state, weight = 1 }: Server): number {
  return state === 'drain' ? 0 : weight;
}

function stateOf({ state }: Server): 'ready' | 'maint' {
  return state === 'maint' ? 'maint' : 'ready';
}

export function runtimeServer(server: Server): RuntimeServer {
  const { name, address, port, keywords, guid } = server;
  return {
    name,
    address,
    port,
    weight: weightOf(server),
    state: stateOf(server),
    checked: hasHealthChecks(keywords),
    keywords,
    guid,
  };
}

function sameWords(a: readonly string[], b: readonly string[]): boolean {
  return a === b || (a.length === b.length && a.every((word, index) => word === b[index]));
}

type ServerSettings = Extract<Operation, { readonly op: 'server.set' }>;

/** The `server.set` operation for a server's changed address, weight or state; undefined if none of them changed. */
function settings(backend: string, next: Server, before: Server): ServerSettings | undefined {
  const moved = next.address !== before.address || next.port !== before.port;
  const { weight: hasWeight, state: hasState } = setByKeywords(next.keywords);
  const weight = weightOf(next);
  const state = stateOf(next);
  const changes = {
    ...(moved && { endpoint: { address: next.address, port: next.port } }),
    ...(!hasWeight && weight !== weightOf(before) && { weight }),
    ...(!hasState && state !== stateOf(before) && { state }),
  };
  if (Object.keys(changes).length === 0) return undefined;
  return { op: 'server.set', backend, name: next.name, ...changes };
}

type ServerSteps = Pick<Steps, 'run' | 'stopgap' | 'reload'>;

type Compared = {
  readonly steps: ServerSteps;
  readonly backend: string;
  /** True if the worker cannot change the servers at run time. */
  readonly fixed: boolean;
  /** Whether the next plan has no servers for the backend. */
  readonly emptied: boolean;
  /** True if the backend is unchanged apart from its servers. If false, it needs a reload; server changes are still sent ahead of it. */
  readonly kept: boolean;
};

function added(server: Server, { steps, backend, fixed, kept }: Compared): void {
  const op = { op: 'server.add', backend, server: runtimeServer(server) } as const;
  const reason = `server_added:${backend}/${server.name}`;
  const canRun = !fixed && whyNotAddable(server.keywords) === undefined;
  if (canRun && kept) steps.run('servers', reason, op);
  else if (canRun) steps.stopgap('servers', op);
  else steps.reload(reason);
}

function removed({ name, keywords, guid }: Server, compared: Compared): void {
  const { steps, backend, fixed, kept, emptied } = compared;
  const op = { op: 'server.del', backend, name, keywords, guid } as const;
  const reason = `server_removed:${backend}/${name}`;
  // The last servers of a backend are removed after the map entries that lead to it.
  const phase = emptied ? 'backends-gone' : 'servers-gone';
  if (fixed) steps.reload(reason);
  else if (kept) steps.run(phase, reason, op);
  else steps.stopgap(phase, op);
}

function changed(next: Server, before: Server, { steps, backend, fixed, kept }: Compared): void {
  const op = settings(backend, next, before);
  const reason = `server_changed:${backend}/${next.name}`;
  const sameLine = sameWords(next.keywords, before.keywords) && next.guid === before.guid;
  if (!sameLine) steps.reload(`server_keywords:${backend}/${next.name}`);
  if (op === undefined) return;
  // Draining and disabled servers come last, so that the others are ready to take their requests.
  const rank = Number(op.weight === 0 || op.state === 'maint');
  if (fixed) steps.reload(reason);
  else if (kept && sameLine) steps.run('server-settings', reason, op, rank);
  else steps.stopgap('server-settings', op, rank);
}

export function compareServers(
  next: Backend,
  before: Backend,
  about: { readonly steps: ServerSteps; readonly backend: string; readonly kept: boolean },
): void {
  if (next.servers === before.servers) return;
  const fixed = before.serversReason !== undefined || next.serversReason !== undefined;
  const compared = { ...about, fixed, emptied: next.servers.length === 0 };
  compareSorted(
    { added: next.servers, removed: before.servers },
    ({ name }) => name,
    (a, b) => a === b,
    (a, b) => {
      if (a === undefined) removed(b!, compared);
      else if (b === undefined) added(a, compared);
      else changed(a, b, compared);
    },
  );
}

/** Whether the change of servers needs a reload, in a backend that is otherwise unchanged. */
export function serversNeedReload(next: Backend, before: Backend): boolean {
  let needed = false;
  const steps = { run: () => undefined, stopgap: () => undefined, reload: () => void (needed = true) };
  compareServers(next, before, { steps, backend: '', kept: true });
  return needed;
}
