import { createServer as createH2Server } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import type { TLSSocket } from 'node:tls';
import type { KubeObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { listen } from '../haproxy/listen.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { requestBytes, type Rule } from './case-table.ts';
import { defaultNamespace as namespace, ruleSource, serviceObject, sliceObject } from './rules.ts';
import { startSite, upstream, type Site } from '../support/proxy.ts';

const authority = await CertificateAuthority.create('authority');

/** Answers with the server name of the handshake. */
async function secureUpstream(): Promise<number> {
  const pair = await authority.issue({ commonName: 'upstream', names: ['other.test'] });
  return listen(
    createHttpsServer(pair, ({ socket }, response) => {
      const { servername } = socket as TLSSocket & { readonly servername?: string | false };
      response.end(`https ${String(servername)}`);
    }),
  );
}

function rule(backend: string, order: number): Rule {
  return { listener: 'ingress', host: `${backend}.test`, backend, order };
}

function service(name: string, port: object, spec: object = {}): KubeObject {
  const ports = [{ name: 'http', port: 80, ...port }];
  return { ...serviceObject({ namespace, name }), spec: { ports, ...spec } };
}

async function bodyOf(site: Site, host: string): Promise<string> {
  const response = await site.send('i80', requestBytes({ method: 'GET', host, path: '/' }));
  return `${response.status} ${response.body.toString()}`;
}

forEachVersion((haproxy) => {
  test('appProtocol decides how HAProxy speaks to the servers of a Service', async () => {
    const plainHttp2 = createH2Server((request, response) => response.end(`HTTP/${request.httpVersion}`));
    const ports = { h2c: await listen(plainHttp2), https: await secureUpstream() };
    const names = ['h2c', 'https'] as const;
    const site = await startSite(haproxy, {
      sources: [ruleSource(names.map(rule))],
      objects: {
        services: [
          service('h2c', { appProtocol: 'kubernetes.io/h2c' }),
          service('https', { appProtocol: 'HTTPS' }),
        ],
        endpointslices: names.map((name) => sliceObject({ namespace, name }, ports[name])),
      },
    });
    expect(await bodyOf(site, 'h2c.test')).toBe('200 HTTP/2.0');
    expect(await bodyOf(site, 'https.test')).toBe('200 https https.test');
  });

  test('with session affinity, a client keeps its server', async () => {
    const endpoints = await Promise.all(['a', 'b', 'c'].map(async () => (await upstream()).port));
    const site = await startSite(haproxy, {
      sources: [ruleSource([rule('sticky', 0), rule('spread', 1)])],
      objects: {
        services: [service('sticky', {}, { sessionAffinity: 'ClientIP' }), service('spread', {})],
        endpointslices: ['sticky', 'spread'].flatMap((name) =>
          endpoints.map((port, index) => {
            const slice = sliceObject({ namespace, name }, port);
            const targetRef = { kind: 'Pod', name: `${name}-${index}` };
            const metadata = { ...slice.metadata, name: `${name}-${index}` };
            return { ...slice, metadata, endpoints: [{ addresses: ['127.0.0.1'], targetRef }] };
          }),
        ),
      },
      config: {
        templateSnippets: {
          'profile-server': { template: 'http-response set-header x-server %[srv_name]\n' },
        },
      },
    });
    const servers = async (host: string): Promise<number> => {
      const bytes = requestBytes({ method: 'GET', host, path: '/' });
      const seen = new Set<string | undefined>();
      for (let count = 0; count < 9; count++) seen.add((await site.send('i80', bytes)).header('x-server'));
      return seen.size;
    };
    expect(await servers('sticky.test')).toBe(1);
    expect(await servers('spread.test')).toBe(3);
  });
});
