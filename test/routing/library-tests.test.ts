import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { DIALECTS } from '../../lib/presets/src/shipped-libraries.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { hapticCommand } from '../program/index.ts';

const root = join(import.meta.dirname, '../..');

async function validate(binary: string, ...flags: readonly string[]): Promise<unknown> {
  const [node, ...program] = hapticCommand;
  const args = [...program, 'validate', '--output', 'json', '--haproxy', binary, ...flags];
  const { stdout } = await execa(node, args, { cwd: root, reject: false });
  return JSON.parse(stdout) as unknown;
}

/** Other values for all settings. The tests of libraries also run in configurations of operators, who may set anything. */
const OPERATORS = `
apiVersion: haproxy-haptic.org/v1alpha1
kind: HAProxyTemplateConfig
metadata: { name: operator }
spec:
  tenancy: { hosts: strict }
  settings:
    listeners: { i80: { bind: '127.0.0.1:8080' }, i81: { bind: ':8081' } }
    readiness: { bind: ':8405' }
    timeouts: { connect: 1s, client: 2s, server: 3s, queue: 4s, tunnel: 5s, httpRequest: 6s, httpKeepAlive: 7s }
    hardStopAfter: 1m
    spareBackends: 0
    accessLog: true
    luaMemory: 512
    limits: { body: 1, connectionsPerClient: 50 }
    trustedProxies: [127.0.0.0/8]
    requestIdHeader: X-Id
    errorPages: { 403: Closed }
    features: { snippets: true, otherNamespaces: false, waf: { agent: '', application: own },
      enforced: { allow: [10.9.9.9] }, defaults: { deny: [127.0.0.1] } }
    annotations: { defaults: { haproxy-haptic.org/allow-list: 10.0.0.0/8 } }
    ingress: { listeners: [i81] }
    ssl: { listeners: { i81-tls: { bind: ':8443' } }, redirect: { code: 302, port: 8443 }, hsts: max-age=60,
      defaultCertificate: a/b, sharedSecret: a/c, http3: { enabled: true }, ocsp: none, passthrough: false, tickets: false }
`;

const allPassed = (passed: number) => ({ passed, failed: 0, skipped: 0, unjudged: 0 });

forEachVersion((haproxy) => {
  test('the shipped libraries pass their validation tests', async () => {
    expect(await validate(haproxy.binary)).toMatchObject(allPassed(12));
  });
});

forEachVersion((haproxy) => {
  test('they pass them with other settings', async () => {
    const folder = await tempDir();
    await writeFile(join(folder, 'config.yaml'), OPERATORS);
    const dialects = DIALECTS.flatMap((name) => ['--annotations', name]);
    expect(await validate(haproxy.binary, '--config', folder, ...dialects)).toMatchObject(allPassed(15));
  });
}, versionsOfOwnLogic);
