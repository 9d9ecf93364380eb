import { cp, glob, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { parse, stringify } from 'yaml';
import { hasHelm3, helm3Binary } from '../../../tools/kube/helm3.ts';
import { helmBinary } from '../../../tools/kube/index.ts';
import type { ClusterAccess } from '../../cluster/index.ts';
import { tempDir } from '../../haproxy/temp-dir.ts';
import { hapticCommand } from '../../program/index.ts';
import { chart, helm } from '../helm.ts';
import type { Manifest } from '../manifests.ts';

/** Helm 3 patches on the client, Helm 4 applies on the server. */
export const helms = [
  ...(hasHelm3 ? [{ version: 3, binary: helm3Binary }] : []),
  { version: 4, binary: helmBinary },
];

const KINDS = [
  ...['services', 'configmaps', 'secrets', 'serviceaccounts'].map((kind) => ['/api/v1', kind]),
  ...Object.entries({
    'apps/v1': ['deployments', 'daemonsets'],
    'autoscaling/v2': ['horizontalpodautoscalers'],
    'policy/v1': ['poddisruptionbudgets'],
    'networking.k8s.io/v1': ['networkpolicies', 'ingressclasses'],
    'rbac.authorization.k8s.io/v1': ['roles', 'rolebindings', 'clusterroles', 'clusterrolebindings'],
    'admissionregistration.k8s.io/v1': ['validatingwebhookconfigurations'],
    'haproxy-haptic.org/v1alpha1': ['haproxytemplateconfigs', 'haproxytemplatelibraries'],
  }).flatMap(([group, kinds]) => kinds.map((kind) => [`/apis/${group}`, kind])),
].map((parts) => parts.join('/'));

/** Fields that the cluster chooses or counts. */
const CHOSEN =
  /^(?:uid|resourceVersion|creationTimestamp|managedFields|status|clusterIPs?|healthCheckNodePort|(?:.*\.)?generation|.*\/revision)$/;
/** Kubernetes chooses ports of the nodes from here on, and leaves the lower ones to users. */
const FIRST_CHOSEN_PORT = 30_086;

/**
 * A copy of a chart whose libraries have only their watches, without the definitions and the schema of values. No value changes them, and they
 * take most of Helm's time.
 */
export async function slimChart(from = chart): Promise<string> {
  const copy = await tempDir();
  await cp(from, copy, { recursive: true });
  for (const name of ['crds', 'values.schema.json']) await rm(join(copy, name), { recursive: true });
  for await (const file of glob(join(copy, 'libraries/*.yaml'))) {
    const { watchedResources = {} } = parse(await readFile(file, 'utf8')) as { watchedResources?: object };
    await writeFile(file, stringify({ watchedResources }));
  }
  return copy;
}

export interface LiveReleaseOptions {
  /** Of the release and of its namespace. */
  readonly name: string;
  readonly binary: string;
  readonly chart: string;
  /** For each installation and upgrade. */
  readonly flags?: readonly string[];
}

/** A release in a cluster without nodes. Of its Jobs only that for ports runs: as a process, with the rights of its account. */
export class LiveRelease {
  readonly #access: ClusterAccess;
  readonly #options: LiveReleaseOptions;
  readonly name: string;

  constructor(access: ClusterAccess, options: LiveReleaseOptions) {
    this.#access = access;
    this.#options = options;
    this.name = options.name;
  }

  async apply(args: readonly string[], from = this.#options.chart): Promise<void> {
    const { flags = [] } = this.#options;
    const values = '--set=fullnameOverride=haptic,crds.apply=false,preRolloutValidation.enabled=false';
    const quick = ['--disable-openapi-validation', '--history-max=3'];
    await this.helm('upgrade', from, '--install', '--reset-values', ...quick, values, ...flags, ...args);
  }

  async helm(command: string, ...args: readonly string[]): Promise<void> {
    const kubeconfig = await kubeconfigFile(this.#access.adminKubeconfig);
    const flags = [`--namespace=${this.name}`, '--qps=1000', '--burst-limit=1000'];
    const ended = new AbortController();
    const run = helm([command, this.name, ...args, ...flags], { kubeconfig, binary: this.#options.binary });
    await Promise.all([run.finally(() => ended.abort()), this.#runJobs(ended.signal)]);
  }

  async service(name = 'haptic'): Promise<Manifest> {
    return (await this.#access.api.json({ path: this.servicePath(name) })) as Manifest;
  }

  servicePath(name = 'haptic'): string {
    return `/api/v1/namespaces/${this.name}/services/${name}`;
  }

  /** The live objects by kind and name, without what the cluster chooses. */
  async objects(moreKinds: readonly string[] = []): Promise<Readonly<Record<string, unknown>>> {
    const lists = [...KINDS, ...moreKinds].map(async (path) =>
      (await this.#list(path, `app.kubernetes.io/instance=${this.name}`)).map(
        (object) => [`${path}/${object.metadata.namespace}/${object.metadata.name}`, object] as const,
      ),
    );
    const found = (await Promise.all(lists))
      .flat()
      .filter(([, { metadata }]) => metadata.annotations?.['helm.sh/hook'] === undefined);
    return JSON.parse(JSON.stringify(Object.fromEntries(found)), (key, value: unknown) => {
      if (key === 'nodePort' && Number(value) >= FIRST_CHOSEN_PORT) return 'chosen';
      return CHOSEN.test(key) ? undefined : value;
    }) as Record<string, unknown>;
  }

  async #list(path: string, labelSelector: string): Promise<readonly Manifest[]> {
    return ((await this.#access.api.json({ path, query: { labelSelector } })) as { items: Manifest[] }).items;
  }

  async #runJobs(ended: AbortSignal): Promise<void> {
    const pods = `/api/v1/namespaces/${this.name}/pods`;
    const done = new Set<string>();
    while (!ended.aborted) {
      for (const pod of await this.#list(pods, 'app.kubernetes.io/component=ports')) {
        const { status } = pod as Manifest & { readonly status: { readonly phase: string } };
        if (status.phase !== 'Pending' || done.has(pod.metadata.name)) continue;
        done.add(pod.metadata.name);
        await this.#run(pod);
        await this.#access.api.json({
          method: 'PATCH',
          path: `${pods}/${pod.metadata.name}/status`,
          contentType: 'application/merge-patch+json',
          body: { status: { phase: 'Succeeded' } },
        });
      }
      await sleep(200);
    }
  }

  async #run({ spec }: Manifest): Promise<void> {
    const { status } = (await this.#access.api.json({
      method: 'POST',
      path: `/api/v1/namespaces/${this.name}/serviceaccounts/${spec.serviceAccountName}/token`,
      body: { spec: {} },
    })) as { readonly status: { readonly token: string } };
    const config = JSON.parse(this.#access.adminKubeconfig) as { readonly users: readonly object[] };
    const users = [{ ...config.users[0], user: { token: status.token } }];
    const file = await kubeconfigFile(JSON.stringify({ ...config, users }));
    const args = (spec.containers[0].args as readonly string[]).map((arg) => arg.replaceAll('$$', '$'));
    const [node, ...program] = hapticCommand;
    await execa(node, [...program, ...args, `--kubeconfig=${file}`]);
  }
}

async function kubeconfigFile(text: string): Promise<string> {
  const file = join(await tempDir(), 'kubeconfig');
  await writeFile(file, text, { mode: 0o600 });
  return file;
}
