import { execa } from 'execa';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, inject } from 'vitest';
import { ClusterAccess } from '../cluster/index.ts';
import { ContainerRuntime } from '../cluster/nodes/container-runtime.ts';
import type { NodeClusterOffer } from '../cluster/nodes/global-setup.ts';
import { tempDir } from '../haproxy/temp-dir.ts';

/** The shared cluster that runs pods. */
export interface NodeCluster {
  readonly access: ClusterAccess;
  /** Path of the administrator's kubeconfig. */
  readonly kubeconfig: string;
  readonly runtimes: readonly ContainerRuntime[];
  /** Runs kubectl and returns what it prints. @throws Error with the output if it fails */
  readonly kubectl: (args: readonly string[], input?: string) => Promise<string>;
}

/** Declares tests on the cluster that runs pods. Without one they are skipped, with the reason in the title. */
export function onNodes(title: string, declare: (cluster: () => NodeCluster) => void): void {
  const offer = inject('nodeCluster');
  if ('missing' in offer) {
    describe.skip(`${title} (${offer.missing.replaceAll(/\s+/g, ' ')})`, () => declare(noCluster));
    return;
  }
  describe(title, () => {
    let cluster: NodeCluster | undefined;
    beforeAll(async () => {
      cluster = await openNodeCluster(offer);
    });
    afterAll(() => cluster?.access.close());
    declare(() => cluster ?? noCluster());
  });
}

export async function openNodeCluster(
  offer: Exclude<NodeClusterOffer, { readonly missing: string }>,
): Promise<NodeCluster> {
  const access = await ClusterAccess.open(offer.address);
  const kubeconfig = join(await tempDir(), 'kubeconfig');
  await writeFile(kubeconfig, access.adminKubeconfig, { mode: 0o600 });
  const runtimes = offer.runtimes.map((address) => new ContainerRuntime(address));
  const kubectl = async (args: readonly string[], input = ''): Promise<string> => {
    const command = [`--kubeconfig=${kubeconfig}`, ...args];
    return (await execa(join(offer.bin, 'kubectl'), command, { input })).stdout;
  };
  return { access, kubeconfig, runtimes, kubectl };
}

function noCluster(): never {
  throw new Error('the cluster is there only while tests run');
}
