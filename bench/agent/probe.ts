/* oxlint-disable unicorn/require-post-message-target-origin -- threads have no origin */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';

interface Question {
  readonly port: number;
  readonly host: string;
  /** Port of the origin that must answer. */
  readonly origin: number;
}

/** Milliseconds of a clock that all threads share. */
export const now = (): number => Number(process.hrtime.bigint()) / 1e6;

const PAUSE_MS = 0.1;

/** Two origins and a client in a thread of their own, since the controller's thread is busy during a deployment. */
export async function startProbe() {
  const thread = new Worker(import.meta.filename);
  const next = async <T>(): Promise<T> =>
    (await once(thread, 'message', { signal: AbortSignal.timeout(30_000) }))[0] as T;
  return {
    origins: await next<readonly [number, number]>(),
    /** Resolves when requests are being sent. `served` is the time of the first answer of the origin. */
    async watch(question: Question): Promise<{ readonly served: Promise<number> }> {
      thread.postMessage(question);
      await next();
      return { served: next<number>() };
    },
    [Symbol.asyncDispose]: async () => void (await thread.terminate()),
  };
}

async function openOrigin(): Promise<number> {
  const server = createServer((socket) => {
    const answer = `HTTP/1.1 200 OK\r\norigin: ${socket.localPort}\r\ncontent-length: 0\r\n\r\n`;
    socket.on('data', () => socket.write(answer)).on('error', () => {});
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

function ask({ port, host, origin }: Question): void {
  const request = `GET / HTTP/1.1\r\nhost: ${host}\r\n\r\n`;
  const never = new Int32Array(new SharedArrayBuffer(4));
  const socket = connect(port, '127.0.0.1');
  socket.once('data', () => parentPort!.postMessage('asking')).write(request);
  socket.on('data', (answer) => {
    if (answer.includes(`origin: ${origin}\r`)) {
      parentPort!.postMessage(now());
      socket.destroy();
      return;
    }
    Atomics.wait(never, 0, 0, PAUSE_MS);
    socket.write(request);
  });
}

if (!isMainThread) parentPort!.on('message', ask).postMessage([await openOrigin(), await openOrigin()]);
