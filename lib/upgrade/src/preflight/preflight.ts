import type { KubeObject, Log } from '@haptic/core/contract';
import { configResource, type KubeApi } from '@haptic/kube';
import { buildFacts } from '@haptic/presets/build-facts';
import { connect, type KubeconfigChoice } from '../connect.ts';
import { shippedDefinitions } from '../crds/apply.ts';
import { checkAddressFamily } from '../prepare/address-family.ts';
import { imageOf } from '../prepare/controller-pods.ts';
import { prepare } from '../prepare/prepare.ts';
import {
  clusterCapabilities,
  folderCapabilities,
  isDefinition,
  withDefinitions,
  type Capabilities,
} from './capabilities.ts';
import { checkObjects } from './check-objects.ts';
import { libraryRefs, readInstallation, type Installation, type Workload } from './installation.ts';
import { reviewLiveChange, type LiveChangeOptions, type TrafficWarnings } from './live-change.ts';
import { passLoadGate, type GateOptions } from './load-gate.ts';
import { renderChart, type ChartInput } from './render-chart.ts';
import { checkChartVersion, checkRevisions } from './version-guard.ts';

export interface PreflightFlags extends KubeconfigChoice, Omit<ChartInput, 'namespace'> {
  readonly namespace?: string;
  readonly schemaDir?: string;
  readonly kubeVersion: string;
  readonly expectChartVersion?: string;
  readonly expectLibraries?: string;
  readonly skipValidator?: readonly string[];
  readonly haproxy?: string;
  readonly prepare?: true;
  /** Of the whole command, in milliseconds. */
  readonly timeout: number;
}

export type StepName = 'version' | 'cluster' | 'chart' | 'schemas' | 'configuration' | 'live' | 'prepare';

export interface StepReport {
  begin(name: StepName): void;
  /** @param details More fields of the step in JSON. */
  passed(summary: string, details?: object): void;
  progress(text: string): void;
}

interface Run {
  readonly flags: PreflightFlags;
  readonly report: StepReport;
  readonly traffic?: TrafficWarnings;
  readonly log: Log;
  readonly signal: AbortSignal;
}

interface Incoming {
  readonly objects: readonly KubeObject[];
  /** The Deployment of the controllers. */
  readonly deployment: Workload;
  readonly installation: Installation;
}

/** Runs the preflight steps until one throws. Only the last two read the live installation, and only the last changes it. */
export async function preflight(run: Run): Promise<void> {
  const { flags, report, log, signal } = run;
  const deadline = performance.now() + flags.timeout;
  report.begin('version');
  report.passed(`chart ${await checkChartVersion(flags.expectChartVersion)}`);

  report.begin('cluster');
  await using api = flags.schemaDir === undefined ? connect(flags) : undefined;
  const namespace = flags.namespace ?? api?.namespace ?? 'default';
  const present = await (api
    ? clusterCapabilities(api, log, signal)
    : folderCapabilities(flags.schemaDir!, flags.kubeVersion));
  report.passed(`Kubernetes ${present.kubeVersion}, kinds of ${present.origin}`);

  const incoming = await chartStep(run, namespace, present);
  const cluster = await schemasStep(run, incoming, present);
  const { haproxy, kubeconfig, context, skipValidator: skipValidators = [] } = flags;
  const connection = api && { kubeconfig, context, namespace };
  const gate = { haproxy, connection, cluster, skipValidators, log, signal };
  const haproxyVersion = await configurationStep(run, incoming, gate);
  const live = { traffic: run.traffic, remainingMs: deadline - performance.now() };
  if (api && connection) await liveStep(run, incoming, { ...gate, ...live, connection, api });
  if (flags.prepare && api) await prepareStep(run, incoming, { ...gate, api, haproxyVersion });
}

function ofComponent(
  objects: readonly KubeObject[],
  kind: string,
  component: string,
): KubeObject | undefined {
  return objects.find(
    ({ kind: own, metadata: { name, labels } }) =>
      own === kind && labels?.['app.kubernetes.io/name'] === 'haptic' && name.endsWith(`-${component}`),
  );
}

async function chartStep(
  { flags, report, signal }: Run,
  namespace: string,
  cluster: Capabilities,
): Promise<Incoming> {
  report.begin('chart');
  const objects = await renderChart({ ...flags, namespace }, cluster, signal);
  const deployment = ofComponent(objects, 'Deployment', 'controller') as Workload;
  const installation = await readInstallation(deployment, ({ kind }, name) =>
    Promise.resolve(objects.find((object) => object.kind === kind && object.metadata.name === name)),
  );
  const refs = libraryRefs(installation.config);
  checkRevisions(
    refs.map(({ revision }) => revision),
    flags.expectLibraries,
  );
  const libraries = refs.map(({ name }) => name);
  report.passed(
    `${objects.length} objects in the namespace ${namespace}; libraries ${libraries.join(', ')}`,
    {
      objects: objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`),
      libraries,
    },
  );
  return { objects, deployment, installation };
}

/** Checks the release's objects against their schemas. Returns the cluster's capabilities including the release's CRDs. */
async function schemasStep(
  { report }: Run,
  { objects }: Incoming,
  present: Capabilities,
): Promise<Capabilities> {
  report.begin('schemas');
  const isFirst = !present.resources.some(({ kind }) => kind === configResource.kind);
  const own = isFirst || ofComponent(objects, 'Job', 'crds') ? await shippedDefinitions() : [];
  const cluster = withDefinitions(present, [...own, ...objects.filter(isDefinition)]);
  const { length: skipped } = await checkObjects(objects, cluster);
  const rest = skipped === 0 ? '' : `, ${skipped} skipped: ${present.origin} has no schemas of their kinds`;
  report.passed(`${objects.length - skipped} objects fit${rest}`, { skipped });
  return cluster;
}

/** Validates the release's configuration. Returns the version of the HAProxy that checked it. */
async function configurationStep(
  { report }: Run,
  { installation, deployment }: Incoming,
  gate: GateOptions,
): Promise<string> {
  report.begin('configuration');
  const { report: result, haproxyVersion, skippedValidators } = await passLoadGate(installation, gate);
  const summary = [
    `${result.passed} tests passed on HAProxy ${haproxyVersion}, ${result.skipped} skipped`,
    ...skippedValidators.map((name) => `validator ${name} skipped`),
  ];
  const series = /-haproxy(\d+\.\d+)(?:@|$)/.exec(imageOf(deployment))?.[1];
  if (series !== undefined && !haproxyVersion.startsWith(`${series}.`))
    summary.push(`not checked on HAProxy ${series}, which the release runs: name it with --haproxy`);
  const tests = result.tests.map(({ name, source, status }) => ({ name, source, status }));
  report.passed(summary.join('; '), { haproxyVersion, tests, skippedValidators });
  return haproxyVersion;
}

async function liveStep(
  { report }: Run,
  { installation }: Incoming,
  options: LiveChangeOptions,
): Promise<void> {
  report.begin('live');
  const { summary, warnings } = await reviewLiveChange(installation, options);
  report.passed([summary, ...warnings.map((text) => `  warning: ${text}`)].join('\n'), { summary, warnings });
}

async function prepareStep(
  { report, signal }: Run,
  { deployment, installation }: Incoming,
  { api, haproxyVersion, ...gate }: GateOptions & { readonly api: KubeApi; readonly haproxyVersion: string },
): Promise<void> {
  report.begin('prepare');
  checkAddressFamily(installation, process.env['KUBERNETES_SERVICE_HOST']);
  const build = { ...(await buildFacts()), haproxyVersion };
  const progress = (text: string): void => report.progress(text);
  const { outcome, summary } = await prepare(deployment, { api, build, gate, progress, signal });
  report.passed(summary, { outcome });
}
