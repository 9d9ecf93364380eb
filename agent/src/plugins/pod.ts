import { once } from 'node:events';
import { chmodSync, closeSync, readFileSync, readSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import type { Log } from '@haptic/core/contract';
import { checkAddress, prepareSocket } from '../api/listen.ts';
import { makeFolder } from '../files/make-folder.ts';
import type { TreeStore } from '../files/tree-store.ts';
import { exchange } from '../haproxy/exchange.ts';
import { openRecords } from '../haproxy/records.ts';
import type { Layout } from '../protocol/index.ts';
import type { PodService } from './contract.ts';

/** Waking up costs more than parsing, so records gather this long. Milliseconds. */
const READ_EVERY_MS = 20;
/** The size of a FIFO on Linux. */
const FIFO_BYTES = 65_536;
const COMMAND_LIMITS = { timeoutMs: 10_000, maxBytes: 16 * 1024 * 1024 };
/** A listener that fails for each batch of records is logged only this often. Milliseconds. */
const LOG_EVERY_MS = 60_000;

interface PodOptions {
  readonly layout: Layout;
  readonly trees: Pick<TreeStore, 'pointer'>;
  readonly log: Log;
  readonly signal: AbortSignal;
}

/** Opens nothing until a plugin asks. */
export class Pod implements PodService {
  readonly #options: PodOptions;
  readonly #fileChecks: (() => void)[] = [];
  readonly #recordListeners: ((lines: readonly string[]) => void)[] = [];

  constructor(options: PodOptions) {
    this.#options = options;
  }

  async listen(name: string, server: Server): Promise<string> {
    if (!/^[a-z\d-]+$/.test(name))
      throw new Error(`socket ${JSON.stringify(name)}: expected lower-case letters, digits and hyphens`);
    const { layout, log } = this.#options;
    const path = join(dirname(layout.workerSocket), `plugin-${name}.sock`);
    checkAddress({ socketPath: path }, false);
    await prepareSocket(path);
    const connections = new Set<Socket>();
    server.on('connection', (socket: Socket) => {
      connections.add(socket);
      // HAProxy resets connections that it no longer needs.
      socket.on('error', () => {}).once('close', () => connections.delete(socket));
    });
    await once(server.listen({ path }), 'listening');
    server.on('error', (error) => log.error({ err: error, path }, 'the server of a plugin failed'));
    this.#atEnd(() => {
      server.close();
      for (const socket of connections) socket.destroy();
    });
    chmodSync(path, 0o600);
    return path;
  }

  onRecords(listener: (lines: readonly string[]) => void): void {
    if (this.#recordListeners.length === 0) this.#readRecords();
    this.#recordListeners.push(this.#guarded('records', listener, LOG_EVERY_MS));
  }

  onFile(path: string, listener: (content: Buffer | undefined) => void): void {
    const tell = this.#guarded(path, (folder: string | undefined) =>
      listener(folder === undefined ? undefined : readFileSync(join(folder, path))),
    );
    let known: string | undefined | null = null;
    const check = (): void => {
      const tree = this.#options.trees.pointer('current');
      const digest = tree?.record.files.get(path)?.digest;
      if (digest === known) return;
      known = digest;
      tell(digest === undefined ? undefined : tree?.folder);
    };
    this.#fileChecks.push(check);
    check();
  }

  async command(line: string): Promise<string> {
    const { layout, signal } = this.#options;
    if (/[\r\n]/.test(line)) throw new Error('a command is one line');
    return await exchange(layout.workerSocket, line, { ...COMMAND_LIMITS, signal });
  }

  applied(): void {
    for (const check of this.#fileChecks) check();
  }

  #readRecords(): void {
    const { layout } = this.#options;
    makeFolder(dirname(layout.workerSocket), 0o777);
    const descriptor = openRecords(layout);
    const [buffer, decoder] = [Buffer.alloc(FIFO_BYTES), new StringDecoder()];
    let rest = '';
    const timer = setInterval(() => {
      const size = readIfAny(descriptor, buffer);
      if (size === 0) return;
      const lines = (rest + decoder.write(buffer.subarray(0, size))).split('\n');
      rest = lines.pop()!.slice(-FIFO_BYTES);
      if (lines.length > 0) for (const listener of this.#recordListeners) listener(lines);
    }, READ_EVERY_MS);
    this.#atEnd(() => {
      clearInterval(timer);
      closeSync(descriptor);
    });
  }

  #atEnd(close: () => void): void {
    const { signal } = this.#options;
    if (signal.aborted) close();
    else signal.addEventListener('abort', close, { once: true });
  }

  /** A plugin's error must neither fail an apply nor end the agent. */
  #guarded<T>(of: string, listener: (value: T) => unknown, quietMs = 0): (value: T) => void {
    let loggedAt = -Infinity;
    const failed = (error: unknown): void => {
      if (performance.now() < loggedAt + quietMs) return;
      loggedAt = performance.now();
      this.#options.log.error({ err: error, of }, 'a listener of a plugin failed');
    };
    return (value) => void new Promise((resolve) => resolve(listener(value))).catch(failed);
  }
}

function readIfAny(descriptor: number, buffer: Buffer): number {
  try {
    return readSync(descriptor, buffer);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return 0;
    throw error;
  }
}
