import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, glob, readFile, readlink, writeFile } from 'node:fs/promises';
import { Agent, get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { pidsOf, type Up } from '../../../test/e2e/haptic-process.ts';
import { onCleanup } from '../../../test/haproxy/cleanup.ts';
import { canConnect } from '../../../test/haproxy/connect.ts';
import { freePort } from '../../../test/haproxy/free-port.ts';
import { tempDir } from '../../../test/haproxy/temp-dir.ts';
import { until } from '../../../test/haproxy/until.ts';

const run = promisify(execFile);
/** Enough for several rounds of Lua's collector. */
const REQUESTS = Number(process.env['REQUESTS'] ?? 500);

export interface Request {
  readonly host: string;
  readonly path: (index: number) => string;
  readonly headers: Readonly<Record<string, string>>;
  /** The start of headers of the response, which show that the request took the way that is measured. */
  readonly expects: Readonly<Record<string, string>>;
}

export interface Counter extends AsyncDisposable {
  /** HAProxy's instructions for one request, and the file for `callgrind_annotate`. */
  count(request: Request): Promise<{ readonly instructions: number; readonly profile: string }>;
}

export function hasValgrind(): Promise<boolean> {
  return run('valgrind', ['--version']).then(
    () => true,
    () => false,
  );
}

/** Copies the files of a running `haptic up`, with other ports and another socket. Returns the new port of its requests. */
async function copyFiles(site: Up, dir: string, edit: (config: string) => string): Promise<number> {
  const worker = Math.max(...(await pidsOf(site, ' -W ')));
  await cp(await readlink(`/proc/${worker}/cwd`), dir, { recursive: true, dereference: true });
  let config = await readFile(join(dir, 'haproxy.cfg'), 'utf8');
  const socket = /stats socket "?(?:unix@)?([^\s"]+)/.exec(config)![1]!;
  const ports = new Map<number, number>();
  for (const [, port] of config.matchAll(/bind [\d.]*:(\d+)/g)) ports.set(Number(port), await freePort());
  config = config
    .replaceAll(/bind [\d.]*:(\d+)/g, (_, port: string) => `bind 127.0.0.1:${ports.get(Number(port))}`)
    .replace(/^global\n/m, 'global\n    nbthread 1\n    maxconn 200\n');
  await writeFile(join(dir, 'haproxy.cfg'), edit(config));
  for await (const file of glob([join(dir, 'haproxy.cfg'), join(dir, 'files/*.lua')]))
    await writeFile(file, (await readFile(file, 'utf8')).replaceAll(socket, join(dir, 'worker.sock')));
  return ports.get(site.port)!;
}

/** Runs a second HAProxy under callgrind, on the files of `site` and beside its agent. */
export async function underCallgrind(
  haproxy: string,
  site: Up,
  edit = (config: string): string => config,
): Promise<Counter> {
  const dir = await tempDir();
  const port = await copyFiles(site, dir, edit);
  const flags = ['-q', '--tool=callgrind', '--instr-atstart=no', `--callgrind-out-file=${dir}/profile`];
  const child = spawn('valgrind', [...flags, haproxy, '-q', '-f', 'haproxy.cfg'], {
    cwd: dir,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const stop = async (): Promise<void> => {
    agent.destroy();
    if (child.kill('SIGKILL')) await once(child, 'exit');
  };
  onCleanup(stop);
  await until(() => canConnect(port), { what: 'HAProxy listens under callgrind', deadlineMs: 120_000 });
  const tell = (...words: string[]) => run('vgdb', [`--pid=${child.pid}`, ...words]);
  let [sent, dumps] = [0, 0];
  const send = async ({ host, path, headers, expects }: Request, times: number, checks = true) => {
    for (let left = times; left > 0; left--) {
      const request = get({
        agent,
        host: '127.0.0.1',
        port,
        path: path(sent++),
        headers: { ...headers, host },
      });
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      await once(response.resume(), 'end');
      const isAsExpected = Object.entries(expects).every(([name, start]) =>
        String(response.headers[name]).startsWith(start),
      );
      if (response.statusCode !== 200 || (checks && !isAsExpected))
        throw new Error(`${host} answers ${response.statusCode} with ${JSON.stringify(response.headers)}`);
    }
  };
  return {
    async count(request) {
      await send(request, 10, false);
      await tell('instrumentation', 'on');
      await send(request, 30);
      await tell('zero');
      await send(request, REQUESTS);
      await tell('dump');
      const profile = join(dir, `profile.${++dumps}`);
      const total = /^(?:summary|totals): (\d+)/m.exec(await readFile(profile, 'utf8'))![1];
      return { instructions: Number(total) / REQUESTS, profile };
    },
    [Symbol.asyncDispose]: stop,
  };
}
