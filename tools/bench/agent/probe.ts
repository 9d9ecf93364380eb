/* oxlint-disable unicorn/require-post-message-target-origin -- threads have no origin */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { duplexPair } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';

/** Waits for the origin with this port, or for this certificate in PEM. */
export type Question = { readonly port: number; readonly host: string } & (
  { readonly origin: number } | { readonly certificate: string }
);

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
    /** Resolves when requests are being sent. `served` is the time of the first wanted answer. */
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

function askHttp({ port, host }: Question, origin: number): void {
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

/** Repeats the first message of a handshake each millisecond. TLS 1.2 answers it with the certificate in the clear. */
async function askTls({ port, host }: Question, certificate: string): Promise<void> {
  const { raw } = new X509Certificate(certificate);
  const [inner, outer] = duplexPair();
  const client = connectTls({ socket: inner, servername: host, maxVersion: 'TLSv1.2' });
  const [hello] = (await once(outer, 'data')) as [Buffer];
  client.on('error', () => {}).destroy();
  const isServed = async (): Promise<boolean> => {
    const socket = connect(port, '127.0.0.1');
    socket.write(hello);
    const [answer] = (await once(socket, 'data')) as [Buffer];
    socket.destroy();
    return answer.includes(raw);
  };
  if (await isServed()) throw new Error(`${host} has the certificate already`);
  parentPort!.postMessage('asking');
  do await sleep(1);
  while (!(await isServed()));
  parentPort!.postMessage(now());
}

function ask(question: Question): void {
  if ('origin' in question) askHttp(question, question.origin);
  else void askTls(question, question.certificate);
}

if (!isMainThread) parentPort!.on('message', ask).postMessage([await openOrigin(), await openOrigin()]);
