import { readSync } from 'node:fs';
import { Socket } from 'node:net';
import { dirname } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { makeFolder } from '../files/make-folder.ts';
import type { Layout } from '../protocol/index.ts';
import { openRecords } from './records.ts';

/** The size of a FIFO on Linux. */
const FIFO_BYTES = 65_536;
/** Waking up costs more than parsing, so records gather for a while, but only until they fill an eighth of the FIFO. Milliseconds. */
const PAUSES = { least: 1, most: 20 };

export type RecordListener = (lines: readonly string[]) => void;

/** Reads what HAProxy writes by `log fd@3`. It opens the FIFO for the first listener, and sleeps while no record comes. */
export class RecordReader {
  readonly #layout: Pick<Layout, 'workerSocket'>;
  readonly #signal: AbortSignal;
  readonly #listeners: RecordListener[] = [];
  readonly #decoder = new StringDecoder();
  #fifo: { readonly descriptor: number; readonly socket: Socket; readonly buffer: Buffer } | undefined;
  #timer: NodeJS.Timeout | undefined;
  #pause = PAUSES.most;
  #rest = '';

  constructor(layout: Pick<Layout, 'workerSocket'>, signal: AbortSignal) {
    this.#layout = layout;
    this.#signal = signal;
    const close = (): void => {
      clearTimeout(this.#timer);
      this.#fifo?.socket.destroy();
      this.#fifo = undefined;
    };
    signal.addEventListener('abort', close, { once: true });
  }

  /** The listener must not throw. @throws Error if there is no FIFO */
  listen(listener: RecordListener): void {
    if (this.#fifo === undefined && !this.#signal.aborted) this.#open();
    this.#listeners.push(listener);
  }

  /** Passes the waiting records on at once. Returns their size in bytes. */
  flush(): number {
    if (this.#fifo === undefined) return 0;
    const size = readIfAny(this.#fifo.descriptor, this.#fifo.buffer);
    if (size > 0) this.#deliver(size);
    return size;
  }

  #open(): void {
    makeFolder(dirname(this.#layout.workerSocket), 0o777);
    const [descriptor, buffer] = [openRecords(this.#layout), Buffer.alloc(FIFO_BYTES)];
    const callback = (size: number): boolean => {
      this.#deliver(size);
      this.#readLater(size);
      return false;
    };
    const options = { fd: descriptor, readable: true, writable: false, onread: { buffer, callback } };
    this.#fifo = { descriptor, buffer, socket: new Socket(options) };
  }

  #readLater(lastSize: number): void {
    const fitting = (this.#pause * FIFO_BYTES) / 8 / lastSize;
    this.#pause = Math.round(Math.max(PAUSES.least, Math.min(PAUSES.most, 2 * this.#pause, fitting)));
    this.#timer = setTimeout(() => {
      const size = this.flush();
      if (size > 0) this.#readLater(size);
      else this.#fifo?.socket.resume();
    }, this.#pause);
  }

  #deliver(size: number): void {
    const lines = (this.#rest + this.#decoder.write(this.#fifo!.buffer.subarray(0, size))).split('\n');
    this.#rest = lines.pop()!.slice(-FIFO_BYTES);
    if (lines.length > 0) for (const listener of this.#listeners) listener(lines);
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
