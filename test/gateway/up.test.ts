import { once } from 'node:events';
import { createServer, get, type RequestOptions } from 'node:https';
import type { IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import type { KubeObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { up } from '../e2e/haptic-process.ts';
import { answer, renameIntoPlace } from '../e2e/site.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import { origin } from '../haproxy/origin.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { forNewestAnd } from '../haproxy/versions.ts';
import { handshake } from '../routing/tls-client.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';
import { asYaml, backend, core, gateway, object, route, to } from '../support/gateway-objects.ts';

const authority = await CertificateAuthority.create('authority');
const issue = (commonName: string) => authority.issue({ commonName, names: ['*.a.test', 'web.a.test'] });
const caCertificateRefs = [{ group: '', kind: 'ConfigMap', name: 'ca' }];

async function serve(haproxy: string, objects: readonly KubeObject[]) {
  const dir = await tempDir();
  await renameIntoPlace(dir, 'all.yaml', asYaml(objects));
  return { ...(await up({ haproxy, resources: [dir] })), folder: dir };
}

async function overTls(
  port: number,
  servername: string,
  options: RequestOptions & { session?: Buffer | undefined } = {},
) {
  const request = get({
    host: '127.0.0.1',
    port,
    servername,
    headers: { host: servername },
    ca: authority.pair.cert,
    agent: false,
    ...options,
  });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return {
    status: response.statusCode,
    session: (response.socket as TLSSocket).getSession(),
    body: await text(response),
  };
}

forNewestAnd('3.0', ({ binary }) => {
  test('a folder with listeners for HTTPS, TLS and TCP is served', async () => {
    const pod = createServer(await issue('pod'), (_request, response) => response.end('pod')).listen(
      0,
      '127.0.0.1',
    );
    onCleanup(() => void pod.close());
    await once(pod, 'listening');
    const [port, checked, tcp] = [await freePort(), await freePort(), await freePort()];
    const tls = (name: string) => ({ tls: { certificateRefs: [{ name }] } });
    const listeners = [
      { port, protocol: 'HTTPS', hostname: '*.a.test', ...tls('wide') },
      { port, protocol: 'HTTPS', hostname: 'web.a.test', ...tls('narrow') },
      { port, protocol: 'TLS', hostname: 'pass.a.test', tls: { mode: 'Passthrough' } },
      { port, protocol: 'TLS', hostname: 'end.a.test', ...tls('narrow') },
      { port: checked, protocol: 'HTTPS', ...tls('narrow') },
      { port: tcp, protocol: 'TCP' },
    ];
    const run = await serve(binary, [
      gateway('main', listeners, {
        tls: { frontend: { perPort: [{ port: checked, tls: { validation: { caCertificateRefs } } }] } },
      }),
      route('web', [to('pod')]),
      route('pod', [to('pod')], { hostnames: ['*.a.test'] }, 'TLSRoute'),
      object('BackendTLSPolicy', 'pod', {
        targetRefs: [{ name: 'pod' }],
        validation: { hostname: 'pod.a.test', caCertificateRefs },
      }),
      core('ConfigMap', 'ca', { 'ca.crt': authority.pair.cert }),
      tlsSecret('default', 'wide', await issue('wide')),
      tlsSecret('default', 'narrow', await issue('narrow')),
      ...backend('pod', (pod.address() as AddressInfo).port),
    ]);
    for (const [name, certificate] of Object.entries({
      any: 'wide',
      web: 'narrow',
      pass: 'pod',
      end: 'narrow',
    })) {
      expect(await handshake(port, `${name}.a.test`)).toMatchObject({ certificate });
      expect(await overTls(port, `${name}.a.test`)).toMatchObject({ body: 'pod' });
    }
    await expect(handshake(port, 'b.test')).rejects.toThrow(/disconnected|ECONNRESET/);
    expect(await overTls(port, 'any.a.test', { headers: { host: 'web.a.test' } })).toMatchObject({
      status: 421,
    });

    expect(await overTls(checked, 'web.a.test', await issue('client'))).toMatchObject({ status: 200 });
    const { session } = await overTls(port, 'web.a.test', { maxVersion: 'TLSv1.2' });
    await expect(overTls(checked, 'web.a.test', { maxVersion: 'TLSv1.2', session })).rejects.toThrow(
      /handshake|ECONNRESET/,
    );

    await renameIntoPlace(
      run.folder,
      'tcp.yaml',
      asYaml([
        route('plain', [to('plain')], {}, 'TCPRoute'),
        ...backend('plain', (await origin('plain')).port),
      ]),
    );
    await until(async () => (await answer(tcp)) === 'plain');
    expect(run.errors()).toEqual([]);
  });

  test('policies, external authentication and sessions work on the port of the Ingresses', async () => {
    const web = await origin('web');
    const yes = await origin('yes', { headers: { 'x-user': 'ada', 'x-other': '1' } });
    const at = (value: string, more: object) => ({ matches: [{ path: { value } }], ...to('web'), ...more });
    const asking = (name: string) => {
      const externalAuth = {
        protocol: 'HTTP',
        backendRef: { name, port: 80 },
        http: { path: '/check', allowedResponseHeaders: ['x-user'] },
        forwardBody: { maxSize: 10 },
      };
      return at(`/${name}`, { filters: [{ type: 'ExternalAuth', externalAuth }] });
    };
    const policies = Object.entries({
      office: { allow: ['10.0.0.0/8'] },
      password: { basicAuth: { secretName: 'users' } },
      limit: { limits: { rates: [{ requests: 1, period: '1h' }] } },
    });
    const guarded = policies.map(([name]) =>
      at(`/${name}`, {
        filters: [
          {
            type: 'ExtensionRef',
            extensionRef: { group: 'haproxy-haptic.org', kind: 'HAProxyRoutePolicy', name },
          },
        ],
      }),
    );
    const sticky = at('/sticky', {
      sessionPersistence: { absoluteTimeout: '1h', cookie: { name: 'pod', lifetimeType: 'Permanent' } },
    });
    const { port } = await serve(binary, [
      gateway('main', [{}]),
      route('app', [
        asking('yes'),
        asking('no'),
        ...guarded,
        sticky,
        at('/header', { sessionPersistence: { type: 'Header', header: { name: 'x-pod' } } }),
      ]),
      ...policies.map(([name, spec]) => object('HAProxyRoutePolicy', name, spec)),
      core('Secret', 'users', { auth: btoa('ada:{PLAIN}word\n') }),
      ...backend('web', web.port),
      ...backend('yes', yes.port),
      ...backend('no', (await origin('no', { status: 403 })).port),
    ]);
    const ask = (path: string, init?: RequestInit) => fetch(`http://127.0.0.1:${port}${path}`, init);
    await ask('/yes?a', { method: 'POST', body: 'short', headers: { 'x-user': 'forged' } });
    expect(yes.seen).toMatchObject([{ method: 'POST', path: '/check/yes?a', body: 'short' }]);
    expect(web.seen[0]!.headers.filter(([name]) => /x-(user|other)/.test(name))).toEqual([['x-user', 'ada']]);
    const statuses = [];
    for (const path of ['/no', '/office', '/password', '/limit', '/limit'])
      statuses.push((await ask(path)).status);
    expect(statuses).toEqual([403, 403, 401, 200, 429]);
    expect((await ask('/password', { headers: { authorization: `Basic ${btoa('ada:word')}` } })).status).toBe(
      200,
    );
    expect((await ask('/sticky')).headers.get('set-cookie')).toMatch(/^pod=.*Max-Age=3600/);
    expect((await ask('/header')).headers.get('x-pod')).toMatch(/\w/);
  });
});
