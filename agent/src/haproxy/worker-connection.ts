import { connect, type Socket } from 'node:net';
import { compareVersions } from '@haptic/core/tools';
import { blocks, lineOf, successfulReplies, type Command } from './command.ts';
import { SocketFailure } from './exchange.ts';
import { IDENTITY_QUERIES, parseIdentity, type WorkerIdentity } from './worker-socket.ts';

/** Generous limits for commands that change or list the worker's state, since certificate listings are long. */
export const LONG_EXCHANGE = { timeoutMs: 30_000, maxBytes: 64 * 1024 * 1024 } as const;

/** Switches the connection to interactive mode without a prompt. */
const INTERACTIVE: Command = { text: 'prompt i' };

/** Whether this HAProxy version has an interactive mode without a prompt between the replies. */
export function hasInteractiveMode(version: string): boolean {
  return compareVersions(version || '0', '3.2') >= 0;
}

/**
 * One connection for all commands of an apply, so that all of them reach the same worker. It is closed after the apply: a connection
 * that outlives a reload stays with the old worker.
 */
export class WorkerConnection {
  readonly identity: WorkerIdentity;
  readonly #stream: Stream;

  private constructor(identity: WorkerIdentity, stream: Stream) {
    this.identity = identity;
    this.#stream = stream;
  }

  /** @throws SocketFailure when no worker answers. */
  static async open(path: string, signal?: AbortSignal): Promise<WorkerConnection> {
    const stream = new Stream(path, signal);
    try {
      const [, ...replies] = await stream.send([INTERACTIVE, ...IDENTITY_QUERIES]);
      return new WorkerConnection(parseIdentity(path, replies), stream);
    } catch (error) {
      stream.end();
      throw error;
    }
  }

  get isOpen(): boolean {
    return this.#stream.isOpen;
  }

  /** Sends commands as one line. @throws as `successfulReplies` */
  send(commands: readonly Command[]): Promise<string[]> {
    return this.#stream.send(commands);
  }

  end(): void {
    this.#stream.end();
  }
}

interface Waiting {
  readonly replies: number;
  readonly resolve: (received: string) => void;
  readonly reject: (error: Error) => void;
}

/** Sends one line after the other and collects the replies. */
class Stream {
  readonly #path: string;
  readonly #socket: Socket;
  readonly #signal: AbortSignal | undefined;
  readonly #abort = (): void => this.#fail('cancelled');
  #timer: NodeJS.Timeout | undefined;
  #waiting: Waiting | undefined;
  #received = '';
  #failure: SocketFailure | undefined;

  constructor(path: string, signal: AbortSignal | undefined) {
    this.#path = path;
    this.#signal = signal;
    this.#socket = connect({ path });
    this.#socket.setEncoding('utf8');
    this.#socket.on('error', (error) => this.#fail(error.message));
    this.#socket.on('data', (text: string) => this.#receive(text));
    this.#socket.on('end', () => this.#ended());
    signal?.addEventListener('abort', this.#abort, { once: true });
    if (signal?.aborted === true) this.#fail('cancelled');
  }

  get isOpen(): boolean {
    return this.#failure === undefined;
  }

  async send(commands: readonly Command[]): Promise<string[]> {
    const received = await new Promise<string>((resolve, reject) => {
      if (this.#failure !== undefined) return reject(this.#failure);
      const { timeoutMs } = LONG_EXCHANGE;
      this.#received = '';
      this.#waiting = { replies: commands.length, resolve, reject };
      this.#timer = setTimeout(() => this.#fail(`no reply within ${timeoutMs} ms`), timeoutMs);
      this.#socket.write(`${lineOf(commands)}\n`);
    });
    return successfulReplies(commands, received);
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#signal?.removeEventListener('abort', this.#abort);
    this.#socket.destroy();
  }

  #receive(text: string): void {
    const { maxBytes } = LONG_EXCHANGE;
    this.#received += text;
    if (this.#received.length > maxBytes) return this.#fail(`reply of more than ${maxBytes} bytes`);
    // A complete reply ends with an empty line.
    if (this.#waiting === undefined || !(this.#received === '\n' || this.#received.endsWith('\n\n'))) return;
    if (blocks(this.#received).length >= this.#waiting.replies) this.#settle();
  }

  /** Handles a connection that HAProxy closed, as after an unreadable command line: the waiting caller gets the reply so far. */
  #ended(): void {
    this.#settle();
    this.#fail('HAProxy closed the connection');
  }

  #settle(): void {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    clearTimeout(this.#timer);
    waiting?.resolve(this.#received);
  }

  #fail(message: string): void {
    this.#failure ??= new SocketFailure(`${this.#path}: ${message}`);
    const waiting = this.#waiting;
    this.#waiting = undefined;
    this.end();
    waiting?.reject(this.#failure);
  }
}
