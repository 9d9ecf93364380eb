import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { memoryLog } from '@haptic/core/testing';
import { expect, test } from 'vitest';
import { UdpForwarder } from '../../agent/src/udp/forwarder.ts';
import { chooseServer, type Endpoint } from '../../agent/src/udp/ports.ts';
import { up } from '../e2e/haptic-process.ts';
import { renameIntoPlace, site } from '../e2e/site.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';

const address = '127.0.0.1';

async function socket(port = 0): Promise<Socket> {
  const opened = createSocket('udp4').bind(port, address);
  onCleanup(() => opened[Symbol.asyncDispose]());
  await once(opened, 'listening');
  return opened;
}

/** Answers with its name, the port that the datagram came from, and its size. */
async function server(name: string): Promise<Endpoint> {
  const own = await socket();
  own.on('message', (data, { port }) => own.send(`${name} ${port} ${data.length}`, port, address));
  return own.address();
}

/** Repeats the datagram until it is answered. */
async function ask(client: Socket, port: number, size = 1): Promise<string> {
  const answer = once(client, 'message');
  const send = (): void => client.send(Buffer.alloc(size), port, address);
  using _repeat = setInterval(send, 1000);
  send();
  return String((await answer)[0]);
}

const portsText = (port: number, ...servers: Endpoint[]): string =>
  JSON.stringify([{ address, port, targets: [{ weight: 1, servers }] }]);

async function forwarding(limits?: ConstructorParameters<typeof UdpForwarder>[2]) {
  const file = join(await tempDir(), 'udp.json');
  const forwarder = new UdpForwarder(file, memoryLog(), limits);
  onCleanup(() => forwarder.close());
  const write = (text: string): Promise<void> => writeFile(file, text).then(() => forwarder.update());
  return { port: await freePort(), write };
}

test('clients are shared by weight, and the share of a target without servers is dropped', () => {
  const target = (weight: number, ...ports: number[]) => ({
    weight,
    servers: ports.map((port) => ({ address, port })),
  });
  const targets = [target(0, 9), target(6, 1, 2), target(3, 3), target(1)];
  const chosen = Array.from({ length: 200 }, (_, turn) => chooseServer(targets, turn)?.port);
  const tenths = [9, 1, 2, 3, undefined].map((port) =>
    Math.round(chosen.filter((one) => one === port).length / 20),
  );
  expect(tenths).toEqual([0, 3, 3, 3, 1]);
});

test('a client keeps its server through changes and an invalid file, until that server is removed', async () => {
  const [{ port, write }, a, b, client] = await Promise.all([
    forwarding(),
    server('a'),
    server('b'),
    socket(),
  ]);
  await write(portsText(port, a));
  const first = await ask(client, port, 65_000);
  expect(first).toMatch(/^a \d+ 65000$/);
  for (const text of [portsText(port, b, a), '[{', portsText(port, { address: 'localhost', port })]) {
    await write(text);
    expect(await ask(client, port, 65_000)).toBe(first);
  }
  await write(portsText(port, b));
  expect(await ask(client, port, 0)).toMatch(/^b \d+ 0$/);
  await write('[]');
  await socket(port);
});

test('a port that was taken is bound later, and a dead server is left', async () => {
  const { port, write } = await forwarding();
  const taken = await socket(port);
  await write(portsText(port, { address, port: await freePort() }, await server('a')));
  taken.close();
  expect(await ask(await socket(), port)).toMatch(/^a /);
});

test.each([
  ['is idle', { idleMs: 300, flows: 10 }],
  ['gives way to another', { idleMs: 600_000, flows: 1 }],
])('the socket of a client is closed when it %s', async (_, limits) => {
  const { port, write } = await forwarding(limits);
  await write(portsText(port, await server('a')));
  const [, used] = (await ask(await socket(), port)).split(' ');
  await ask(await socket(), port);
  await until(() => socket(Number(used)), { what: 'its port is free' });
});

forEachVersion(({ binary }) => {
  test('the agent follows the rendered file', async () => {
    const [{ dir }, config, port, client] = await Promise.all([site(), tempDir(), freePort(), socket()]);
    const forwardTo = async (name: string): Promise<void> => {
      const files = { 'udp.json': { reloadOnChange: false, template: portsText(port, await server(name)) } };
      const head = { apiVersion: 'haproxy-haptic.org/v1alpha1', kind: 'HAProxyTemplateConfig' };
      await renameIntoPlace(
        config,
        'config.yaml',
        JSON.stringify({ ...head, metadata: { name: 'udp' }, spec: { files } }),
      );
    };
    await forwardTo('a');
    await up({ haproxy: binary, resources: [dir], args: [`--config=${config}`] });
    expect(await ask(client, port)).toMatch(/^a /);
    await forwardTo('b');
    await until(async () => (await ask(client, port)).startsWith('b '), { deadlineMs: 30_000 });
  });
}, versionsOfOwnLogic);
