import type { InBackground } from '../background.ts';
import { query, send } from '../haproxy/command.ts';
import { LONG_EXCHANGE } from '../haproxy/worker-connection.ts';

/** The maps, servers and certificates of a running worker, in as much detail as is cheap to list. */
export interface WorkerInventory {
  /** Number of entries by the name of the map. */
  readonly maps: ReadonlyMap<string, number>;
  /** `backend/server` */
  readonly servers: ReadonlySet<string>;
  readonly certificates: ReadonlySet<string>;
}

const QUERIES = [
  query(['show', 'map'], /^# id \(file\) /),
  query(['show', 'servers', 'state'], /^1\n# be_id /),
  // The reply is empty if HAProxy has loaded no certificate.
  query(['show', 'ssl', 'cert'], /^#|^$/),
] as const;

/** @throws SocketFailure when the worker does not answer or refuses to list, as it does while a certificate changes. */
export function listWorker(socket: string, signal: AbortSignal): Promise<readonly string[]> {
  return send(socket, QUERIES, { ...LONG_EXCHANGE, signal });
}

/** Reads the replies of `listWorker`. */
export async function workerInventory(
  [maps = '', states = '', certificates = '']: readonly string[],
  slowly: InBackground,
): Promise<WorkerInventory> {
  const servers = new Set<string>();
  await slowly(states.matchAll(/^\d+ (\S+) \d+ (\S+) /gm), ([, backend, name]) =>
    servers.add(`${backend}/${name}`),
  );
  return {
    maps: new Map(
      [...maps.matchAll(/^\d+ \(([^)]+)\) .* entry_cnt=(\d+)$/gm)].map(([, name = '', count]) => [
        name,
        Number(count),
      ]),
    ),
    servers,
    // `*` marks a certificate with an uncommitted change, `#` a heading.
    certificates: new Set(certificates.split('\n').filter((row) => /^[^#*]/.test(row))),
  };
}
