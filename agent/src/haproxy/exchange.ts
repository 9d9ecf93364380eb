import { connect } from 'node:net';

/** A command on one of HAProxy's sockets failed. Whether it was carried out is unknown, unless it is a `CommandRefused`. */
export class SocketFailure extends Error {
  override readonly name: string = 'SocketFailure';
}

export interface ExchangeOptions {
  readonly timeoutMs: number;
  /** Longest reply in bytes, 1 MiB; a longer one is a failure. */
  readonly maxBytes?: number;
  readonly signal?: AbortSignal | undefined;
  /** Returns true once the reply is complete. Needed for replies after which HAProxy does not close the connection. */
  readonly isComplete?: (reply: string) => boolean;
}

/**
 * Sends one line on a new connection and reads until HAProxy closes it. A connection that outlives a reload would stay with the old
 * worker, where changes succeed and are lost. The master socket closes only after `reload` or `quit`. The client never half-closes:
 * that would interrupt a `wait`.
 */
export function exchange(path: string, line: string, options: ExchangeOptions): Promise<string> {
  const maxBytes = options.maxBytes ?? 1024 * 1024;
  return new Promise((resolve, reject) => {
    const socket = connect({ path });
    const chunks: Buffer[] = [];
    let size = 0;
    const timer = setTimeout(
      () => fail(`no reply within ${Math.round(options.timeoutMs)} ms`),
      options.timeoutMs,
    );
    const abort = (): void => fail('cancelled');
    options.signal?.addEventListener('abort', abort, { once: true });

    function settle(): void {
      clearTimeout(timer);
      options.signal?.removeEventListener('abort', abort);
      socket.destroy();
    }
    function fail(message: string): void {
      settle();
      reject(new SocketFailure(`${path}: ${message}`));
    }

    if (options.signal?.aborted === true) {
      abort();
      return;
    }
    socket.on('error', (error) => fail(error.message));
    function succeed(): void {
      settle();
      resolve(Buffer.concat(chunks).toString());
    }
    socket.on('data', (chunk: Buffer) => {
      size += chunk.byteLength;
      if (size > maxBytes) return fail(`reply of more than ${maxBytes} bytes`);
      chunks.push(chunk);
      if (options.isComplete?.(Buffer.concat(chunks).toString()) === true) succeed();
    });
    socket.on('end', succeed);
    socket.write(`${line}\n`);
  });
}

/** Undefined if the socket gives no answer. */
export async function unlessSilent<T>(reply: Promise<T>): Promise<T | undefined> {
  try {
    return await reply;
  } catch (error) {
    if (error instanceof SocketFailure) return undefined;
    throw error;
  }
}
