import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { origin, seenBy } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { ingressClass, service, slice } from '../support/objects.ts';
import { startSite } from '../support/proxy.ts';
import { line, sites } from './logs.ts';
import { plan } from './plan.ts';

async function compare(lines: readonly string[], name = 'access.log') {
  const accessLog = join(await tempDir(), name);
  await writeFile(accessLog, name.endsWith('.gz') ? gzipSync(lines.join('\n')) : lines.join('\n'));
  return (await plan(sites, { accessLog })).report.traffic!;
}

test('a log in the default format shows each group of differences with its share, and no value', async () => {
  const traffic = await compare(
    [
      'I1226 10:00:00.000000 7 controller.go:195] "Configuration changes detected"',
      `2026-12-26T10:00:00Z stdout F ${line('/cart?token=SECRET', 200, 'web')}`,
      line('/api/users/7', 200, 'api'),
      line('/cart', 308, 'web', { forwarded: false }),
      line('/admin', 403, 'admin', { forwarded: false, client: '203.0.113.1' }),
      line('/admin', 200, 'admin'),
      line('/cart', 499, 'web', { forwarded: false }),
      line('/api/a%2Fb?token=SECRET', 200, 'api'),
      line('/api/c%2Fd', 200, 'api'),
      line('/cart;sid=SECRET?a', 403, 'web', { forwarded: false }),
      line('/admin', 200, 'admin', { client: '203.0.113.1' }),
    ],
    'access.log.gz',
  );
  expect(traffic).toMatchObject({
    requests: 10,
    same: 5,
    unknown: 1,
    otherLines: 1,
    groups: [
      {
        verdict: 'blocked',
        kind: 'status',
        host: 'shop.test',
        before: '403',
        after: 'shop/web',
        example: 'GET /cart;…',
      },
      { kind: 'path', host: 'api.test', requests: 2, share: 0.2, example: 'GET /api/a%2Fb' },
      { kind: 'status', before: 'shop/admin', after: '403' },
    ],
  });
  expect(JSON.stringify(traffic)).not.toMatch(/SECRET|203\.0/);
});

test('a log in JSON has hosts, and a file without requests is refused', async () => {
  const json = (fields: object): string =>
    JSON.stringify({ method: 'GET', status: 200, remote_addr: '10.0.0.1', ...fields });
  const traffic = await compare([
    json({ vhost: 'shop.test', path: '/cart' }),
    json({ vhost: 'SECRET.test', path: '/', status: 404 }),
    json({ vhost: 'SECRET.test', path: '/' }),
    json({
      host: 'shop.test',
      request: 'GET /admin/x HTTP/2.0',
      proxy_upstream_name: 'shop-web-80',
      upstream_status: '200',
    }),
  ]);
  expect(traffic).toMatchObject({
    same: 2,
    groups: [
      { kind: 'status', host: '', after: '404' },
      { kind: 'service', before: 'shop/web', after: 'shop/admin' },
    ],
  });
  await expect(compare(['nothing'])).rejects.toThrow('has no request');
});

forEachVersion((haproxy) => {
  test('the answers of a real HAProxy, written as a log, are all the same', async () => {
    const [pod, inShop, names] = [await origin('pod'), { namespace: 'shop' }, ['web', 'admin', 'api']];
    const proxy = await startSite(haproxy, {
      moreLibraries: ['annotations', 'annotations-ingress-nginx'],
      objects: {
        ingressclasses: [ingressClass],
        ingresses: sites.map((one) => ({
          ...one,
          spec: { ...(one['spec'] as object), ingressClassName: 'haptic' },
        })),
        services: names.map((name) => service(name, inShop)),
        endpointslices: names.map((name) => slice(name, ['127.0.0.1'], pod.port, inShop)),
      },
      config: { settings: { trustedProxies: ['127.0.0.1'] } },
    });
    const paths = [
      '/',
      '/cart',
      '/admin',
      '/admin/x',
      '/adminx',
      '/%61dmin',
      '/admin;x',
      '/api',
      '/API/v1',
      '/api/a%20b',
      '/old/x',
      '/.git/config',
    ];
    const lines: string[] = [];
    for (const host of ['shop.test', 'api.test', 'other.test']) {
      for (const [path, client] of paths.flatMap(
        (one) =>
          [
            [one, '10.0.0.1'],
            [one, '203.0.113.1'],
          ] as const,
      )) {
        const answer = await request(proxy.port, { host, path, headers: { 'x-forwarded-for': client } });
        const { status } = answer;
        // Such answers of nginx are the client's fault, and are not compared.
        if (status === 400) continue;
        const upstream =
          status === 200 ? answer.header('x-backend')!.split('_').slice(0, 3).join('-') : undefined;
        if (status === 200 && host === 'api.test') expect(seenBy(answer).path).toBe(path.slice(4) || '/');
        lines.push(
          JSON.stringify({
            host,
            request_uri: path,
            status,
            remote_addr: client,
            proxy_upstream_name: upstream,
            upstream_status: upstream ? '200' : '',
          }),
        );
      }
    }
    expect(new Set(lines.map((one) => /"status":(\d+)/.exec(one)![1]))).toEqual(
      new Set(['200', '301', '403', '404']),
    );
    expect(await compare(lines)).toMatchObject({ same: lines.length, groups: [] });
  });
}, versionsOfOwnLogic);
