import type { KubeObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { forNewestAnd } from '../haproxy/versions.ts';
import { requestBytes } from './case-table.ts';
import { render, type Site } from '../support/proxy.ts';
import { ingressClass } from '../support/objects.ts';
import { handshake } from './tls-client.ts';
import { rsaPair, tlsSecret } from './tls-secrets.ts';
import { certificates, ingress, issue, SELF_SIGNED, start } from './tls-site.ts';

test('tenancy, budgets and settings decide which certificates are served', async () => {
  const pair = await issue('any', ['a.test', 'b.test', 'c.test']);
  const one = (name: string, host: string, day: number, namespace: string): KubeObject =>
    ingress(name, [host], [{ hosts: ['a.test', host], secretName: 'tls' }], day, namespace);
  const ingresses = [
    one('owner', 'a.test', 2, 'red'),
    // The oldest object names the certificate of a host that is not its own.
    one('guest', 'b.test', 1, 'blue'),
    ingress('more', ['c.test'], [{ secretName: 'second' }], 3, 'red'),
  ];
  const certificates = ['red/tls', 'red/second', 'blue/tls'].map((key) => {
    const [namespace = '', name = ''] = key.split('/');
    return tlsSecret(namespace, name, pair);
  });
  const served = async (config: object, ssl: object = {}, own = ingresses): Promise<object> => {
    const settings = { ssl: { listeners: { 'i80-tls': { bind: ':443' } }, ...ssl } };
    const objects = { ingresses: own, ingressclasses: [ingressClass], certificates };
    const { plan } = await render(
      { config: { ...config, settings }, objects },
      { listeners: {}, version: '3.4.0', dir: '/' },
    );
    const lines = plan.crtLists['crt-lists/https.txt']?.lines.slice(1) ?? [];
    const warnings = plan.events.filter(
      ({ reason }) => !['ServiceMissing', 'CertificateContested'].includes(reason),
    );
    return {
      lines: lines.map(({ certificate, sni }) => [certificate.slice(6, -4), ...sni].join(' ')),
      warnings: warnings.map(({ object, reason }) => `${object.name} ${reason}`),
    };
  };
  const strict = { tenancy: { hosts: 'strict' } };
  for (const config of [{}, strict]) {
    expect(await served(config)).toEqual({
      lines: ['blue_tls b.test', 'red_second c.test', 'red_tls a.test'],
      warnings: ['guest CertificateShadowed'],
    });
  }
  // Only with shared hosts may the guest supply the certificate that the owner lacks.
  const lacking = ingresses.map((one) =>
    one.metadata.name === 'owner' ? ingress('owner', ['a.test'], [], 2, 'red') : one,
  );
  expect(await served({}, {}, lacking)).toEqual({
    lines: ['blue_tls a.test b.test', 'red_second c.test'],
    warnings: [],
  });
  expect(await served(strict, {}, lacking)).toEqual({
    lines: ['blue_tls b.test', 'red_second c.test'],
    warnings: ['guest HostOwned'],
  });
  expect(await served({ controller: { budgets: { certificates: 1 } } })).toEqual({
    lines: ['blue_tls b.test', 'red_tls a.test'],
    warnings: ['more BudgetExceeded', 'guest CertificateShadowed'],
  });
  expect(await served({}, { defaultCertificate: 'red/none' })).toMatchObject({
    warnings: ['guest CertificateShadowed', 'none DefaultCertificateInvalid'],
  });
  expect(await served({}, { listeners: {} })).toEqual({
    lines: [],
    warnings: ['guest TlsOff', 'more TlsOff', 'owner TlsOff'],
  });
});

/** Those of the hosts whose plain requests are redirected to https. */
async function redirected(site: Site, hosts: readonly string[]): Promise<readonly string[]> {
  const answers = await Promise.all(
    hosts.map((host) => site.send('i80', requestBytes({ method: 'GET', host, path: '/' }))),
  );
  return hosts.filter((_, index) => answers[index]!.status === 308);
}

/** For the namespaces red and blue, a Secret `wide` for `*.x.test` and `*.y.test`. Its common name is the namespace. */
const wildcards = await Promise.all(
  ['red', 'blue'].map(async (name) => tlsSecret(name, 'wide', await issue(name, ['*.x.test', '*.y.test']))),
);
const wide = [{ hosts: ['*.x.test', '*.y.test'], secretName: 'wide' }];

forNewestAnd('3.0', (haproxy) => {
  test('faults 23, 29: each host has the certificate of its Secret; a bad Secret affects only its own hosts', async () => {
    const garbage = { cert: 'garbage', key: 'garbage' };
    const [shop, other] = [
      await issue('shop', ['shop.test', '*.shop.test']),
      await issue('other', ['x.test']),
    ];
    const { port, warnings } = await start(
      haproxy,
      [
        ingress(
          'shop',
          ['shop.test', '*.shop.test'],
          [{ hosts: ['shop.test', '*.shop.test'], secretName: 'shop' }],
        ),
        ingress('exact', ['pay.shop.test'], [{ secretName: 'pay' }]),
        ingress('late', ['late.test'], [{ hosts: ['late.test'], secretName: 'not-yet' }]),
        ingress('broken', ['broken.test'], [{ hosts: ['broken.test'], secretName: 'broken' }]),
        ingress('mixed', ['mixed.test'], [{ hosts: ['mixed.test'], secretName: 'mixed' }]),
        ingress('weak', ['weak.test'], [{ hosts: ['weak.test'], secretName: 'weak' }]),
        ingress('expired', ['expired.test'], [{ hosts: ['expired.test'], secretName: 'expired' }]),
        ingress('strange', ['strange.test'], [{ hosts: ['strange.test'], secretName: 'other' }]),
        ingress('younger', ['shop.test'], [{ hosts: ['shop.test'], secretName: 'other' }], 2),
        ingress('default', ['default.test'], [{ hosts: ['default.test'] }]),
        ingress('plain', ['plain.test'], []),
      ],
      {
        shop,
        pay: await issue('pay', ['pay.shop.test']),
        broken: garbage,
        mixed: { cert: shop.cert, key: other.key },
        weak: await rsaPair('weak', ['weak.test'], 1024),
        expired: await issue('expired', ['expired.test'], new Date(Date.now() - 1000)),
        other,
      },
    );
    const wanted = {
      'shop.test': 'shop',
      'SHOP.test': 'shop',
      'a.shop.test': 'shop',
      'pay.shop.test': 'pay',
      'a.b.shop.test': SELF_SIGNED,
      'late.test': SELF_SIGNED,
      'broken.test': SELF_SIGNED,
      'mixed.test': SELF_SIGNED,
      'weak.test': SELF_SIGNED,
      'expired.test': 'expired',
      'strange.test': 'other',
      'default.test': SELF_SIGNED,
      'plain.test': SELF_SIGNED,
      '': SELF_SIGNED,
    };
    expect(await certificates(port, Object.keys(wanted))).toEqual(wanted);
    expect(warnings).toEqual([
      'broken CertificateInvalid',
      'default CertificateSelfSigned',
      'expired CertificateExpired',
      'late SecretMissing',
      'mixed CertificateInvalid',
      'shop CertificateContested',
      'shop RouteContested',
      'strange CertificateMismatch',
      'weak CertificateInvalid',
      'younger CertificateMismatch',
      'younger CertificateShadowed',
      'younger RouteShadowed',
    ]);
  });

  test('a host may have an RSA and an ECDSA certificate, and a Secret may be the default', async () => {
    const names = ['both.test'];
    const { port, warnings } = await start(
      haproxy,
      [
        ingress('both', names, [
          { hosts: names, secretName: 'rsa' },
          { hosts: names, secretName: 'ecdsa' },
        ]),
      ],
      {
        rsa: await rsaPair('rsa', names),
        ecdsa: await issue('ecdsa', names),
        own: await issue('own', ['own.test']),
      },
      { ssl: { defaultCertificate: 'shop/own' } },
    );
    const tls12 = { maxVersion: 'TLSv1.2' } as const;
    const rsa = { ...tls12, ciphers: 'ECDHE-RSA-AES128-GCM-SHA256' };
    const ecdsa = { ...tls12, ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' };
    expect(await handshake(port, 'both.test', rsa)).toMatchObject({
      certificate: 'rsa',
      protocol: 'TLSv1.2',
    });
    expect(await handshake(port, 'both.test', ecdsa)).toMatchObject({ certificate: 'ecdsa' });
    expect(await handshake(port, 'both.test', { sigalgs: 'rsa_pss_rsae_sha256' })).toMatchObject({
      certificate: 'rsa',
      protocol: 'TLSv1.3',
    });
    expect(await handshake(port, 'nobody.test')).toMatchObject({ certificate: 'own' });
    expect(warnings).toEqual([]);
  });

  test('a host keeps its RSA certificate below a wildcard with an ECDSA certificate', async () => {
    const { port } = await start(
      haproxy,
      [
        ingress('wide', ['*.shop.test'], [{ secretName: 'wide' }]),
        ingress('pay', ['pay.shop.test'], [{ secretName: 'pay' }], 2),
      ],
      { wide: await issue('wide', ['*.shop.test']), pay: await rsaPair('pay', ['pay.shop.test']) },
    );
    const wanted = { 'pay.shop.test': 'pay', 'a.shop.test': 'wide' };
    expect(await certificates(port, Object.keys(wanted))).toEqual(wanted);
  });

  test('with strict tenancy, a wildcard certificate that lost still serves the hosts of its namespace', async () => {
    const { port, site } = await start(
      haproxy,
      [
        ingress('open', ['open.x.test', '*.y.test'], []),
        ingress('a', ['a.x.test'], wide, 2, 'red'),
        ingress('b', ['a.x.test', 'b.x.test', 'b.y.test', 'open.x.test', 'pay.x.test'], wide, 3, 'blue'),
        ingress('pay', ['pay.x.test'], [{ secretName: 'pay' }], 4, 'blue'),
      ],
      {},
      {
        secrets: [...wildcards, tlsSecret('blue', 'pay', await rsaPair('pay', ['pay.x.test']))],
        config: { tenancy: { hosts: 'strict' } },
      },
    );
    const wanted = {
      'a.x.test': 'red',
      'b.x.test': 'blue',
      // The owner of *.y.test has no certificate.
      'b.y.test': 'blue',
      'pay.x.test': 'pay',
      'other.x.test': 'red',
      'other.y.test': SELF_SIGNED,
      'open.x.test': SELF_SIGNED,
    };
    expect(await certificates(port, Object.keys(wanted))).toEqual(wanted);
    expect(await redirected(site, Object.keys(wanted))).toEqual([
      'a.x.test',
      'b.x.test',
      'b.y.test',
      'pay.x.test',
    ]);
  });

  test.each([
    ['shared', ['a.x.test', 'b.x.test', 'open.x.test']],
    ['strict', ['a.x.test', 'b.x.test']],
  ])(
    'with %s hosts, each namespace with a copy of a wildcard certificate has its hosts redirected',
    async (hosts, wanted) => {
      const ingresses = [
        ingress('open', ['open.x.test', 'plain.x.test'], []),
        ingress('a', ['a.x.test', 'open.x.test'], wide, 2, 'red'),
        ingress('b', ['b.x.test'], wide, 3, 'blue'),
      ];
      const { site } = await start(
        haproxy,
        ingresses,
        {},
        { secrets: wildcards, config: { tenancy: { hosts } } },
      );
      expect(await redirected(site, ['a.x.test', 'b.x.test', 'open.x.test', 'plain.x.test'])).toEqual(wanted);
    },
  );

  test('a host without a rule of its own is redirected if a wider route of its Ingress serves it', async () => {
    const tls = (...hosts: string[]) => [{ hosts, secretName: 'any' }];
    const withDefault = (object: KubeObject): KubeObject => {
      const defaultBackend = { service: { name: 'web', port: { number: 80 } } };
      return { ...object, spec: { ...(object['spec'] as object), defaultBackend } };
    };
    const wanted = ['default.test', 'hostless.test', 'a.all.test', 'a.wide.test'];
    const foreign = ['foreign.test', 'a.foreign.test', 'foreign.all.test', 'foreign.wide.test'];
    const plain = [...foreign, 'b.wide.test', 'a.b.wide.test', 'unrouted.test', 'unnamed.test'];
    const { site } = await start(
      haproxy,
      [
        withDefault(ingress('default', [], tls('default.test'))),
        ingress('hostless', [''], tls('hostless.test', '*.all.test', 'foreign.test', 'a.foreign.test')),
        ingress('wide', ['*.wide.test'], tls('a.wide.test', 'a.b.wide.test', 'foreign.wide.test')),
        // Beside rules, a default backend serves only the hosts of these rules.
        withDefault(ingress('unrouted', ['other.test'], tls('unrouted.test'))),
        ingress(
          'foreign',
          ['foreign.test', '*.foreign.test', 'foreign.all.test', 'foreign.wide.test'],
          [],
          2,
          'red',
        ),
      ],
      { any: await issue('any', wanted) },
    );
    expect(await redirected(site, [...wanted, ...plain])).toEqual(wanted);
  });

  test('HTTP/2 is offered, and old protocols are refused', async () => {
    const { port } = await start(haproxy, [], {});
    const offer = (...ALPNProtocols: string[]): Promise<unknown> =>
      handshake(port, 'a.test', { ALPNProtocols });
    expect(await offer('http/1.1', 'h2')).toMatchObject({ alpn: 'h2', protocol: 'TLSv1.3' });
    expect(await offer('http/1.1')).toMatchObject({ alpn: 'http/1.1' });
    const old = { minVersion: 'TLSv1', maxVersion: 'TLSv1.1', ciphers: 'DEFAULT@SECLEVEL=0' } as const;
    await expect(handshake(port, 'a.test', old)).rejects.toThrow(/protocol/i);
    const weak = { maxVersion: 'TLSv1.2', ciphers: 'ECDHE-ECDSA-AES128-SHA' } as const;
    await expect(handshake(port, 'a.test', weak)).rejects.toThrow(/handshake failure/);
  });

  test('hosts with a certificate of their own are redirected to https', async () => {
    const secure = [
      ingress(
        'shop',
        ['shop.test', '*.shop.test'],
        [{ hosts: ['shop.test', '*.shop.test'], secretName: 'shop' }],
      ),
      ingress('open', ['open.shop.test', 'open.test'], []),
      ingress('late', ['late.test'], [{ hosts: ['late.test'], secretName: 'not-yet' }]),
      ingress('default', ['default.test'], [{ hosts: ['default.test'] }]),
    ];
    const pairs = { shop: await issue('shop', ['shop.test', '*.shop.test']) };
    const { site } = await start(haproxy, secure, pairs, {
      settings: { ingress: { listeners: ['i80', 'g80'] } },
    });
    const unpaired = await site.send('g80', requestBytes({ method: 'GET', host: 'shop.test', path: '/' }));
    expect(unpaired.status, 'on a listener without a TLS one').toBe(200);
    const answer = async (from: Site, host: string, path: string): Promise<string> => {
      const response = await from.send('i80', requestBytes({ method: 'GET', host, path }));
      return [response.status, response.header('location')].filter(Boolean).join(' ');
    };
    const wanted = {
      'shop.test/cart?x=1&y=%20': '308 https://shop.test/cart?x=1&y=%20',
      'SHOP.test:8080/': '308 https://shop.test/',
      'a.shop.test/': '308 https://a.shop.test/',
      'shop.test/.well-known/acme-challenge/token': '200',
      'open.shop.test/': '200',
      'open.test/': '200',
      'late.test/': '200',
      'default.test/': '200',
    };
    for (const [url, expected] of Object.entries(wanted)) {
      const slash = url.indexOf('/');
      expect([url, await answer(site, url.slice(0, slash), url.slice(slash))]).toEqual([url, expected]);
    }
    const own = await start(haproxy, secure, pairs, { ssl: { redirect: { code: 302, port: 8443 } } });
    expect(await answer(own.site, 'shop.test', '/')).toBe('302 https://shop.test:8443/');
    const off = await start(haproxy, secure, pairs, { ssl: { redirect: { enabled: false } } });
    expect(await answer(off.site, 'shop.test', '/')).toBe('200');
  });
});
