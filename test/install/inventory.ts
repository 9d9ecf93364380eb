import type { NodeCluster } from './node-cluster.ts';

/** What Kubernetes writes by itself, at any time. */
const PASSING =
  /^(?:events|endpoints|endpointslices|pods|componentstatuses|ipaddresses|controllerrevisions)(?:\.|$)/;

/** The nodes and the control plane create their Leases when they get to it. */
const OF_KUBERNETES = /^kube-(?:node-lease|system)\/Lease\//;

/** The rights of users that tests create. */
const OF_TESTS = /Role(?:Binding)?\/user-[0-9a-f]+$/;

/** All objects of the cluster, as `namespace/kind/name`. */
export async function inventory(cluster: NodeCluster): Promise<ReadonlySet<string>> {
  const kinds = (await cluster.kubectl(['api-resources', '--verbs=list', '--output=name'])).split('\n');
  const lasting = kinds.filter((kind) => kind !== '' && !PASSING.test(kind)).join(',');
  const columns = 'custom-columns=A:.metadata.namespace,B:.kind,C:.metadata.name';
  const list = await cluster.kubectl([
    'get',
    lasting,
    '--all-namespaces',
    '--no-headers',
    `--output=${columns}`,
  ]);
  const objects = list.split('\n').map((line) => line.trim().replaceAll(/\s+/g, '/'));
  return new Set(objects.filter((object) => !OF_KUBERNETES.test(object) && !OF_TESTS.test(object)));
}
