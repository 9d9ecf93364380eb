import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { currentMinor, forEachCluster, withOwnClusters, type ClusterAccess } from '../../cluster/index.ts';
import { root, start, untilServing } from '../../e2e/haptic-process.ts';
import { until } from '../../haproxy/until.ts';
import { sharedDefinitions } from '../../kube/definitions.ts';
import { Installation } from '../../support/installation.ts';
import { chart, helm } from '../helm.ts';
import { podSpec, type Manifest } from '../manifests.ts';
import { hapticCommand } from '../../program/index.ts';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { isSoak } from '../../support/soak.ts';

const WAIT = { deadlineMs: 120_000 };

interface Config {
  readonly status?: { readonly conditions: readonly { readonly reason: string; readonly message: string }[] };
}

interface Webhooks {
  readonly webhooks?: readonly { readonly clientConfig: object }[];
}

/** The kubeconfig with a token instead of the administrator's certificate. */
function asAccount(kubeconfig: string, token: string): string {
  const users = [{ name: 'test', user: { token } }];
  return JSON.stringify({ ...(JSON.parse(kubeconfig) as object), users });
}

/** Writes the files of a ConfigMap as kubelet does: links to a folder that a change would replace. */
async function mountConfigMap(
  data: Readonly<Record<string, string>>,
  dir: string,
  change: (text: string) => string,
): Promise<void> {
  await mkdir(join(dir, '..1'));
  await symlink('..1', join(dir, '..data'));
  for (const [file, text] of Object.entries(data)) {
    await writeFile(join(dir, '..1', file), change(text));
    await symlink(join('..data', file), join(dir, file));
  }
}

/** Installs the chart, runs its controller until it is set up, and removes the release. */
async function expectWorkingRelease(
  cluster: ClusterAccess,
  scope: (namespace: string) => object,
): Promise<void> {
  await using namespace = await cluster.namespace();
  const installation = await Installation.open(
    cluster,
    (await kubePrograms(currentMinor)).kubectl,
    namespace.name,
  );
  const name = `haptic-${namespace.name}`;
  const address = { host: '127.0.0.1', port: 0 };
  // There are no pods, so the controller runs on this machine.
  const plugins = ['health', 'metrics', 'admission'].map((use) => ({
    use: `@haptic/${use}`,
    options: address,
  }));
  const own = await readFile(join(root, 'examples/plugins/no-wildcard-hosts.mjs'), 'utf8');
  const values = {
    ...scope(namespace.name),
    ingressClass: { name },
    controller: {
      plugins: [...plugins, { use: './no-wildcard-hosts.mjs' }],
      pluginFiles: { 'no-wildcard-hosts.mjs': own },
    },
  };
  await helm(['install', name, chart, '--no-hooks', `--namespace=${namespace.name}`], {
    values,
    kubeconfig: installation.kubeconfig,
  });
  const get = async (what: string): Promise<Manifest> =>
    JSON.parse(await installation.kubectlRun(['get', what, '--output=json'])) as Manifest;

  // The files of the container are below a folder of this test.
  const local = (text: string): string => text.replaceAll(/\/(?:etc|run)\/haptic/g, installation.at.dir);
  const maps = await installation.kubectlRun(['get', 'configmaps', '--output=name']);
  const { data } = await get(/.*-host-.*/.exec(maps)![0]);
  await mountConfigMap(data, installation.at.dir, local);
  const [container] = podSpec(await get(`deployment/${name}-controller`))!.containers;
  const token = await installation.kubectlRun(['create', 'token', `${name}-controller`]);
  const kubeconfig = join(installation.at.dir, 'account');
  await writeFile(kubeconfig, asAccount(cluster.adminKubeconfig, token.trim()));
  const [node, ...program] = hapticCommand;
  const flags = [`--kubeconfig=${kubeconfig}`, `--haproxy=${await haproxyBinary('3.4')}`];
  const args = [...container!.args.map(local), ...flags];
  const controller = start(node, [...program, ...args], installation.at);
  await untilServing(controller, () => controller.stdout().includes('answers probes'));
  const [, port] = /"port":(\d+)[^\n]*"msg":"answers probes"/.exec(controller.stdout()) ?? [];
  const build = await fetch(`http://127.0.0.1:${port}/build`);
  expect(await build.text()).toContain('no-wildcard-hosts');

  const accepted = async (): Promise<boolean> => {
    const { status } = (await get(`htplcfg/${name}`)) as Config;
    const [condition] = status?.conditions ?? [];
    if (condition !== undefined) expect(condition).toMatchObject({ reason: 'ValidationSucceeded' });
    return condition !== undefined;
  };
  await until(accepted, { ...WAIT, what: 'the config is accepted' });
  const registered = async (): Promise<boolean> => {
    const found = (await get(`validatingwebhookconfiguration/${name}-${namespace.name}`)) as Webhooks;
    return (found.webhooks ?? []).length > 0;
  };
  await until(registered, { ...WAIT, what: 'the webhooks are registered' });
  await installation.kubectlRun([
    'get',
    'secret',
    `${name}-agent-tls`,
    `${name}-controller-tls`,
    `${name}-https`,
  ]);
  expect(controller.stdout()).not.toMatch(/forbidden/);

  process.kill(controller.pid, 'SIGTERM');
  await controller.ended;
  await helm(['uninstall', name, `--namespace=${namespace.name}`], { kubeconfig: installation.kubeconfig });
  const left = (): Promise<string> =>
    installation.kubectlRun(['get', 'configmaps,secrets,leases,htplcfg,htpllib,hpcfg', '--output=name']);
  // Kubernetes itself makes this one in every namespace.
  const isEmpty = async (): Promise<boolean> => (await left()).trim() === 'configmap/kube-root-ca.crt';
  await until(isEmpty, { ...WAIT, what: 'nothing is left of the release' }).catch(async (error: Error) => {
    throw new Error(`${error.message}:\n${await left()}`, { cause: error });
  });
}

const TITLE = "the chart's arguments, host configuration and rights are enough";

// In the shared cluster, the webhook of this release would refuse the Ingresses of other tests.
withOwnClusters((startCluster) => {
  test(`${TITLE} in all namespaces`, async () => {
    const cluster = await startCluster();
    await sharedDefinitions(cluster.access.api);
    await cluster.restartControllerManager();
    await expectWorkingRelease(cluster.access, () => ({}));
    if (isSoak)
      await expectWorkingRelease(cluster.access, () => ({ watchNamespaceSelector: 'ingress=public' }));
  });
});

forEachCluster(
  (cluster) => {
    test(`${TITLE} in one namespace`, async () => {
      await expectWorkingRelease(cluster(), (namespace) => ({ watchNamespaces: [namespace] }));
    });
  },
  [currentMinor],
);
