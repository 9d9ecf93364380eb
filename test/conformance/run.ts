import { execa } from 'execa';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ConformanceSuite } from '../../tools/conformance/index.ts';
import type { NodeCluster } from '../install/node-cluster.ts';
import { Release } from '../install/release.ts';

/** Seconds. The suite's own limits of up to five minutes only make a failing run long. */
const SHORTER_WAITS =
  'GatewayMustHaveAddress:45;GatewayMustHaveCondition:45;ListenerSetMustHaveCondition:45;NamespacesMustBeReady:120';

/** Installs the definitions of Gateway API and the chart. The nodes must have the image of HAPTIC. */
export async function install(
  cluster: NodeCluster,
  suite: ConformanceSuite,
  haproxyVersion = '3.4',
): Promise<Release> {
  for (const runtime of cluster.runtimes) for (const image of suite.images) await runtime.importImage(image);
  await cluster.kubectl(['apply', '--server-side', '--filename', suite.definitions]);
  await cluster.kubectl(['wait', '--for=condition=Established', 'crd', '--all']);
  const release = new Release(cluster, 'haptic-gateway');
  const values = {
    haproxyVersion,
    libraries: { gateway: true },
    controller: { replicas: 1 },
    haproxy: { replicas: 1, shutdownDelaySeconds: 1, drainSeconds: 1 },
  };
  await release.helm('install', values, ['--create-namespace', '--no-hooks']);
  await release.rolledOut('deployment/haptic-haproxy');
  return release;
}

export interface RunOptions {
  /** A pattern for the names of tests; all by default. */
  readonly tests?: string | undefined;
  /** The file for the report. */
  readonly report?: string | undefined;
  /** Removes the suite's namespaces, for a cluster that is used further. */
  readonly cleanUp?: boolean;
  readonly print: (line: string) => void;
}

/** Runs the suite with the features in the status of the GatewayClass. Returns whether it passed. */
export async function runSuite(
  cluster: NodeCluster,
  release: Release,
  suite: ConformanceSuite,
  { tests = '.', report, cleanUp = false, print }: RunOptions,
): Promise<boolean> {
  await cluster.kubectl(['wait', '--for=condition=Accepted', 'gatewayclass/haptic', '--timeout=120s']);
  const usable = (await release.address()).replace(/\d+$/, '250');
  // It is in the network of the cluster, but not one for load balancers.
  const unusable = await release.kubectl('get', 'service', 'haptic', '-o', 'jsonpath={.spec.clusterIP}');
  const args = [
    '-test.v',
    '-test.parallel=8',
    `-test.run=^TestConformance$/${tests}`,
    `-kubeconfig=${cluster.kubeconfig}`,
    '-gateway-class=haptic',
    `-cleanup-base-resources=${cleanUp}`,
    `-timeout-config-overrides=${SHORTER_WAITS}`,
    `-usable-address=${usable}`,
    `-unusable-address=${unusable}`,
    ...(report === undefined ? [] : await reportFlags(report)),
  ];
  // An empty environment names no proxy, so requests go to the cluster only.
  const child = execa(suite.program, args, {
    extendEnv: false,
    env: {},
    all: true,
    buffer: false,
    reject: false,
  });
  for await (const line of child.iterable({ from: 'all' })) print(line);
  return !(await child).failed;
}

async function reportFlags(file: string): Promise<readonly string[]> {
  const { version } = JSON.parse(await readFile(join(import.meta.dirname, '../../package.json'), 'utf8')) as {
    version: string;
  };
  const url = 'https://github.com/haproxy-haptic/haptic';
  return [
    '-conformance-profiles=GATEWAY-HTTP,GATEWAY-GRPC,GATEWAY-TLS,GATEWAY-TCP,GATEWAY-UDP',
    '-organization=haproxy-haptic',
    '-project=haptic',
    `-url=${url}`,
    `-contact=${url}`,
    `-version=v${version}`,
    `-report-output=${file}`,
  ];
}
