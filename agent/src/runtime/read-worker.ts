import type { ServerReading, WorkerQuery, WorkerReading } from '@haptic/core/contract';
import { query, send } from '../haproxy/command.ts';
import { MOST_READINGS } from '../protocol/index.ts';

const LIMITS = { timeoutMs: 2_000, maxBytes: 32 * 1024 * 1024 };
/** Backends queried in one command line, which must fit into HAProxy's buffer. */
const BACKENDS_OF_A_LINE = 25;
/** A line of `show servers state` with the operational state "stopped" and no administrative state. */
const DOWN = /^\d+ (\S+) \d+ (\S+) \S+ 0 0 /gm;

/** Queries the running worker without waiting for applies. @throws SocketFailure when no worker answers */
export async function readWorker(
  socket: string,
  wanted: WorkerQuery,
  signal: AbortSignal,
): Promise<WorkerReading> {
  const { lookups = [], backends = [], certificates = [], down = false } = wanted;
  // One connection at a time: the socket allows only a few, and applies need them.
  async function ask(commands: readonly (readonly string[])[], data: RegExp, atOnce = 1): Promise<string[]> {
    const replies: string[] = [];
    for (let at = 0; at < commands.length; at += atOnce) {
      const line = commands.slice(at, at + atOnce).map((words) => query(words, data));
      replies.push(...(await send(socket, line, { ...LIMITS, signal })));
    }
    return replies;
  }
  const values = await ask(
    lookups.map(({ map, key }) => ['get', 'map', map, key]),
    /^type=|^Unknown map/,
  );
  const tables = await ask(
    backends.map((name) => ['show', 'stat', name, '4', '-1']),
    /^# |^No such proxy/,
    BACKENDS_OF_A_LINE,
  );
  const details = await ask(
    certificates.map((path) => ['show', 'ssl', 'cert', path]),
    /^Filename|^Can't display/,
  );
  const [states = ''] = await ask(down ? [['show', 'servers', 'state']] : [], /^1\n/);
  return {
    values: values.map((reply) => /, found=yes, .*, value="(.*)", type="\w+"$/m.exec(reply)?.[1] ?? null),
    servers: tables.flatMap(serversOf),
    serials: details.map((reply) => /^Serial: (\w+)/m.exec(reply)?.[1] ?? null),
    down: Array.from(states.matchAll(DOWN).take(MOST_READINGS), (line) => ({
      backend: line[1]!,
      server: line[2]!,
    })),
  };
}

/** Parses the CSV of `show stat`. Splitting at commas is safe: no column up to the last one used contains a comma. */
function serversOf(table: string): ServerReading[] {
  const [names = [], ...rows] = table.split('\n').map((line) => line.split(','));
  return rows.map((row) => {
    const count = (name: string): number => Number(row[names.indexOf(name)]) || 0;
    return {
      backend: row[0]!,
      server: row[1]!,
      status: row[names.indexOf('status')]!,
      requests: count('stot'),
      active: count('scur'),
      errors: count('econ') + count('hrsp_5xx'),
    };
  });
}
