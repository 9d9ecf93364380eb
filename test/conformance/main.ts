import { execa } from 'execa';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { conformanceSuite } from '../../tools/conformance/index.ts';
import { testImage } from '../../tools/image/index.ts';
import { startNodeCluster } from '../cluster/nodes/start.ts';
import type { NodeCluster } from '../install/node-cluster.ts';
import { reportFile, updatePage } from './reports.ts';
import { install, runSuite } from './run.ts';

/** `main.ts [--haproxy 3.4] [--tests PATTERN]` runs the suite on a cluster of its own. A run of all tests writes the report. */
const { values } = parseArgs({
  options: { haproxy: { type: 'string', default: '3.4' }, tests: { type: 'string' } },
});
const { haproxy, tests } = values;

// The guard of the cluster removes everything, at whatever moment this process ends.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1));

const log = (line: string): void => console.error(line);
const suite = await conformanceSuite({ log });
await using started = await startNodeCluster({ log, images: [await testImage({ haproxy, log })] });
const { access, folder, nodes } = started;
const kubeconfig = join(folder, 'admin.kubeconfig');
await writeFile(kubeconfig, access.adminKubeconfig, { mode: 0o600 });
log(`export KUBECONFIG=${kubeconfig} PATH=${nodes!.bin}:$PATH`);
const cluster: NodeCluster = {
  access,
  kubeconfig,
  runtimes: nodes!.nodes.map(({ runtime }) => runtime),
  kubectl: async (args) =>
    (await execa(join(nodes!.bin, 'kubectl'), [`--kubeconfig=${kubeconfig}`, ...args])).stdout,
};
const release = await install(cluster, suite, haproxy);
const report = tests === undefined ? reportFile(haproxy) : undefined;
if (report) await mkdir(dirname(report), { recursive: true });
if (!(await runSuite(cluster, release, suite, { tests, report, print: console.log }))) {
  log(await release.kubectl('logs', 'deployment/haptic-controller'));
  process.exitCode = 1;
}
if (report) await updatePage();
