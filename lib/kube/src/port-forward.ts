import { Duplex } from 'node:stream';
import { Retry } from '@haptic/core/contract';
import { WebSocket } from 'undici';
import type { Credentials } from './kubeconfig/credentials.ts';

/** The first byte of a message names its channel. The first message of each channel holds only the number of the port. */
const PROTOCOL = 'v4.channel.k8s.io';
const DATA_CHANNEL = 0;

/** Opens one TCP connection through the subresource `portforward` of a pod. The signal limits the handshake. @throws Retry */
export function forwardedConnection(
  url: string,
  { headers, dispatcher }: Credentials,
  signal: AbortSignal,
): Promise<Duplex> {
  // Add headers in an interceptor: the `headers` option would merge repeated ones, such as `Impersonate-Group`.
  const authenticated = dispatcher.compose(
    (dispatch) => (request, handler) =>
      dispatch({ ...request, headers: { ...(request.headers as object), ...headers } }, handler),
  );
  const socket = new WebSocket(url, { protocols: [PROTOCOL], dispatcher: authenticated });
  socket.binaryType = 'arraybuffer';
  const abort = (): void => socket.close();
  signal.addEventListener('abort', abort, { once: true });
  return new Promise((resolve, reject) => {
    socket.addEventListener('open', () => {
      signal.removeEventListener('abort', abort);
      resolve(streamOf(socket));
    });
    socket.addEventListener('error', () => reject(new Retry('the API server did not forward the port')));
  });
}

function streamOf(socket: WebSocket): Duplex {
  const stream = new Duplex({
    allowHalfOpen: false,
    read() {},
    write(chunk: Buffer, _encoding, done) {
      socket.send(Buffer.concat([Buffer.of(DATA_CHANNEL), chunk]));
      done();
    },
    destroy(error, done) {
      socket.close();
      done(error);
    },
  });
  const begun = new Set<number>();
  socket.addEventListener('message', ({ data }) => {
    const message = Buffer.from(data as ArrayBuffer);
    const channel = message[0];
    if (channel === undefined) return;
    if (!begun.has(channel)) begun.add(channel);
    else if (channel === DATA_CHANNEL) stream.push(message.subarray(1));
    else stream.destroy(new Retry(message.subarray(1).toString()));
  });
  socket.addEventListener('close', () => stream.push(null));
  return stream;
}
