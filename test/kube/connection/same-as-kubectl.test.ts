import { KubeApi, loadKubeConfig } from '@haptic/kube';
import { execFile } from 'node:child_process';
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { currentMinor } from '../../cluster/index.ts';
import { kubeConfigCases, type KubeConfigCase } from './kubeconfig-cases.ts';
import { RecordingServers, type Seen } from './recording-servers.ts';

const LONG = 300_000;

describe('the API server and the credentials are those of kubectl', () => {
  let servers: RecordingServers;
  let kubectl: string;
  beforeAll(async () => {
    servers = await RecordingServers.start();
    ({ kubectl } = await kubePrograms(currentMinor));
  }, LONG);
  afterAll(() => servers[Symbol.asyncDispose]());

  test.each(kubeConfigCases)('$title', { timeout: LONG }, async (kase) => {
    const folder = await mkdtemp(join(tmpdir(), 'haptic-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const environment = await prepare(kase, servers, folder);
    const file = kase.file === undefined ? undefined : join(folder, kase.file);
    const observed = async (work: () => Promise<unknown>): Promise<unknown> => {
      servers.seen.length = 0;
      await work().catch(() => undefined);
      const plugin = await readFile(environment.INFO_FILE, 'utf8').catch(() => undefined);
      await rm(environment.INFO_FILE, { force: true });
      return {
        seen: withoutFallback(servers.seen),
        ...(plugin && { plugin: JSON.parse(plugin) as unknown }),
      };
    };

    const expected = await observed(() => runKubectl(kubectl, kase, environment, file));
    const { context } = kase;
    const config = {
      environment,
      ...(file !== undefined && { file }),
      ...(context !== undefined && { context }),
    };
    const answered = await observed(async () => {
      await using api = disposable(new KubeApi(loadKubeConfig(config)));
      await api.client.json({ path: '/version', timeout: 20_000 });
    });
    expect(answered).toEqual(expected);
    const ofLibrary = await observed(async () => {
      await using api = disposable(new KubeApi(loadKubeConfig(config)));
      const { kubeConfig, library } = await api.client.client();
      await kubeConfig.makeApiClient(library.VersionApi).getCode();
    });
    expect(JSON.parse(JSON.stringify(ofLibrary).replaceAll('/version/', '/version'))).toEqual(expected);
  });
});

/** Without a configuration kubectl asks http://localhost:8080, here a server of the test; the controller refuses to start. */
function withoutFallback(seen: readonly Seen[]): readonly Seen[] {
  return seen.filter(({ server }) => server !== 'fallback');
}

async function prepare(kase: KubeConfigCase, servers: RecordingServers, folder: string) {
  const scene = { servers, path: (name: string) => join(folder, name) };
  for (const [name, content] of Object.entries(kase.files(scene))) {
    await mkdir(dirname(scene.path(name)), { recursive: true });
    await writeFile(scene.path(name), typeof content === 'string' ? content : JSON.stringify(content));
    if (name.startsWith('bin/')) await chmod(scene.path(name), 0o755);
  }
  return {
    HOME: folder,
    PATH: `${join(folder, 'bin')}:/usr/bin:/bin`,
    INFO_FILE: join(folder, 'exec-info'),
    KUBERNETES_MASTER: servers.url('fallback'),
    ...(kase.environment?.(scene) ?? { KUBECONFIG: scene.path('config') }),
  };
}

function runKubectl(
  kubectl: string,
  kase: KubeConfigCase,
  env: NodeJS.ProcessEnv,
  file?: string,
): Promise<void> {
  const args = ['get', '--raw', '/version'];
  if (file !== undefined) args.push(`--kubeconfig=${file}`);
  if (kase.context !== undefined) args.push(`--context=${kase.context}`);
  return new Promise((resolve, reject) => {
    const child = execFile(kubectl, args, { env, timeout: 30_000 }, (error) =>
      error ? reject(error) : resolve(),
    );
    child.stdin?.end();
  });
}

function disposable(client: KubeApi) {
  return { client, [Symbol.asyncDispose]: () => client.close() };
}
