import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { connect } from 'node:tls';
import { objectRef } from '@haptic/routing';
import { expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { backend, route, to } from '../features/site.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { tlsOrigin } from './tls-origin.ts';
import { ingress, issue, start } from './tls-site.ts';
import { echoWebSockets, openWebSocket } from './web-socket.ts';

forEachVersion((haproxy) => {
  test('each host keeps its tunnel timeout while one is passed through', async () => {
    const echo = echoWebSockets(createServer()).listen(0, '127.0.0.1');
    onCleanup(() => void echo.close());
    await once(echo, 'listening');
    const vault = ingress('vault', ['vault.test'], []);
    const passthrough = { backend: backend('vault') };
    const options = {
      hostTls: [{ object: objectRef(vault), age: 1, hosts: ['vault.test'], passthrough }],
      routes: [route('long', { timeouts: { tunnel: 3_600_000 } }, to('web'))],
      servers: {
        web: (echo.address() as AddressInfo).port,
        vault: await tlsOrigin(await issue('vault', ['vault.test'])),
      },
      settings: { timeouts: { tunnel: '1s', client: '1h', server: '1h' } },
    };
    const { port } = await start(haproxy, [vault, ingress('short', ['short.test'], [])], {}, options);

    // The connection with the long timeout opens first, so it has been idle the longest when the other two are closed.
    const url = `wss://127.0.0.1:${port}`;
    const sendToLong = await openWebSocket(url, 'long.test');
    const short = new WebSocket(url, { headers: { host: 'short.test' }, rejectUnauthorized: false });
    const passed = connect({ port, host: '127.0.0.1', servername: 'vault.test', rejectUnauthorized: false });
    await Promise.all([once(short, 'close'), once(passed.resume(), 'close')]);
    expect(await sendToLong('still open')).toBe('still open');
  });
});
