import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { expect, test } from 'vitest';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import { request } from '../haproxy/raw-request.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, forNewestAnd, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { fleetPod, startFleet } from './fleet.ts';
import type { World } from './world.ts';

async function occupied(port: number): Promise<Server> {
  const server = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1');
  onCleanup(() => void server.close());
  await once(server, 'listening');
  return server;
}

/** Routes of the hosts to a backend without a working server, so that a route answers 503 and no route 404. */
function worldOf(hosts: readonly string[], listeners: readonly string[]): World {
  const app = { body: 'balance roundrobin\n', servers: { a: { port: 1 } } };
  return { backends: { app }, hosts: Object.fromEntries(hosts.map((host) => [host, 'app'])), listeners };
}

forEachVersion(({ binary }) => {
  test('a listener that cannot be bound holds back no later change', { timeout: 300_000 }, async () => {
    const { pod } = await fleetPod(binary);
    const fleet = await startFleet([pod]);
    const status = async (host: string, port = pod.port): Promise<number> =>
      (await request(port, { host })).status;
    const served = fleet.render(worldOf(['a.test'], []));
    fleet.want(served);
    await fleet.settled(served.plan);

    const port = await freePort();
    const address = `127.0.0.1:${port}`;
    const other = await occupied(port);
    // The new listener, a new route and a new profile come with one plan; a further route follows.
    fleet.want(fleet.render({ ...worldOf(['a.test', 'b.test'], [address]), files: { x: 'x' } }));
    await until(async () => (await status('b.test')) === 503, { what: 'the route of the same plan' });
    const last = fleet.render(worldOf(['a.test', 'c.test'], [address]));
    fleet.want(last);
    await until(async () => (await status('c.test')) === 503, { what: 'a later route' });
    expect(await status('b.test')).toBe(404);
    const failure = fleet.told.find(({ stage }) => stage === 'bind');
    expect(failure?.message).toBe(
      `cannot bind ${address}: another process holds the address; everything else is deployed`,
    );

    other.close();
    await once(other, 'close');
    await fleet.settled(last.plan);
    expect(await status('c.test', port)).toBe(503);
  });
}, versionsOfOwnLogic);

forNewestAnd('3.0', ({ binary }) => {
  test('a listener whose address only HAProxy can test is left out as well', async () => {
    const { pod } = await fleetPod(binary);
    const fleet = await startFleet([pod]);
    const port = await freePort();
    await occupied(port);
    // The agent cannot test a range of ports.
    const rendered = fleet.render(worldOf(['a.test'], [`127.0.0.1:${port}-${port}`]));
    fleet.want(rendered);
    await until(async () => (await request(pod.port, { host: 'a.test' })).status === 503);
    expect(fleet.of(rendered.plan)['pod-0']?.[0]).toBe('rejected');
    expect(fleet.told.map(({ stage }) => stage)).not.toContain('reload');
  });
});
