import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { helm } from '../../chart/helm.ts';
import { Rendered, type Manifest } from '../../chart/manifests.ts';
import { tempDir } from '../../haproxy/temp-dir.ts';
import { until } from '../../haproxy/until.ts';
import type { NodeCluster } from '../node-cluster.ts';

/** How a tool brings a chart into a cluster, as the release `haptic`. */
export interface Delivery {
  /** Installs or upgrades. @throws Error if a hook fails */
  apply(chart: string, values: object): Promise<unknown>;
  /** Returns to the first release. */
  rollBack(): Promise<unknown>;
  remove(): Promise<unknown>;
}

export type Tool = (cluster: NodeCluster, namespace: string) => Delivery;

/** A copy of a chart with a change in one file. */
export async function editedChart(chart: string, file: string, from: RegExp, to: string): Promise<string> {
  const copy = await tempDir();
  await cp(chart, copy, { recursive: true });
  await writeFile(join(copy, file), (await readFile(join(copy, file), 'utf8')).replace(from, to));
  return copy;
}

export function byHelm(
  { kubeconfig }: NodeCluster,
  namespace: string,
  flags: readonly string[] = [],
): Delivery {
  const options = { kubeconfig, args: [`--namespace=${namespace}`] };
  return {
    apply: (chart, values) =>
      helm(['upgrade', '--install', 'haptic', chart, '--history-max=0', ...flags], { ...options, values }),
    rollBack: () => helm(['rollback', 'haptic', '1'], options),
    remove: () => helm(['uninstall', 'haptic', '--ignore-not-found'], options),
  };
}

/**
 * Flux uses Helm as a library. With the HelmRelease of docs/operate/install.md it replaces the definitions first, adds the commit to the version of the
 * chart, and waits for all objects. Its remediation rolls a failed release back.
 */
export const byFlux: Tool = (cluster, namespace) => {
  const delivery = byHelm(cluster, namespace, ['--skip-crds', '--wait', '--rollback-on-failure']);
  return {
    ...delivery,
    async apply(chart, values) {
      await applyDefinitions(cluster, chart, 'helm-controller');
      await delivery.apply(
        await editedChart(chart, 'Chart.yaml', /^version: .*/m, '$&+0123456789ab'),
        values,
      );
    },
  };
};

const applyAs = (manager: string): string[] => [
  'apply',
  '--server-side',
  '--force-conflicts',
  `--field-manager=${manager}`,
];

async function applyDefinitions({ kubectl }: NodeCluster, chart: string, manager: string): Promise<void> {
  const files = `--filename=${join(chart, 'crds')}`;
  await kubectl([...applyAs(manager), files]);
  await until(() => kubectl(['wait', '--for=condition=Established', files]), {
    what: 'the kinds are served',
  });
}

const weightOf = ({ metadata }: Manifest): number => Number(metadata.annotations!['helm.sh/hook-weight']);
const keyOf = ({ kind, metadata }: Manifest): string => `${kind}/${metadata.name}`;

/**
 * Argo CD has no release. It renders the chart, runs the hooks as the phase PreSync in waves by their weights, applies all other objects but
 * Leases, and prunes. A rollback is a sync of the former sources.
 */
export const byArgoCd: Tool = (cluster, namespace) => {
  const manager = 'argocd-controller';
  const send = async (command: readonly string[], items: readonly Manifest[]): Promise<void> => {
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    if (items.length > 0)
      await cluster.kubectl([...command, `--namespace=${namespace}`, '--filename=-'], list);
  };
  const remove = (items: readonly Manifest[]): Promise<void> => send(['delete', '--ignore-not-found'], items);
  let synced: readonly Manifest[] = [];
  let first: readonly [string, object] | undefined;

  async function apply(chart: string, values: object): Promise<void> {
    first ??= [chart, values];
    const command = ['template', 'haptic', chart, `--namespace=${namespace}`, '--skip-tests'];
    const { all, hooks } = new Rendered(await helm(command, { values }));
    const waves = Map.groupBy(
      hooks.toSorted((a, b) => weightOf(a) - weightOf(b)),
      weightOf,
    );
    for (const wave of waves.values()) {
      await remove(wave);
      await send(applyAs(manager), wave);
      for (const job of wave.filter(({ kind }) => kind === 'Job')) await succeeded(cluster, job);
    }
    await applyDefinitions(cluster, chart, manager);
    const objects = all.filter(({ kind }) => kind !== 'Lease');
    await send(applyAs(manager), objects);
    await remove([...synced.filter((old) => !objects.map(keyOf).includes(keyOf(old))), ...hooks]);
    synced = objects;
  }
  return { apply, rollBack: () => apply(...first!), remove: () => remove(synced) };
};

async function succeeded(
  { access }: NodeCluster,
  { metadata: { namespace, name } }: Manifest,
): Promise<void> {
  const path = `/apis/batch/v1/namespaces/${namespace}/jobs/${name}`;
  const ended = async (): Promise<string | undefined> => {
    const { status } = (await access.api.json({ path })) as { status: { conditions?: { type: string }[] } };
    return status.conditions?.find(({ type }) => type === 'Complete' || type === 'Failed')?.type;
  };
  const end = await until(ended, { deadlineMs: 120_000, what: `the Job ${name} ends` });
  if (end === 'Failed') throw new Error(`the Job ${name} failed`);
}
