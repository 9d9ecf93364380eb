import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { KubeObject } from '@haptic/core/contract';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import { origin } from '../haproxy/origin.ts';
import type { RawResponse } from '../haproxy/raw-request.ts';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { silentPort } from '../haproxy/silent-port.ts';
import { until } from '../haproxy/until.ts';
import { forNewestAnd, type Haproxy } from '../haproxy/versions.ts';
import { requestBytes, type Rule } from './case-table.ts';
import { haproxyName, ruleSource, serviceObject, sliceObject } from './rules.ts';
import { startSite, type Site } from '../support/proxy.ts';

const web = { namespace: 'cases', name: 'web' };
const rule: Rule = { listener: 'ingress', host: 'web.test', backend: 'web', order: 0 };

/** A Service with an endpoint at each of these ports. */
async function start(haproxy: Haproxy, ports: readonly number[], templateSnippets = {}): Promise<Site> {
  const slices = ports.map((port): KubeObject => {
    const slice = sliceObject(web, port);
    const endpoints = [{ addresses: ['127.0.0.1'] }];
    return { ...slice, metadata: { ...slice.metadata, name: `web-${port}` }, endpoints };
  });
  return startSite(haproxy, {
    sources: [ruleSource([rule])],
    objects: { services: [serviceObject(web)], endpointslices: slices },
    config: { settings: { timeouts: { connect: '500ms' } }, templateSnippets },
  });
}

function request(site: Site, method = 'GET'): Promise<RawResponse> {
  return site.send('i80', requestBytes({ method, host: 'web.test', path: '/' }));
}

/** Statuses of requests, one after the other. */
async function statuses(site: Site, count: number): Promise<readonly number[]> {
  const seen: number[] = [];
  for (let sent = 0; sent < count; sent += 1) {
    seen.push((await request(site, sent % 2 === 0 ? 'GET' : 'POST')).status);
  }
  return seen;
}

/** HAProxy's state of the server at that port: UP or DOWN. */
async function stateOf(site: Site, port: number): Promise<string> {
  const rows = (await runtimeCommand(join(site.dir, 'worker.sock'), 'show stat')).trim().split('\n');
  const columns = (rows[0] ?? '').replace('# ', '').split(',');
  const row = rows.find((line) => line.startsWith(`${haproxyName('web')},127.0.0.1-${port},`))?.split(',');
  return row?.[columns.indexOf('status')]?.split(' ')[0] ?? 'missing';
}

/** The snippets of the example in docs/extend/extension-points.md that defines this one. */
async function documentedSnippets(name: string): Promise<object> {
  const page = await readFile(join(import.meta.dirname, '../../docs/extend/extension-points.md'), 'utf8');
  const examples = [...page.matchAll(/^```yaml\n([^]*?)^```/gm)].map(([, text = '']) => text);
  const example = parse(examples.find((text) => text.includes(`${name}:`)) ?? '') as {
    readonly templateSnippets: object;
  };
  return example.templateSnippets;
}

forNewestAnd('3.0', (haproxy) => {
  test.each([
    ['refuses connections', freePort],
    ['drops packets', silentPort],
  ])('an endpoint that %s costs no request and is left out until it answers', async (_what, deadPort) => {
    const [first, second] = [await origin('first'), await origin('second')];
    const dead = await deadPort();
    const site = await start(haproxy, [first.port, second.port, dead]);
    expect(await statuses(site, 12)).toEqual(Array.from({ length: 12 }, () => 200));
    await until(async () => (await statuses(site, 3)) && (await stateOf(site, dead)) === 'DOWN', {
      what: 'the server is left out',
    });
    expect(await stateOf(site, first.port)).toBe('UP');
    if (deadPort === silentPort) return;
    const back = await origin('back', { port: dead });
    await until(async () => (await statuses(site, 3)) && back.seen.length > 0, { what: 'it gets requests' });
  });

  test('a request that was sent is never repeated, unless a snippet says so', async () => {
    const received: string[] = [];
    const closing = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', (data) => {
        received.push(String(data).split(' ')[0] ?? '');
        socket.destroy();
      });
    }).listen(0, '127.0.0.1');
    onCleanup(async () => void closing.close());
    await once(closing, 'listening');
    const { port } = closing.address() as AddressInfo;
    const site = await start(haproxy, [port]);
    for (const method of ['POST', 'GET']) expect((await request(site, method)).status).toBe(502);
    expect(received).toEqual(['POST', 'GET']);

    const repeating = await start(haproxy, [port], await documentedSnippets('profile-repeat-reads'));
    for (const method of ['POST', 'GET']) expect((await request(repeating, method)).status).toBe(502);
    expect(received.slice(2)).toEqual(['POST', 'GET', 'GET', 'GET', 'GET']);
  });
});
