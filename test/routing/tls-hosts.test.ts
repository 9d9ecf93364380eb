import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import type { KubeObject } from '@haptic/core/contract';
import { objectRef, type ClientCertificates, type HostTls } from '@haptic/routing';
import { expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import type { Seen } from '../haproxy/origin.ts';
import { forNewestAnd, type Haproxy } from '../haproxy/versions.ts';
import { requestBytes } from './case-table.ts';
import { handshake, secureGet, type SecureAnswer, type SecureRequest } from './tls-client.ts';
import { tlsOrigin } from './tls-origin.ts';
import { rsaPair } from './tls-secrets.ts';
import { authority, certificates, ingress, issue, SELF_SIGNED, start } from './tls-site.ts';

/** It has the same name as the right authority. */
const stranger = await CertificateAuthority.create('authority');
const [alice, revoked] = [await issue('alice', ['alice.test']), await issue('bob', ['bob.test'])];
const expired = await issue('old', ['old.test'], new Date(Date.now() - 5000));
const foreign = await stranger.issue({ commonName: 'alice', names: ['alice.test'] });
const pairs = {
  wide: await rsaPair('wide', ['*.wide.test']),
  own: await issue('own', ['own.wide.test']),
  shop: await issue('shop', ['*.shop.test']),
};

interface Rule extends Omit<HostTls, 'object' | 'hosts' | 'age'> {
  readonly host: string;
  readonly path?: string;
  readonly secretName?: string;
  readonly day?: number;
  readonly namespace?: string;
}

function clients(more: Partial<ClientCertificates> = {}): Pick<Rule, 'clientCertificates'> {
  return { clientCertificates: { ca: authority.pair.cert, verify: 'required', ...more } };
}

/** Starts HAProxy with one Ingress for each rule. */
function startWith(
  haproxy: Haproxy,
  rules: Readonly<Record<string, Rule>>,
  options: Parameters<typeof start>[3] = {},
) {
  const hostTls: HostTls[] = [];
  const ingresses = Object.entries(rules).map(([name, rule]) => {
    const { host, path = '/', secretName, day = 1, namespace, ...wanted } = rule;
    const text = JSON.stringify(ingress(name, [host], secretName ? [{ secretName }] : [], day, namespace));
    const object = JSON.parse(text.replace('"path":"/"', `"path":"${path}"`)) as KubeObject;
    if (Object.keys(wanted).length > 0)
      hostTls.push({ object: objectRef(object), age: day, hosts: [host || '*'], ...wanted });
    return object;
  });
  return start(haproxy, ingresses, pairs, { ...options, hostTls });
}

function forwarded({ body }: SecureAnswer): Readonly<Record<string, string>> {
  return Object.fromEntries((JSON.parse(body) as Seen).headers);
}

forNewestAnd('3.0', (haproxy) => {
  const ownListener = { 'frontend-bind-own': { template: '{# include "ssl-bind-options" #}' } };
  test.each([
    ['are resumed by default', {}, true],
    ['are not resumed without the separation', { ssl: { separateClientChecks: false } }, false],
    ["are not resumed with an operator's TLS listener", { config: { templateSnippets: ownListener } }, false],
  ])('beside a host that checks clients, sessions of others %s', async (_, options, resumes) => {
    const rules = {
      shop: { host: 'a.shop.test', secretName: 'shop' },
      pay: { host: '*.pay.test', ...clients() },
    };
    const { port } = await startWith(haproxy, rules, options);
    for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
      const again = async (first: string, second: string): Promise<unknown> => {
        const { session } = await secureGet(port, first, { ...alice, maxVersion });
        const { status, resumed } = await secureGet(port, second, { ...alice, session, maxVersion });
        return [status, resumed];
      };
      expect(await again('a.shop.test', 'a.shop.test')).toEqual([200, resumes]);
      expect(await again('a.shop.test', 'a.pay.test')).toEqual([200, false]);
      expect(await again('a.pay.test', 'a.pay.test')).toEqual([200, false]);
    }
  });

  test('faults 32, 33: a route is reached only with the client certificate that its object asks for', async () => {
    const other = clients({ ca: stranger.pair.cert });
    const { port, site, warnings } = await startWith(haproxy, {
      shop: { host: '*.shop.test', secretName: 'shop' },
      pay: { host: 'pay.shop.test', ...clients({ forward: true, crl: await authority.revoke(revoked) }) },
      same: { host: 'pay.shop.test', path: '/same', day: 2, ...clients() },
      rival: { host: 'pay.shop.test', path: '/rival', day: 2, ...other },
      optional: { host: 'optional.test', ...clients({ verify: 'optional' }) },
      stricter: { host: 'optional.test', path: '/strict', day: 2, ...clients() },
      any: { host: 'any.test', ...clients({ verify: 'any' }) },
      page: { host: 'page.test', ...clients({ errorPage: 'https://help.test/?a|%[src]' }) },
      named: {
        host: 'named.test',
        ...clients({ subject: '^CN=(alice|carol)$', xSslHeaders: { lowerCase: true, sha2Bits: 256 } }),
      },
      typo: { host: 'typo.test', ...clients({ subject: '(', errorPage: '/help', errorStatus: 303 }) },
      broken: { host: 'broken.test', ...clients({ ca: '' }) },
      list: {
        host: 'list.test',
        ...clients({ crl: '-----BEGIN X509 CRL-----\nAAAA\n-----END X509 CRL-----' }),
      },
      hostless: { host: '', ...clients() },
      wide: { host: '*.wide.test', secretName: 'wide', ...other },
      open: { host: 'open.wide.test', path: '/open' },
      own: { host: 'own.wide.test', secretName: 'own', ...clients() },
    });
    const cases: readonly (readonly [host: string, request: SecureRequest, wanted: string])[] = [
      ['a.shop.test', { servername: 'b.shop.test' }, '200'],
      ['pay.shop.test', alice, '200 SUCCESS'],
      ['PAY.shop.test:443', { ...alice, servername: 'Pay.shop.test', maxVersion: 'TLSv1.2' }, '200 SUCCESS'],
      ['pay.shop.test', {}, '400'],
      ['pay.shop.test', foreign, '400'],
      ['pay.shop.test', { ...foreign, cert: `${foreign.cert}\n${stranger.pair.cert}` }, '400'],
      ['pay.shop.test', expired, '400'],
      ['pay.shop.test', revoked, '400'],
      ['pay.shop.test', { servername: 'a.shop.test' }, '421'],
      ['pay.shop.test.', { servername: '' }, '421'],
      ['pay.shop.test', { ...foreign, servername: 'a.wide.test' }, '421'],
      ['pay.shop.test', { ...alice, path: '/same' }, '200 SUCCESS'],
      ['pay.shop.test', { ...alice, path: '/rival' }, '503'],
      ['optional.test', { headers: { 'ssl-client-verify': 'SUCCESS' } }, '200 NONE'],
      ['optional.test', alice, '200 SUCCESS'],
      ['optional.test', foreign, '400'],
      ['optional.test', { path: '/strict' }, '503'],
      ['optional.test', { path: '/strict;x' }, '400'],
      ['optional.test', { path: '/x%2F..%2Fstrict' }, '400'],
      ['any.test', foreign, '200 FAILED'],
      ['page.test', {}, '302 https://help.test/?a|%[src]'],
      ['named.test', alice, '200 SUCCESS'],
      ['named.test', revoked, '403'],
      ['typo.test', alice, '403'],
      ['typo.test', {}, '303 /help'],
      ['broken.test', alice, '403'],
      ['list.test', alice, '403'],
      ['unknown.test', alice, '503'],
      ['a.wide.test', foreign, '200 SUCCESS'],
      ['a.wide.test', alice, '400'],
      ['~.wide.test', {}, '400'],
      ['open.wide.test', { path: '/open' }, '200'],
      // It falls past the wildcard to the rule without a host.
      ['open.wide.test', {}, '503'],
      ['own.wide.test', alice, '200 SUCCESS'],
      [
        'own.wide.test',
        { ...foreign, maxVersion: 'TLSv1.2', ciphers: 'ECDHE-RSA-AES128-GCM-SHA256' },
        'no handshake',
      ],
    ];
    for (const [index, [host, request, wanted]] of cases.entries()) {
      const answer = await secureGet(port, host, request).catch(() => undefined);
      const detail =
        answer?.status === 200 ? forwarded(answer)['ssl-client-verify'] : answer?.headers.location;
      expect
        .soft(`${answer?.status ?? 'no handshake'} ${detail ?? ''}`.trim(), `${index}: ${host}`)
        .toBe(wanted);
    }
    const served = { 'pay.shop.test': 'shop', 'open.wide.test': 'wide', 'any.test': SELF_SIGNED };
    expect(await certificates(port, Object.keys(served))).toEqual(served);

    const seen = forwarded(await secureGet(port, 'pay.shop.test', alice));
    expect(seen).toMatchObject({
      'ssl-client-subject-dn': 'CN=alice',
      'ssl-client-issuer-dn': 'CN=authority',
    });
    expect(decodeURIComponent(seen['ssl-client-cert']!)).toBe(`${alice.cert}\n`);
    expect(forwarded(await secureGet(port, 'named.test', alice))).toMatchObject({
      'x-ssl-client-cn': 'alice',
      'x-ssl-client-dn': '/CN=alice',
      'x-ssl-client-sha2': new X509Certificate(alice.cert).fingerprint256.replaceAll(':', '').toLowerCase(),
    });
    const headers = { 'ssl-client-subject-dn': 'CN=root', SSL_Client_Cert: 'root' };
    expect((await secureGet(port, 'optional.test', { headers })).body).not.toContain('root');

    for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
      const { session } = await secureGet(port, 'a.wide.test', { ...foreign, maxVersion });
      expect(await secureGet(port, 'pay.shop.test', { session, maxVersion })).toMatchObject({
        status: 400,
        resumed: false,
      });
    }
    const plain = async (path: string): Promise<number> =>
      (await site.send('i80', requestBytes({ method: 'GET', host: 'page.test', path }))).status;
    expect(await plain('/')).toBe(308);
    expect(await plain('/.well-known/acme-challenge/token')).toBe(200);
    expect(await plain('/.well-known/acme-challenge/..%2F..%2Fadmin')).toBe(308);
    expect(warnings).toEqual([
      'broken ClientCaInvalid',
      'hostless ClientCheckMissing',
      'hostless TlsOptionIgnored',
      'list ClientCaInvalid',
      'rival ClientCheckMissing',
      'stricter ClientCheckMissing',
    ]);
  });

  test.each([
    [{ redirect: { enabled: false } }, 400],
    [{ listeners: {} }, 503],
  ])('plain HTTP is no way around a client certificate: %j', async (ssl, status) => {
    const { site } = await startWith(haproxy, { pay: { host: 'pay.test', ...clients() } }, { ssl });
    const request = requestBytes({ method: 'GET', host: 'pay.test', path: '/' });
    expect(await site.send('i80', request)).toMatchObject({ status });
    expect(await site.send('g80', request), 'on a port without Ingresses').toMatchObject({ status: 404 });
  });

  test('hosts are passed through beside others on one port, which keep the address of the client', async () => {
    const passthrough = { backend: { namespace: 'shop', service: 'vault', port: 80 } };
    const rules = {
      shop: { host: '*.shop.test', secretName: 'shop' },
      vault: { host: 'vault.shop.test', passthrough },
      wide: { host: '*.wide.test', passthrough },
      own: { host: 'own.wide.test', secretName: 'own', ...clients() },
      gone: { host: 'gone.test', passthrough: {} },
      guest: { host: '*.shop.test', path: '/guest', namespace: 'guest', day: 2, passthrough },
    };
    const { port, site, warnings } = await startWith(haproxy, rules, {
      servers: { vault: await tlsOrigin(await issue('vault', ['vault.test'])) },
      ssl: { hsts: 'max-age=60', http3: { enabled: true } },
      // No connection may wait for a time-out.
      settings: { proxyProtocol: ['127.0.0.2'], timeouts: { client: '1h', httpRequest: '1h' } },
    });
    const wanted = {
      'VAULT.shop.test': 'vault',
      'a.wide.test': 'vault',
      'own.wide.test': 'own',
      'a.shop.test': 'shop',
      '': SELF_SIGNED,
    };
    expect(await certificates(port, Object.keys(wanted))).toEqual(wanted);
    expect((await secureGet(port, 'a.shop.test')).headers).toMatchObject({
      'strict-transport-security': 'max-age=60',
      'alt-svc': 'h3=":443"; ma=3600',
    });
    await expect(handshake(port, 'gone.test')).rejects.toThrow(/disconnected|ECONNRESET/);
    expect(await secureGet(port, 'vault.shop.test', { servername: 'a.shop.test' })).toMatchObject({
      status: 421,
    });
    const request = requestBytes({ method: 'GET', host: 'vault.shop.test', path: '/' });
    expect(await site.send('i80', request)).toMatchObject({ status: 308 });

    // The second client has an address of the load balancers, and must not be asked for another PROXY line.
    for (const client of ['192.0.2.7', '127.0.0.2']) {
      const socket = connect({ port, host: '127.0.0.1', localAddress: '127.0.0.2' });
      await once(socket, 'connect');
      socket.write(`PROXY TCP4 ${client} 192.0.2.1 1234 443\r\n`);
      const seen = forwarded(await secureGet(port, 'own.wide.test', { ...alice, socket }));
      expect(seen).toMatchObject({ 'x-forwarded-for': client, 'x-forwarded-proto': 'https' });
    }
    expect(warnings).toEqual(['guest ServiceMissing', 'guest TlsOptionIgnored']);
  });

  test('a snippet ssl-passthrough-* refuses one client and passes another through', async () => {
    const passthrough = { backend: { namespace: 'shop', service: 'vault', port: 80 } };
    const templateSnippets = {
      // Without the second snippet, this rule would turn passthrough off.
      'frontend-before-block': { template: 'tcp-request connection reject if { src 127.0.0.2 }\n' },
      'ssl-passthrough-block': { template: 'tcp-request content reject if { src 127.0.0.2 }\n' },
    };
    const rules = {
      vault: { host: 'vault.test', passthrough },
      shop: { host: 'a.shop.test', secretName: 'shop' },
    };
    const { port, warnings } = await startWith(haproxy, rules, {
      servers: { vault: await tlsOrigin(await issue('vault', ['vault.test'])) },
      config: { templateSnippets },
    });
    const from = (localAddress: string, host: string) =>
      handshake(port, host, { socket: connect({ port, host: '127.0.0.1', localAddress }) });
    for (const [certificate, { host }] of Object.entries(rules)) {
      await expect(from('127.0.0.2', host)).rejects.toThrow(/disconnected|ECONNRESET/);
      expect(await from('127.0.0.3', host)).toMatchObject({ certificate });
    }
    expect(warnings).toEqual([]);
  });

  test('a host has its own ciphers, versions and protocols; invalid ones are ignored', async () => {
    const { port, warnings } = await startWith(
      haproxy,
      {
        modern: {
          host: 'modern.test',
          minVersion: 'TLSv1.3',
          alpn: 'http/1.1',
          cipherSuites: 'TLS_AES_256_GCM_SHA384',
        },
        legacy: { host: 'legacy.test', ciphers: 'ECDHE+AES:!aNULL:@STRENGTH' },
        younger: { host: 'legacy.test', path: '/new', day: 2, ciphers: 'ECDHE+CHACHA20' },
        capped: { host: 'capped.test', maxVersion: 'TLSv1.0' },
        typo: { host: 'typo.test', ciphers: 'NO-SUCH-CIPHER' },
        words: { host: 'words.test', alpn: 'h2 verify none' },
        ancient: { host: 'ancient.test', minVersion: 'TLSv1.0', ciphers: 'DEFAULT:@SECLEVEL=0' },
      },
      { ssl: { http3: { enabled: true } } },
    );
    expect(await handshake(port, 'capped.test')).toMatchObject({ protocol: 'TLSv1.2' });
    const cbc = { maxVersion: 'TLSv1.2', ciphers: 'ECDHE-ECDSA-AES128-SHA' } as const;
    expect(await handshake(port, 'legacy.test', cbc)).toMatchObject({ protocol: 'TLSv1.2' });
    await expect(handshake(port, 'typo.test', cbc)).rejects.toThrow(/handshake failure/);
    await expect(handshake(port, 'modern.test', { maxVersion: 'TLSv1.2' })).rejects.toThrow(/protocol/);
    await expect(handshake(port, 'modern.test', { ciphers: 'TLS_AES_128_GCM_SHA256' })).rejects.toThrow(
      /handshake failure/,
    );
    expect(await handshake(port, 'modern.test', { ALPNProtocols: ['h2', 'http/1.1'] })).toMatchObject({
      alpn: 'http/1.1',
    });
    expect(warnings).toEqual(['typo TlsOptionInvalid', 'words TlsOptionInvalid', 'younger TlsOptionIgnored']);
  });
});
