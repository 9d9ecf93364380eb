import * as fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Features } from '@haptic/routing';
import { featureSite, route, siteOptions, to } from '../features/site.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { seed } from '../random.ts';
import { converse, exchanger, mirroringServer, type Fields, type Outcome } from './exchange.ts';
import { startNginx } from './nginx.ts';
import { conversations, exchanges } from './random-exchanges.ts';

const GLOBAL_LIMIT = 40_000;

/** One route for each way through the frontend, with its limit of bodies. */
const ROUTES: Readonly<Record<string, Features>> = {
  plain: {},
  dialect: { proxyHeaders: true, maxBody: { bytes: 60_000 } },
  small: { maxBody: { bytes: 500 } },
  lua: {
    allow: ['127.0.0.1'],
    responseHeaders: [{ kind: 'set', name: 'x-unset', value: [{ from: 'cookie', name: 'none' }] }],
  },
  relayed: { bandwidth: 1e9, maxBody: { bytes: 0 } },
};

/** The headers that HAPTIC documents, for nginx. Those of `proxyHeaders` are the ones of ingress-nginx. */
function directives({ proxyHeaders }: Features, limit: number, pass: string): string {
  const headers = {
    Host: '$host',
    'X-Haptic-Backend': '""',
    'X-Forwarded-For': '$remote_addr',
    'X-Forwarded-Proto': '$scheme',
    'X-Forwarded-Host': proxyHeaders ? '$host' : '""',
    'X-Real-IP': proxyHeaders ? '$remote_addr' : '""',
    'X-Original-Forwarded-For': '$http_x_forwarded_for',
    'X-Original-Forwarded-Host': '$front',
    ...(proxyHeaders && {
      'X-Forwarded-Port': '80',
      'X-Forwarded-Scheme': '$scheme',
      'X-Scheme': '$scheme',
      'X-Request-ID': '$id',
      Proxy: '""',
    }),
  };
  return `ignore_invalid_headers ${proxyHeaders ? 'on' : 'off'}; client_max_body_size ${limit};
    set $id $http_x_request_id; if ($id = "") { set $id $request_id; }
    set $front $http_x_forwarded_host; if ($front ~ ".{301}") { set $front ""; }
    proxy_http_version 1.1; proxy_request_buffering off; proxy_buffering off; proxy_buffer_size 32k; proxy_buffers 4 32k;
    ${Object.entries(headers)
      .map(([name, value]) => `proxy_set_header ${name} ${value};`)
      .join(' ')}
    location / { ${pass}; }`;
}

// What follows are the differences that docs/concepts/requests.md lists.

const OF_ONE_HOP = /^(connection|keep-alive|transfer-encoding|content-length|date|server|x-backend)$/;

/** Names ignore case, and only the values of one name have an order. */
function comparable(fields: Fields): Fields {
  return fields
    .map(
      ([name, value]) =>
        [name.toLowerCase(), value.replace(/^(?:[\da-f]{32}|[\da-f-]{36})$/, 'an id')] as const,
    )
    .filter(([name, value]) => !OF_ONE_HOP.test(name) && (value !== '' || !name.startsWith('x-original-')))
    .toSorted(([a], [b]) => a.localeCompare(b));
}

function withoutDotSegments(target: string): string {
  const [path = '', query] = target.split(/(?=\?)(.*)/s);
  const kept: string[] = [];
  for (const [index, segment] of path.split('/').entries()) {
    const dots = /^(?:\.|%2e){1,2}$/i.test(segment) ? segment.replace(/%2e/gi, '.') : undefined;
    if (dots === '..') kept.pop();
    if (dots === undefined) kept.push(segment);
    else if (index === path.split('/').length - 1) kept.push('');
  }
  return kept.join('/') + (query ?? '');
}

function compared({ client, server }: Outcome, expectedTarget = (target: string) => target): object {
  if (server === undefined) return { status: client.status };
  return {
    client: { ...client, headers: comparable(client.headers) },
    server: { ...server, target: expectedTarget(server.target), headers: comparable(server.headers) },
  };
}

/** Declares tests that send this many random exchanges, and a fifth as many gRPC streams, for each route through HAProxy and nginx. */
export async function compareWithNginx(count: number): Promise<void> {
  const [web, grpc] = [await exchanger(), await mirroringServer('HTTP/2')];
  const entries = Object.entries(ROUTES);
  const routes = entries.flatMap(([name, features]) => [
    route(name, features),
    route(`${name}-grpc`, features, to('grpc', { protocol: 'http2' })),
  ]);
  for (const body of [0, GLOBAL_LIMIT]) {
    const limitOf = ({ maxBody }: Features): number => maxBody?.bytes ?? body;
    const servers = entries.flatMap(([name, features]) => [
      [`${name}.test`, directives(features, limitOf(features), `proxy_pass http://127.0.0.1:${web.port}`)],
      [`${name}-grpc.test`, directives(features, limitOf(features), `grpc_pass 127.0.0.1:${grpc}`)],
    ]);
    // The first server decides how the headers before Host, and all of HTTP/2, are read.
    const nginx = new Map<string, number>();
    beforeAll(async () => {
      for (const [name] of entries)
        nginx.set(
          name,
          await startNginx(Object.fromEntries(servers.filter(([host]) => host!.startsWith(name)))),
        );
    });

    describe(`limits.body: ${body}`, () =>
      forEachVersion((haproxy) => {
        let port: number;
        beforeAll(async () => {
          const options = siteOptions(routes, { app: [web.port], grpc: [grpc] });
          ({ port } = await featureSite(haproxy, options, { trustedProxies: [], limits: { body } }));
        });

        test.each(entries)(
          'requests and responses of the route %s arrive as through nginx',
          async (name, features) => {
            let served = 0;
            for (const exchange of fc.sample(exchanges(`${name}.test`, limitOf(features)), {
              seed: seed + body + name.length,
              numRuns: count,
            })) {
              const expected = await web.perform(nginx.get(name)!, exchange);
              const what = `HAPTIC_SEED=${seed} ${JSON.stringify(exchange).replace(/(Ab){99,}/g, '…')}`;
              expect(compared(await web.perform(port, exchange)), what).toEqual(
                compared(expected, withoutDotSegments),
              );
              served += Number(expected.server !== undefined);
            }
            expect(served).toBeGreaterThan(count / 5);
          },
        );

        test.each(entries)(
          'gRPC streams of the route %s flow and end as through nginx',
          async (name, features) => {
            const all = fc.sample(conversations(`${name}-grpc.test`, limitOf(features)), {
              seed: seed + body + name.length,
              numRuns: count / 5,
            });
            for (const one of all)
              expect(await converse(port, one), `HAPTIC_SEED=${seed} ${JSON.stringify(one)}`).toBe(
                await converse(nginx.get(name)!, one),
              );
          },
        );
      }));
  }
}
