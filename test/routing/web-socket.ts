import { once } from 'node:events';
import type { Server } from 'node:http';
import { WebSocket, WebSocketServer } from 'ws';
import { onCleanup } from '../haproxy/cleanup.ts';

/** Makes a server accept WebSockets and return each message. */
export function echoWebSockets<S extends Server>(server: S): S {
  new WebSocketServer({ server }).on('connection', (socket) => {
    socket.on('message', (message) => socket.send(message)).on('error', () => socket.terminate());
  });
  return server;
}

/** Opens a WebSocket. The result sends a message and returns the next one of the server. */
export async function openWebSocket(
  url: string,
  host: string,
): Promise<(message: string) => Promise<string>> {
  const socket = new WebSocket(url, { headers: { host }, rejectUnauthorized: false });
  onCleanup(() => socket.terminate());
  await once(socket, 'open');
  return async (message) => {
    socket.send(message);
    return String((await once(socket, 'message', { signal: AbortSignal.timeout(20_000) }))[0]);
  };
}
