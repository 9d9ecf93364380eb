import type { AgentModules } from '../agent-modules.ts';
import { actualDigest, type Tree } from '../files/tree.ts';
import { SocketFailure } from '../haproxy/exchange.ts';
import {
  type Layout,
  PROTOCOL_VERSION,
  type AgentState,
  type StateQuery,
  type StoredPlan,
} from '../protocol/index.ts';
import type { PlanStore } from '../files/plan-store.ts';
import type { TreeStore } from '../files/tree-store.ts';
import { inBackground } from '../background.ts';
import { supportedOperations } from './supported-operations.ts';
import { driftOfWorker } from './worker-drift.ts';
import type { Observation } from './worker-watch.ts';
import { query, send } from '../haproxy/command.ts';
import { parseIdentity, SHOW_INFO } from '../haproxy/worker-socket.ts';

export type StateOptions = AgentModules & { readonly agentVersion: string };

/** @param recent A fresh observation of the worker, which saves asking HAProxy again. */
export async function reportState(
  options: StateOptions,
  query: StateQuery,
  signal: AbortSignal,
  recent?: Observation,
): Promise<AgentState> {
  const { trees, fence, applier } = options;
  const checked = query.verify ? await check(options, signal) : undefined;
  const observed = recent ?? (await observe(options, signal));
  const current = trees.pointer('current');
  const applied = current?.record.planId ?? null;
  const { worker, record } = observed;
  return {
    protocol: PROTOCOL_VERSION,
    agentVersion: options.agentVersion,
    ops: [...supportedOperations(worker?.version)],
    prelude: true,
    haproxyVersion: worker?.version ?? null,
    master: observed.master === undefined ? null : { pid: observed.master },
    worker: worker === undefined ? null : { pid: worker.pid, startedAt: worker.startedAt },
    paths: { base: trees.workingDirectory, workerSocket: options.layout.workerSocket },
    generation: fence.generation,
    applied,
    running: record?.planId ?? null,
    inStep: current !== undefined && record?.treeId === current.id,
    lkg: trees.pointer('lkg')?.record.planId ?? null,
    token: fence.token,
    ...(query.plan && { plan: storedPlan(trees, options.plans) }),
    ...files(trees, query, checked?.pid === worker?.pid ? checked?.ofWorker : undefined),
    pendingReload:
      applier.reloadDueAt === undefined || applied === null
        ? null
        : { planId: applied, dueMs: Math.max(0, applier.reloadDueAt - options.clock.now()) },
    pendingDeletes: options.deferred.names,
    lastApply: fence.lastAnswer,
    // Last, so that no `await` separates the fields above: they must describe one moment.
    ...(query.health && { health: await health(options.layout, signal) }),
  };
}

/** Asks HAProxy again if a reload ended meanwhile. The first answer may be from the old worker, which does not match the new files. */
async function observe({ watch, record }: StateOptions, signal: AbortSignal): Promise<Observation> {
  const before = record.value?.pid;
  const observed = await watch.observe(signal);
  return record.value?.pid === before ? observed : await watch.observe(signal);
}

/** Compares the files with their digests, and the worker with the files. Applies go on meanwhile. */
async function check(options: StateOptions, signal: AbortSignal) {
  const { trees, watch, applier } = options;
  const slowly = inBackground(applier, signal);
  const changed = (tree: Tree | undefined, path: string): boolean =>
    tree !== undefined && actualDigest(tree, path) !== tree.record.files.get(path)?.digest;
  const suspects: string[] = [];
  await slowly(trees.pointer('current')?.record.files ?? [], ({ path }) => {
    if (changed(trees.pointer('current'), path)) suspects.push(path);
  });
  const current = trees.pointer('current');
  if (current !== undefined)
    trees.check(current, suspects.filter((path) => changed(current, path)).toSorted());
  const observed = await watch.observe(signal);
  return { pid: observed.worker?.pid, ofWorker: await workerDrift(options, observed, signal) };
}

async function health({ workerSocket }: Layout, signal: AbortSignal): Promise<WorkerHealth | null> {
  try {
    return await workerHealth(workerSocket, signal);
  } catch (error) {
    if (error instanceof SocketFailure) return null;
    throw error;
  }
}

function storedPlan(trees: TreeStore, plans: PlanStore): StoredPlan | null {
  const { planId, plan: chunks } = trees.pointer('current')?.record ?? { planId: null, plan: [] };
  const parts = planId === null ? undefined : plans.read(chunks);
  if (parts === undefined) return null;
  return {
    chunks: [...chunks],
    data: Object.fromEntries(chunks.map((digest, at) => [digest, parts[at]!.toString('base64')])),
  };
}

/** A file that changed on the disk is reported with its actual digest, so that the controller sends it again. */
function files(
  trees: TreeStore,
  { verify, files: isWanted }: StateQuery,
  ofWorker: readonly string[] | undefined,
): Pick<AgentState, 'files' | 'drift'> {
  const current = trees.pointer('current');
  const drift = new Set(current === undefined ? [] : trees.drift(current));
  return {
    ...(isWanted && { files: digests(current, drift) }),
    ...(verify && (drift.size > 0 || ofWorker !== undefined) && { drift: [...drift, ...(ofWorker ?? [])] }),
  };
}

/**
 * Differences between what the worker holds and the applied files. Undefined while an apply or a new worker changes either of them.
 */
async function workerDrift(
  { trees, record, deferred, layout, applier }: StateOptions,
  observed: Observation,
  signal: AbortSignal,
): Promise<string[] | undefined> {
  const tree = trees.pointer('current');
  const { worker, record: known } = observed;
  const isCurrent = (): boolean =>
    trees.pointer('current')?.id === tree?.id &&
    record.value?.treeId === tree?.id &&
    record.value?.pid === worker?.pid;
  // Skip the comparison while the worker is not known to match the current files, as during an apply.
  if (tree === undefined || worker === undefined || known?.treeId !== tree.id || !isCurrent())
    return undefined;
  return await driftOfWorker(
    { tree, socket: layout.workerSocket, deferred, isCurrent, slowly: inBackground(applier, signal) },
    signal,
  );
}

function digests(current: Tree | undefined, drift: ReadonlySet<string>): Record<string, string> {
  if (current === undefined) return {};
  const rows = [...current.record.files].map(({ path, digest }): [string, string | undefined] => [
    path,
    drift.has(path) ? actualDigest(current, path) : digest,
  ]);
  return Object.fromEntries(rows.filter((row): row is [string, string] => row[1] !== undefined));
}

/** Counters of a worker since it started: enough to tell whether a change made it fail. */
interface WorkerHealth {
  readonly pid: number;
  /** Requests to all frontends. */
  readonly requests: number;
  /** Responses with a status of 500 and above. */
  readonly serverErrors: number;
}

/** Query only the frontends' statistics: there may be thousands of backends. */
const SHOW_FRONTENDS = query(['show', 'stat', '-1', '1', '-1'], /^# pxname,/);

/** @throws SocketFailure when no worker answers. */
async function workerHealth(path: string, signal?: AbortSignal): Promise<WorkerHealth> {
  const replies = await send(path, [SHOW_INFO, SHOW_FRONTENDS], { timeoutMs: 5_000, signal });
  const [info = '', stat = ''] = replies;
  const [head = '', ...rows] = stat.split('\n');
  const names = head.replace(/^# /, '').split(',');
  const sum = (name: string): number => {
    const column = names.indexOf(name);
    return rows.reduce((total, row) => total + Number(row.split(',')[column] ?? 0), 0);
  };
  return { pid: parseIdentity(path, [info]).pid, requests: sum('req_tot'), serverErrors: sum('hrsp_5xx') };
}
