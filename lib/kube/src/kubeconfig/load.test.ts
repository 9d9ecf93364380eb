import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { CredentialSource } from './credentials.ts';
import { loadKubeConfig } from './load.ts';

// That kubectl finds the same server and credentials is tested in test/kube/connection.

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'haptic-'));
  onTestFinished(() => rm(folder, { recursive: true }));
});

const server = 'https://127.0.0.1:1';

function kubeconfig(user: object, cluster: object = {}): string {
  return JSON.stringify({
    'current-context': 'one',
    clusters: [{ name: 'c', cluster: { server, ...cluster } }],
    contexts: [{ name: 'one', context: { cluster: 'c', user: 'u' } }],
    users: [{ name: 'u', user }],
  });
}

async function write(name: string, text: string): Promise<string> {
  const file = join(folder, name);
  await writeFile(file, text, { mode: 0o755 });
  return file;
}

describe("a pod's service account", () => {
  const pod = { KUBERNETES_SERVICE_HOST: '2001:db8::1', KUBERNETES_SERVICE_PORT: '443' };
  beforeEach(async () => {
    await mkdir(join(folder, 'account'));
    await write('account/token', 'of-the-pod\n');
    await write('account/namespace', 'home\n');
  });

  test('serves where no kubeconfig has a current context', async () => {
    const config = loadKubeConfig({
      environment: { ...pod, HOME: folder },
      serviceAccount: join(folder, 'account'),
    });
    expect(config).toMatchObject({ server: 'https://[2001:db8::1]', namespace: 'home' });
    const { headers } = await new CredentialSource(config).current();
    expect(headers).toEqual({ Authorization: 'Bearer of-the-pod' });
  });

  test('serves where the home folder cannot be entered', () => {
    const options = { serviceAccount: join(folder, 'account') };
    const HOME = join(folder, 'account/token');
    expect(loadKubeConfig({ ...options, environment: { ...pod, HOME } }).namespace).toBe('home');
    const environment = { ...pod, KUBECONFIG: join(HOME, 'config') };
    expect(() => loadKubeConfig({ ...options, environment })).toThrow('ENOTDIR');
  });

  test('comes after KUBECONFIG', async () => {
    const environment = { ...pod, HOME: folder, KUBECONFIG: await write('config', kubeconfig({})) };
    expect(loadKubeConfig({ environment, serviceAccount: join(folder, 'account') }).server).toBe(server);
  });
});

test('a server may be behind a path, and a user without credentials is anonymous', async () => {
  const config = loadKubeConfig({ text: kubeconfig({}, { server: 'https://127.0.0.1:1/clusters/x/' }) });
  expect(config.server).toBe('https://127.0.0.1:1/clusters/x');
  expect((await new CredentialSource(config).current()).headers).toEqual({});
});

describe('a configuration that cannot be used', () => {
  test('says where it is from and what it has', () => {
    const file = '/nonexistent/config';
    expect(() => loadKubeConfig({ file })).toThrow(`kubeconfig from ${file}`);
    expect(() => loadKubeConfig({ environment: { KUBECONFIG: file } })).toThrow(
      `${file}: there is no such file`,
    );
    expect(() => loadKubeConfig({ text: kubeconfig({}), context: 'two' })).toThrow(
      'no context "two", only one',
    );
  });

  test.each([
    ['broken YAML', 'users:\n- user: {token: "secret\n  : '],
    ['a field of another type', kubeconfig({ token: { secret: 'secret' } })],
    ['data that is not base64', kubeconfig({ 'client-key-data': 'secret!' })],
    ['a password in a proxy', kubeconfig({}, { 'proxy-url': 'ftp://name:secret@proxy' })],
  ])('does not show its secrets: %s', (_, text) => {
    const load = (): unknown => loadKubeConfig({ text });
    expect(load).toThrow('kubeconfig from the given text');
    expect(load).not.toThrow('secret');
  });
});

test('connections are kept until a certificate changes', async () => {
  const authority = await write('ca.crt', 'one');
  const source = new CredentialSource(
    loadKubeConfig({ text: kubeconfig({}, { 'certificate-authority': authority }) }),
  );
  onTestFinished(() => source.close());
  const { dispatcher } = await source.current();
  expect((await source.current()).dispatcher).toBe(dispatcher);
  await write('ca.crt', 'two');
  expect((await source.current()).dispatcher).not.toBe(dispatcher);
});

describe('a credential plugin', () => {
  /** Prints a number that rises with each run. */
  const source = (status: string): Promise<CredentialSource> =>
    sourceOf(`echo >> ${folder}/runs
printf '{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{"token":"%s"${status}}}' $(wc -l < ${folder}/runs)`);
  async function sourceOf(script: string): Promise<CredentialSource> {
    const command = await write('plugin', `#!/bin/sh\n${script}`);
    const exec = { apiVersion: 'client.authentication.k8s.io/v1', interactiveMode: 'Never', command };
    return new CredentialSource(loadKubeConfig({ text: kubeconfig({ exec }) }));
  }
  const token = async (credentials: CredentialSource): Promise<unknown> =>
    (await credentials.current()).headers['Authorization'];

  test('without an expiry runs once, and again after the server refused the credential', async () => {
    const credentials = await source('');
    expect(await Promise.all([token(credentials), token(credentials)])).toEqual(['Bearer 1', 'Bearer 1']);
    expect(await token(credentials)).toBe('Bearer 1');
    credentials.rejected();
    expect(await token(credentials)).toBe('Bearer 2');
  });

  test('runs again when the credential has expired', async () => {
    const credentials = await source(',"expirationTimestamp":"2020-01-01T00:00:00Z"');
    expect([await token(credentials), await token(credentials)]).toEqual(['Bearer 1', 'Bearer 2']);
  });

  test('that was ended fails at once, though a program that it started lives on', async () => {
    const credentials = await sourceOf(`sleep 60 & echo $! > ${folder}/sleeper; kill -KILL $$`);
    await expect(credentials.current()).rejects.toThrow('plugin ended with SIGKILL');
    process.kill(Number(await readFile(join(folder, 'sleeper'), 'utf8')));
  });

  test('ends with the connection', async () => {
    const credentials = await sourceOf('exec sleep 60');
    const running = expect(credentials.current()).rejects.toThrow('aborted');
    await credentials.close();
    await running;
  });
});
