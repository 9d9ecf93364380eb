import { execFile } from 'node:child_process';
import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { readYaml, Refused, type KubeObject } from '@haptic/core/contract';
import { shippedChart } from '@haptic/presets/shipped-chart';
import type { Capabilities } from './capabilities.ts';
import { objectsIn } from './objects-in.ts';

export interface ChartInput {
  /** The Helm program. */
  readonly helm: string;
  readonly release: string;
  readonly namespace: string;
  /** Files of values; later ones win. */
  readonly values: readonly string[];
  /** Ignores the chart's defaults, because the files have all values. Defaults would restore values that a `null` has removed. */
  readonly completeValues?: boolean;
}

const LARGEST_OUTPUT = 64 * 1024 * 1024;

/** The objects that Helm makes of the shipped chart, hooks included. @throws Refused with Helm's message */
export async function renderChart(
  { helm, release, namespace, values, completeValues = false }: ChartInput,
  { kubeVersion, resources }: Pick<Capabilities, 'kubeVersion' | 'resources'>,
  signal: AbortSignal,
): Promise<readonly KubeObject[]> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'haptic-chart-'));
  const chart = join(folder.path, 'chart');
  const filter = (path: string): boolean => !completeValues || path !== join(shippedChart, 'values.yaml');
  await cp(shippedChart, chart, { recursive: true, dereference: true, filter });
  const served = new Set(resources.flatMap(({ apiVersion, kind }) => [apiVersion, `${apiVersion}/${kind}`]));
  const flags = [
    '--skip-tests',
    `--namespace=${namespace}`,
    `--kube-version=${kubeVersion}`,
    ...Array.from(served, (name) => `--api-versions=${name}`),
    // Helm reads this flag as a line of CSV.
    ...values.map((file) => `--values="${resolve(file).replaceAll('"', '""')}"`),
  ];
  const options = { signal, maxBuffer: LARGEST_OUTPUT };
  const { stdout } = await promisify(execFile)(
    helm,
    ['template', ...flags, '--', release, chart],
    options,
  ).catch((error: HelmFailure) => Promise.reject(helmError(helm, error)));
  return readYaml('the rendered chart', stdout).flatMap(({ value }) => objectsIn(value));
}

interface HelmFailure {
  readonly code?: number | string | null;
  readonly signal?: string;
  readonly stderr?: string;
}

function helmError(helm: string, { code, signal, stderr = '' }: HelmFailure): Error {
  if (typeof code === 'number') return new Refused(stderr.trim().replace(/^Error: /, 'Helm: '));
  if (code === 'ENOENT')
    return new Error(`no Helm at "${helm}": install Helm 3 or 4, or name it with --helm`);
  return new Error(`${helm} did not finish (${code ?? signal})`);
}
