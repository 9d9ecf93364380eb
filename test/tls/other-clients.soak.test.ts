import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { objectRef } from '@haptic/routing';
import { expect, test } from 'vitest';
import { httpsChanges } from '../../plugins/certificates/src/https-secret.ts';
import { freePort } from '../haproxy/free-port.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { secureGet } from '../routing/tls-client.ts';
import { authority, ingress, issue, start } from '../routing/tls-site.ts';
import { curl, testssl } from './clients.ts';
import { ocspAuthority } from './ocsp.ts';
import { sharedSecret } from './secure-up.ts';

const HOST = 'shop.localhost';
const shop = ingress('shop', [HOST], [{ secretName: 'shop' }]);

interface Finding {
  readonly id: string;
  readonly severity: string;
  readonly finding: string;
}

forEachVersion((haproxy) => {
  test('testssl.sh finds nothing above "low" with the settings of the chart', async () => {
    const [issuer, server] = [await ocspAuthority(), await freePort()];
    const { site, port } = await start(
      haproxy,
      [shop],
      { shop: await issuer.issue(HOST, HOST) },
      {
        ssl: { sharedSecret: 'default/https' },
        servers: { web: server },
        secrets: [sharedSecret(await httpsChanges({}, Date.now()))],
      },
    );
    await site.stop();
    const report = join(site.dir, 'report.json');
    const output = await testssl(
      { haproxy: haproxy.binary, cwd: site.dir, server },
      `--add-ca=${issuer.file}`,
      `--jsonfile=${report}`,
      `${HOST}:${port}`,
    );
    expect(output).toMatch(/Overall Grade +A/);
    const findings = (JSON.parse(await readFile(report, 'utf8')) as readonly Finding[])
      .filter(({ id, severity }) => id === 'overall_grade' || !['OK', 'INFO'].includes(severity))
      .map(({ id, severity, finding }) => `${severity} ${id}: ${finding}`);
    console.log(findings.join('\n'));
    expect(findings.filter((line) => /^(?:MEDIUM|HIGH|CRITICAL|FATAL)/.test(line))).toEqual([]);
  });

  test('HTTP/3 is announced and served, and checks client certificates, too', async () => {
    const pay = ingress('pay', ['pay.localhost'], []);
    const clientCertificates = { ca: authority.pair.cert, verify: 'required' } as const;
    const { site, port } = await start(
      haproxy,
      [shop, pay],
      { shop: await issue('shop', [HOST]) },
      {
        ssl: { http3: { enabled: true } },
        settings: { proxyProtocol: ['127.0.0.2'] },
        hostTls: [{ object: objectRef(pay), hosts: ['pay.localhost'], clientCertificates }],
      },
    );
    expect((await secureGet(port, HOST)).headers['alt-svc']).toBe('h3=":443"; ma=3600');
    const ask = (host: string, ...flags: readonly string[]): Promise<string> =>
      curl(
        '-4k',
        '--http3-only',
        '-o/dev/null',
        '-w%{http_version} %{http_code}',
        ...flags,
        `https://${host}:${port}/`,
      );
    expect(await ask(HOST)).toBe('3 200');
    expect(await ask(HOST, '--interface', '127.0.0.2')).toBe('3 200');
    expect(await ask(HOST, '-HHost: pay.localhost')).toBe('3 421');
    expect(await ask('pay.localhost')).toBe('3 400');
    const file = join(site.dir, 'client.pem');
    for (const [days, wanted] of [
      [1, '3 200'],
      [-1, '3 400'],
    ] as const) {
      const { cert, key } = await issue('alice', ['alice.test'], new Date(Date.now() + days * 86_400_000));
      await writeFile(file, `${cert}\n${key}\n`);
      expect(await ask('pay.localhost', '--cert', file)).toBe(wanted);
    }
  });
});
