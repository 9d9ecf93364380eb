import { once } from 'node:events';
import { chmodSync, readFileSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import { dirname, join } from 'node:path';
import type { Log } from '@haptic/core/contract';
import { checkAddress, prepareSocket } from '../api/listen.ts';
import type { TreeStore } from '../files/tree-store.ts';
import { exchange } from '../haproxy/exchange.ts';
import { RecordReader } from '../haproxy/record-reader.ts';
import type { Layout } from '../protocol/index.ts';
import { recordText } from '../traffic/record.ts';
import type { PodService } from './contract.ts';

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
  readonly records: RecordReader;

  constructor(options: PodOptions) {
    this.#options = options;
    this.records = new RecordReader(options.layout, options.signal);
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
    const tell = this.#guarded('records', listener, LOG_EVERY_MS);
    this.records.listen((lines) => {
      const others = lines.filter((line) => recordText(line) === undefined);
      if (others.length > 0) tell(others);
    });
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
