import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import type { KubeObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { up } from '../e2e/haptic-process.ts';
import { renameIntoPlace } from '../e2e/site.ts';
import { ask, echoPort } from '../features/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { handshake } from '../routing/tls-client.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';
import { seeded } from '../random.ts';
import { backend, gateway, object, route, to } from '../support/gateway-objects.ts';
import { asYaml, kubeObject } from '../support/objects.ts';
import { isStapled, ocspAuthority } from '../tls/ocsp.ts';
import { gatewayHarness } from './harness.ts';

const ssl = { http3: { enabled: true }, ocsp: 'all' };
const secure = { protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'own' }] } };
const everyone = { allowedRoutes: { namespaces: { from: 'All' } } };
const [web, other] = [await echoPort('web'), await echoPort('other')];

/** Objects of the namespace `other`, with the names of those in `default`. None has a route for shop.test. */
function strangers(port: number): readonly KubeObject[] {
  const main = { namespace: 'default', name: 'main' };
  const policy = (name: string, kind: string, target: string, spec: object) =>
    object('HAProxyRoutePolicy', `other/${name}`, { targetRefs: [{ kind, name: target }], ...spec });
  return [
    gateway('other/main', [{ port }], {}, 9),
    object('ListenerSet', 'other/set', {
      parentRef: main,
      listeners: [{ name: 'l0', port, hostname: '*.test', ...secure }],
    }),
    route('other/app', [to('web')], { parentRefs: [main], hostnames: ['other.test'] }),
    route('other/wide', [to('web')], { parentRefs: [main] }),
    object('BackendTLSPolicy', 'other/web', {
      targetRefs: [{ group: '', kind: 'Service', name: 'web' }],
      validation: { hostname: 'a.test', wellKnownCACertificates: 'System' },
    }),
    policy('a', 'Gateway', 'main', { enforce: true, allow: [], clients: { trustedProxies: ['0.0.0.0/0'] } }),
    policy('b', 'ListenerSet', 'set', {
      enforce: true,
      deny: ['0.0.0.0/0'],
      clients: { tls: { maxVersion: 'TLSv1.2' } },
    }),
    policy('c', 'HTTPRoute', 'app', { alow: [] }),
    policy('d', 'HTTPRoute', 'wide', {
      limits: { rates: [{ requests: 1, period: '1h' }] },
      backend: { protocol: 'http2' },
    }),
    policy('guard', 'HTTPRoute', 'app', { allow: ['0.0.0.0/0'] }),
  ];
}

forEachVersion(({ binary }) => {
  test('a Gateway has OCSP, HTTP/3 and its last valid certificate, and other namespaces change none of its answers', async () => {
    const [port, dir, config, authority] = [
      await freePort(),
      await tempDir(),
      await tempDir(),
      await ocspAuthority(),
    ];
    const put = (name: string, ...objects: KubeObject[]) =>
      renameIntoPlace(dir, `${name}.yaml`, asYaml(objects));
    const own = kubeObject('haproxy-haptic.org/v1alpha1', 'HAProxyTemplateConfig', 'own', {
      spec: { settings: { ssl } },
    });
    await renameIntoPlace(config, 'config.yaml', asYaml([own]));
    const secret = tlsSecret('default', 'own', await authority.issue('first', 'shop.test'));
    await put('secret', secret);
    await put(
      'shop',
      gateway(
        'main',
        [
          { port, hostname: 'shop.test', ...secure },
          { port, ...secure, ...everyone },
        ],
        { allowedListeners: { namespaces: { from: 'All' } } },
      ),
      route('app', [to('web'), { name: 'admin', matches: [{ path: { value: '/admin' } }], ...to('web') }], {
        hostnames: ['shop.test'],
      }),
      object('HAProxyRoutePolicy', 'guard', {
        targetRefs: [{ kind: 'HTTPRoute', name: 'app', sectionName: 'admin' }],
        allow: ['192.0.2.1'],
      }),
      ...backend('web', web),
      ...backend('web', other, 'other'),
    );
    await up({ haproxy: binary, resources: [dir], args: [`--config=${config}`] });
    const shop = (path: string) =>
      ask(port, 'shop', { tls: true, path, headers: { 'x-forwarded-for': '192.0.2.1' } });
    /** Writes objects with a route that shows when they are served. */
    const served = async (name: string, mark: string, ...objects: KubeObject[]): Promise<void> => {
      await put(
        name,
        ...objects,
        route(`mark-${name}`, [{ matches: [{ path: { value: mark } }] }], { hostnames: ['shop.test'] }),
      );
      await until(async () => (await shop(mark)).status === 500);
    };

    await until(() => isStapled(port, 'shop.test'), { deadlineMs: 10_000 });
    expect((await shop('/')).headers['alt-svc']).toBe(`h3=":${port}"; ma=3600`);
    // A QUIC server answers an unknown version with the versions that it has (RFC 9000, section 6).
    const client = createSocket('udp4');
    client.send(
      Buffer.concat([
        Buffer.from(`c01a2a3a4a08${'11'.repeat(8)}08${'22'.repeat(8)}`, 'hex'),
        Buffer.alloc(1200),
      ]),
      port,
      '127.0.0.1',
    );
    const [versions] = (await once(client, 'message', { signal: AbortSignal.timeout(10_000) }).finally(() =>
      client.close(),
    )) as [Buffer];
    expect(versions.readUInt32BE(1)).toBe(0);

    await served('secret', '/broken', {
      ...secret,
      data: { ...(secret['data'] as object), 'tls.key': btoa('broken') },
    });
    const random = seeded();
    for (const round of [0, 1, 2]) {
      await served('other', `/round${round}`, ...strangers(port).filter(() => round === 0 || random() < 0.6));
      expect(await handshake(port, 'shop.test')).toMatchObject({ certificate: 'first', protocol: 'TLSv1.3' });
      expect([
        (await shop('/')).seen?.server,
        (await shop('/')).status,
        (await shop('/admin')).status,
      ]).toEqual(['web', 200, 403]);
    }
  }, 120_000);
}, versionsOfOwnLogic);

test.each([
  [[], ['tls-443 TCP', 'quic-443 UDP']],
  [[{ port: 443, protocol: 'UDP' }], ['tls-443 TCP', 'udp-443 UDP']],
])('with HTTP/3 and the further listeners %j, the Service has the ports %j', async (more, expected) => {
  const load = await gatewayHarness({ settings: { ssl, gateway: { services: { enabled: true } } } });
  const secret = tlsSecret('default', 'own', await (await ocspAuthority()).issue('own', 'a.test'));
  const [service] = load([gateway('main', [{ port: 443, ...secure }, ...more]), secret]).resources();
  const { ports } = service!['spec'] as { ports: { name: string; protocol: string }[] };
  expect(ports.map(({ name, protocol }) => `${name} ${protocol}`)).toEqual(expected);
});
