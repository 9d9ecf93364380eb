import { createServer } from 'node:https';
import type { TLSSocket } from 'node:tls';
import { expect, test } from 'vitest';
import { ingress, nginx, secret, type Annotations } from '../annotations/fixtures.ts';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { up } from '../e2e/haptic-process.ts';
import { renameIntoPlace } from '../e2e/site.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { traffic } from '../haproxy/traffic.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { ingressclasses } from '../routing/objects.ts';
import { serviceObject, sliceObject } from '../routing/rules.ts';
import { isSoak } from '../support/soak.ts';
import { ask, echoPort, listening, namespace } from './site.ts';

const authority = await CertificateAuthority.create('pods');
const ca = authority.pair.cert;
const pair = await authority.issue({ commonName: 'pod', names: ['pod.test'] });
const plainPort = await echoPort('app');
const tlsPort = await listening(
  createServer({ ...pair, ca, requestCert: true }, ({ socket }, response) => {
    response.setHeader('connection', 'close').end((socket as TLSSocket).getPeerCertificate().subject.CN);
  }),
);

function app(name: string, annotations: Annotations, port = plainPort): readonly object[] {
  return [
    ingress(name, nginx(annotations), { path: '/', to: name }),
    serviceObject({ namespace, name }),
    sliceObject({ namespace, name }, port),
  ];
}

async function clientSecret(commonName: string): Promise<object> {
  const { cert, key } = await authority.issue({ commonName });
  return secret('client', { 'ca.crt': ca, 'tls.crt': cert, 'tls.key': key });
}

const inMaps = (round: number): Annotations => ({
  'rewrite-target': `/${round}`,
  'proxy-body-size': `${round}k`,
  'proxy-read-timeout': `${round}0`,
  'allowlist-source-range': `127.0.0.0/${8 + (round % 20)}`,
  'limit-rps': `${round}00000`,
  'enable-cors': 'true',
  'auth-url': `http://plain.shop.svc/${round}`,
  'mirror-target': `http://plain.shop.svc/${round}`,
  'custom-http-errors': '503',
  'default-backend': 'plain',
});
const basic = { 'auth-type': 'basic', 'auth-secret': 'users' };
const inProfile = {
  affinity: 'cookie',
  'proxy-connect-timeout': '3',
  'backend-protocol': 'HTTPS',
  'proxy-ssl-secret': 'shop/client',
  'proxy-ssl-verify': 'on',
  'proxy-ssl-name': 'pod.test',
};

forEachVersion(({ binary }) => {
  test('features change under traffic, and only the first backend of a profile needs a reload', async () => {
    const dir = await tempDir();
    const write = (name: string, objects: readonly object[]): Promise<void> =>
      renameIntoPlace(dir, `${name}.yaml`, objects.map((object) => JSON.stringify(object)).join('\n---\n'));
    await write('plain', [...ingressclasses, ...app('plain', {}), ...app('open', {}).slice(1)]);
    await write('open', app('open', {}).slice(0, 1));
    const run = await up({ haproxy: binary, resources: [dir], args: ['--annotations=ingress-nginx'] });
    const answer = (name: string, headers = {}) =>
      expect.poll(() => ask(run.port, name, { headers }), { timeout: 30_000 });
    const reloads = (): number =>
      run.events().filter(({ event, result }) => event === 'applied' && /reload/.test(String(result))).length;
    const clients = { port: run.port, clients: 2, pauseMs: 2 };
    const served = traffic({ ...clients, host: 'open.test' });
    const refused = traffic({ ...clients, host: 'locked.test', accept: [401, 404] });

    for (let round = 1; round <= (isSoak ? 50 : 3); round++) {
      await write('open', app('open', inMaps(round)).slice(0, 1));
      await write('locked', [
        ...app('locked', { ...inMaps(round), ...basic }),
        secret('users', { auth: `jane:{PLAIN}${round}` }),
      ]);
      await answer('open').toMatchObject({ seen: { url: `/${round}` } });
      await answer('locked', { authorization: `Basic ${btoa(`jane:${round}`)}` }).toMatchObject({
        status: 200,
      });
      await answer('locked', { authorization: `Basic ${btoa(`jane:${round - 1}`)}` }).toMatchObject({
        status: 401,
      });
    }
    expect(reloads()).toBe(0);

    await write('first', [...app('first', inProfile, tlsPort), await clientSecret('old')]);
    await answer('first').toMatchObject({ body: 'old' });
    await write('second', app('second', inProfile, tlsPort));
    await answer('second').toMatchObject({
      body: 'old',
      headers: { 'set-cookie': [expect.stringMatching(/^INGRESSCOOKIE=\w/)] },
    });
    await write('first', [...app('first', inProfile, tlsPort), await clientSecret('renewed')]);
    await answer('second').toMatchObject({ body: 'renewed' });
    expect([
      (await served.stop()).failures,
      (await refused.stop()).failures,
      run.errors(),
      reloads(),
    ]).toEqual([[], [], [], 1]);
  });
}, versionsOfOwnLogic);
