import { mkdirSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { join } from 'node:path';
import { serviceKey, type Clock, type FleetFacts, type Log } from '@haptic/core/contract';
import type { LocalOptions } from '../options.ts';
import type { PodEndpoint } from '../pods/endpoints.ts';
import { GUARD_SCRIPT, guardArguments, makePrivateFolder, type PrivateFolder } from './private-folder.ts';
import { KeptChild, type LineTaker } from './kept-child.ts';

export interface LocalRun {
  /** The private folder, which is removed at the end. */
  readonly dir: string;
  takeLines(taker: LineTaker): void;
}

/** The files and the output of the HAProxy that `haptic up` started. */
export const LOCAL_RUN = serviceKey<LocalRun>('local-run');

/** An agent and an HAProxy as child processes. */
export interface LocalPod extends LocalRun {
  readonly endpoint: PodEndpoint;
  readonly paths: FleetFacts['paths'];
  /** Stops both processes and removes the private folder. */
  stop(): Promise<void>;
}

export async function startLocalPod(
  options: LocalOptions,
  { log, clock }: { readonly log: Log; readonly clock: Clock },
): Promise<LocalPod> {
  if (options.dir !== undefined) mkdirSync(options.dir, { recursive: true, mode: 0o700 });
  const folder = makePrivateFolder(options.dir);
  const takers: LineTaker[] = [];
  const take: LineTaker = (...line) => takers.some((taker) => taker(...line));
  const keep = (name: string, command: string, args: readonly string[]): KeptChild =>
    new KeptChild({
      name,
      command,
      args,
      clock,
      log: log.child({ program: name }),
      ...(name === 'haproxy' && { take }),
    });
  const haptic = (name: string, args: readonly string[]): KeptChild =>
    keep(name, options.spawn.command, [...options.spawn.args, name, ...args]);
  const guard = keep('guard', 'sh', ['-c', GUARD_SCRIPT, ...guardArguments(folder, folder.dir)]);
  const haproxy = haptic('haproxy', [
    ...shared(folder),
    `--haproxy=${options.haproxy}`,
    `--drain=${options.drain}ms`,
  ]);
  const agent = haptic('agent', agentArguments(options, folder));
  return {
    dir: folder.dir,
    takeLines: (taker) => void takers.push(taker),
    endpoint: { id: 'local', name: 'local', socketPath: folder.apiSocket, tokenFile: folder.tokenFile },
    paths: { base: join(folder.baseDir, 'current'), workerSocket: folder.workerSocket },
    stop: async () => {
      // Stop the agent first, so that it does not reload a stopping HAProxy.
      await agent.stop(2_000);
      await haproxy.stop(options.drain + 4_000);
      await guard.stop(500);
      folder.remove();
    },
  };
}

function agentArguments(options: LocalOptions, folder: PrivateFolder): string[] {
  const health = options.agentHealth;
  return [
    ...shared(folder),
    `--listen=unix:${folder.apiSocket}`,
    `--token-file=${folder.tokenFile}`,
    `--reload-interval-min=${options.reloadIntervalMin}ms`,
    `--reload-timeout=${options.applyTimeout}ms`,
    ...(options.agentConfig === undefined ? [] : [`--host-config=${options.agentConfig}`]),
    ...(health ? [`--health=${isIPv6(health.host) ? `[${health.host}]` : health.host}:${health.port}`] : []),
  ];
}

function shared({ baseDir, socketDir }: PrivateFolder): string[] {
  return [`--base-dir=${baseDir}`, `--socket-dir=${socketDir}`, '--exit-with-parent'];
}
