import { randomBytes } from 'node:crypto';
import { rm, writeFile, readdir, readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { BlockList, isIP, connect } from 'node:net';
import {
  Bug,
  Cancelled,
  MAIN_CONFIG,
  Refused,
  Retry,
  type ProbeAnswer,
  type ProbeSite,
  type Rendered,
  type RouteRequest,
  type StandIn,
} from '@haptic/core/contract';
import { parseMessages } from '../messages.ts';
import { ONE_THREAD, withOneThread } from '../one-thread.ts';
import type { Staging } from '../staging.ts';
import { startProcess, type HaproxyProcess } from './haproxy-process.ts';
import { LOOPBACK, releasePorts, type HeldPort } from './held-ports.ts';
import { KeptConnections, sendRequest } from './send-request.ts';

/** HAProxy usually starts within milliseconds. A busy machine takes longer. */
const START_MS = 20_000;
const POLL_MS = 3;

/** Longest path of the stats socket: the limit for unix sockets, less the temporary suffix that HAProxy appends while it starts. */
const LONGEST_SOCKET = 92;

export interface ProbeSiteOptions {
  readonly binary: string;
  readonly maxOutput: number;
  readonly staging: Staging;
  /** A private folder for sockets. */
  readonly folder: string;
  readonly ports: readonly HeldPort[];
  readonly standIn: StandIn;
  /** Called after this test HAProxy has been disposed. */
  readonly disposed: () => void;
}

/** A test HAProxy that runs the files of one render until it is disposed. */
export class HaproxySite implements ProbeSite {
  readonly binds: readonly string[];
  readonly workerSocket: string;
  readonly standIn: StandIn;
  readonly #options: ProbeSiteOptions;
  /** An additional stats socket, because the files need not have one. */
  readonly #socket: string;
  readonly #extra: string;
  readonly #over = Promise.withResolvers<void>();
  readonly #kept = new KeptConnections();
  #running: Promise<unknown> | undefined;
  #process: HaproxyProcess | undefined;
  #only: StandIn | undefined;
  #asking: Promise<unknown> = Promise.resolve();

  constructor(options: ProbeSiteOptions) {
    const id = randomBytes(4).toString('hex');
    this.#options = options;
    this.binds = options.ports.map(({ port }) => `${LOOPBACK}:${port}`);
    this.workerSocket = join(options.folder, `w-${id}`);
    this.#socket = join(options.folder, `c-${id}`);
    this.#extra = join(options.folder, `x-${id}.cfg`);
    this.standIn = options.standIn;
  }

  async start(rendered: Rendered, signal: AbortSignal, only?: StandIn): Promise<void> {
    if (this.#running !== undefined) throw new Bug('a test HAProxy can start only once');
    this.#only = only;
    if (this.#socket.length > LONGEST_SOCKET)
      throw new Retry(`the name of the temp folder is too long for sockets: ${this.#options.folder}`);
    await writeFile(this.#extra, `global\n    stats socket ${asWord(this.#socket)} mode 600 level admin\n`, {
      mode: 0o600,
    });
    const started = Promise.withResolvers<void>();
    this.#running = this.#run(rendered, signal, started.resolve).catch((error: unknown) => {
      started.reject(error);
    });
    await started.promise;
  }

  ask(
    bind: number,
    request: RouteRequest,
    signal: AbortSignal,
    { skipsBackends = false } = {},
  ): Promise<ProbeAnswer> {
    if (skipsBackends) return this.#send(bind, request, signal, this.#kept);
    const asked = this.#asking.then(() => this.#ask(bind, request, signal));
    this.#asking = asked.catch(() => undefined);
    return asked;
  }

  async backends(): Promise<readonly string[]> {
    return [...(await this.#sessions()).keys()];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    releasePorts(this.#options.ports);
    await this.#process?.kill();
    this.#over.resolve();
    await this.#running;
    for (const path of [this.workerSocket, this.#socket, this.#extra]) await rm(path, { force: true });
    this.#options.disposed();
  }

  /** Writes the rendered files to a folder and runs HAProxy on them. The folder stays reserved until HAProxy is killed. */
  async #run({ files }: Rendered, signal: AbortSignal, onStarted: () => void): Promise<void> {
    await this.#options.staging.withTree(withOneThread(files), signal, async (tree) => {
      try {
        await this.#launch(tree, [ONE_THREAD, MAIN_CONFIG], signal).catch(async (error: unknown) => {
          // The configuration may need more threads.
          if (this.#process?.running !== false) throw error;
          await this.#launch(tree, [MAIN_CONFIG], signal);
        });
        onStarted();
        await this.#over.promise;
      } finally {
        await this.#process?.kill();
      }
    });
  }

  async #launch(tree: string, files: readonly string[], signal: AbortSignal): Promise<void> {
    const { binary, maxOutput, ports } = this.#options;
    const process = await startProcess({
      binary,
      args: ['-db', '-dr', '-C', tree, ...[...files, this.#extra].flatMap((file) => ['-f', file])],
      maxOutput,
    }).catch((error: unknown) => {
      throw new Retry(`cannot run ${binary}: ${(error as Error).message}`, { cause: error });
    });
    this.#process = process;
    await this.#untilReady(process, signal);
    releasePorts(ports);
    const given = ports.map(({ port }) => port);
    const foreign = await foreignPorts(process.pid, given);
    if (foreign.length > 0)
      throw new Refused(
        `HAProxy listens on port ${foreign.join(', ')} as well, which no {% bind %} of the templates says`,
      );
    await disableServersElsewhere(this.#socket, this.#only);
  }

  async #untilReady(process: HaproxyProcess, signal: AbortSignal): Promise<void> {
    const deadline = performance.now() + START_MS;
    for (;;) {
      if (signal.aborted) throw new Cancelled('the test was cancelled', { cause: signal.reason });
      if (!process.running) throw new Refused(`HAProxy does not start: ${lastWords(process.output())}`);
      const answer = await runtimeCommand(this.#socket, 'show version').catch(() => undefined);
      if (answer !== undefined) return;
      if (performance.now() > deadline) throw new Retry(`HAProxy was not up after ${START_MS} ms`);
      await delay(POLL_MS);
    }
  }

  async #ask(bind: number, request: RouteRequest, signal: AbortSignal): Promise<ProbeAnswer> {
    const before = await this.#sessions();
    const answer = await this.#send(bind, request, signal);
    const after = await this.#sessions();
    const backends = [...after].filter(([name, count]) => count > (before.get(name) ?? 0));
    return { ...answer, backends: backends.map(([name]) => name) };
  }

  async #send(
    bind: number,
    request: RouteRequest,
    signal: AbortSignal,
    kept?: KeptConnections,
  ): Promise<ProbeAnswer> {
    const answer = await sendRequest(this.#options.ports[bind]!.port, request, signal, kept);
    if (signal.aborted) throw new Cancelled('the test was cancelled', { cause: signal.reason });
    if (this.#process?.running === false)
      throw new Refused(`HAProxy ended: ${lastWords(this.#process.output())}`);
    return { ...answer, backends: [] };
  }

  async #sessions(): Promise<ReadonlyMap<string, number>> {
    try {
      return await backendSessions(this.#socket);
    } catch (error) {
      if (this.#process?.running === false)
        throw new Refused(`HAProxy ended: ${lastWords(this.#process.output())}`);
      throw error;
    }
  }
}

/** Quotes a path as one word of HAProxy's configuration. */
function asWord(path: string): string {
  return path.replaceAll(/[\\\s"'#]/g, String.raw`\$&`);
}

function lastWords(output: string): string {
  const messages = parseMessages(output);
  const alerts = messages.filter(({ level }) => level === 'alert');
  return (alerts.length > 0 ? alerts : messages.slice(-3)).map(({ text }) => text).join('\n');
}

const LISTENING = '0A';

interface ListeningSocket {
  readonly inode: string;
  /** Address and port in hexadecimal, as in `/proc/net/tcp`. */
  readonly local: string;
}

async function listening(pid: number, table: 'tcp' | 'tcp6'): Promise<readonly ListeningSocket[]> {
  const text = await readFile(`/proc/${pid}/net/${table}`, 'utf8').catch(() => '');
  return text
    .split('\n')
    .slice(1)
    .map((line) => line.trim().split(/\s+/))
    .filter((fields) => fields[3] === LISTENING)
    .map((fields) => ({ local: fields[1]!, inode: fields[9]! }));
}

/** Inodes of the open sockets of a process. */
async function socketsOf(pid: number): Promise<ReadonlySet<string>> {
  const folder = `/proc/${pid}/fd`;
  const names = await readdir(folder).catch(() => []);
  const links = await Promise.all(names.map((name) => readlink(`${folder}/${name}`).catch(() => '')));
  return new Set(links.flatMap((link) => /^socket:\[(\d+)\]$/.exec(link)?.[1] ?? []));
}

function portOf(local: string): number {
  return Number.parseInt(local.slice(local.lastIndexOf(':') + 1), 16);
}

/** TCP ports that a process listens on besides the given ones. Empty where `/proc` is not readable. */
async function foreignPorts(pid: number, given: readonly number[]): Promise<readonly number[]> {
  const own = await socketsOf(pid);
  const sockets = [...(await listening(pid, 'tcp')), ...(await listening(pid, 'tcp6'))];
  const ports = sockets.filter(({ inode }) => own.has(inode)).map(({ local }) => portOf(local));
  return [...new Set(ports)].filter((port) => !given.includes(port)).toSorted((a, b) => a - b);
}

const loopback = new BlockList();
loopback.addSubnet('127.0.0.0', 8, 'ipv4');
loopback.addAddress('::1', 'ipv6');

/** Parses a table whose header starts with "# ". */
function rows(text: string, separator: string): readonly Readonly<Record<string, string>>[] {
  const lines = text.split('\n').filter((line) => line !== '');
  const head = lines.findIndex((line) => line.startsWith('# '));
  if (head === -1) throw new Error(`no table: ${text.slice(0, 200)}`);
  const names = lines[head]!.slice(2).split(separator);
  return lines.slice(head + 1).map((line) => {
    const fields = line.split(separator);
    return Object.fromEntries(names.map((name, index) => [name, fields[index] ?? '']));
  });
}

/** Sessions of each backend since HAProxy started. */
async function backendSessions(socket: string): Promise<ReadonlyMap<string, number>> {
  const table = rows(await runtimeCommand(socket, 'show stat -1 2 -1'), ',');
  return new Map(table.map(({ pxname = '', stot }) => [pxname, Number(stot)]));
}

function isElsewhere(address: string): boolean {
  const family = isIP(address);
  return family !== 0 && !loopback.check(address, family === 4 ? 'ipv4' : 'ipv6');
}

/** False for the unix sockets through which HAProxy calls itself. */
function isOtherThan({ address, port }: StandIn, server: Readonly<Record<string, string>>): boolean {
  const { srv_addr: own = '', srv_port: ownPort, srv_fqdn: name = '-' } = server;
  return name !== '-' || (isIP(own) !== 0 && (own !== address || Number(ownPort) !== port));
}

/**
 * Disables remote servers, so that test requests cannot reach them. Such servers come from literal `server` lines in templates, which are
 * not redirected to the test's stub server.
 */
async function disableServersElsewhere(socket: string, only: StandIn | undefined): Promise<void> {
  const table = rows(await runtimeCommand(socket, 'show servers state'), ' ');
  const commands = table
    .filter((server) => (only ? isOtherThan(only, server) : isElsewhere(server['srv_addr'] ?? '')))
    .map(({ be_name: backend, srv_name: server }) => `disable server ${backend}/${server}`);
  for (const command of commands) await runtimeCommand(socket, command);
}

/** Timeout of a command on the test HAProxy's stats socket. */
const TIMEOUT_MS = 10_000;

/** Sends a command to a stats socket and returns the whole answer. @throws Error */
function runtimeCommand(path: string, line: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path });
    const chunks: Buffer[] = [];
    socket.setTimeout(TIMEOUT_MS, () => socket.destroy(new Error(`no answer to "${line}"`)));
    socket.on('data', (chunk: Buffer) => chunks.push(chunk));
    socket.on('end', () => resolve(Buffer.concat(chunks).toString()));
    socket.on('error', reject);
    socket.on('close', () => reject(new Error(`the connection closed on "${line}"`)));
    socket.end(`${line}\n`);
  });
}
