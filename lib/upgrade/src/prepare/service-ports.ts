import { z } from '@haptic/core/contract';
import { getObject, mergeObject, serviceResource, type KubeApi, type Manifest } from '@haptic/kube';
import { fieldManager, ownersOf, releaseFields } from './field-owner.ts';

const Port = z.looseObject({
  name: z.string().optional(),
  port: z.int(),
  protocol: z.string().default('TCP'),
  targetPort: z.union([z.int(), z.string()]).optional(),
  nodePort: z.int().optional(),
});
type Port = z.output<typeof Port>;

export const Service = z.object({
  metadata: z.object({
    name: z.string(),
    namespace: z.string(),
    annotations: z.record(z.string(), z.string()).optional(),
  }),
  spec: z.looseObject({ type: z.string(), ports: z.array(Port) }),
});
export type Service = z.output<typeof Service>;

/** Time limit for the patch and for giving up its fields, which ignore cancellation. */
const WRITE_MS = 20_000;

/**
 * Gives a live Service the ports of the release. A client-side patch cannot, since it takes TCP and UDP with one number for one port. The
 * type and the annotations go with them: ports of the nodes depend on the type, and the type must not make a public load balancer of one that
 * an annotation keeps private.
 */
export async function mendPorts(
  api: KubeApi,
  { metadata: { name, namespace, annotations }, spec }: Service,
  stop: AbortSignal,
): Promise<'absent' | 'unchanged' | 'mended'> {
  const key = { resource: serviceResource, namespace, name };
  const live = await getObject(api, key, { signal: stop });
  if (live === undefined) return 'absent';
  // An earlier run may have been killed after its patch.
  await releaseFields(key, live, { api, signal: stop });
  const present = Service.parse(live).spec.ports;
  if (present.length === spec.ports.length && spec.ports.every((port, at) => fits(present[at]!, port)))
    return 'unchanged';

  const ports = spec.type === 'ClusterIP' ? spec.ports : withNodePorts(spec.ports, present);
  // A tool that patches on the client keeps its fields, so that it can remove them after a change to server-side apply.
  const owner = ownersOf(live).find(({ fieldsV1 }) => fieldsV1?.['f:spec']?.['f:ports'] !== undefined);
  // The API server drops the other fields of a load balancer by itself, but refuses this one.
  const dropped = spec.type === 'LoadBalancer' ? {} : { loadBalancerSourceRanges: null };
  const signal = AbortSignal.timeout(WRITE_MS);
  const patched = await mergeObject(
    api,
    key,
    { metadata: { annotations }, spec: { ...dropped, ...spec, ports } } satisfies Manifest['Service'],
    { fieldManager: owner?.operation === 'Update' ? owner.manager : fieldManager, signal },
  );
  await releaseFields(key, patched, { api, signal });
  return 'mended';
}

function fits(live: Port, wanted: Port): boolean {
  return Object.entries(wanted).every(([field, value]) => live[field] === value);
}

/** Keeps the ports of the nodes. TCP and UDP share one, as in a new Service: some load balancers demand it. */
function withNodePorts(wanted: readonly Port[], present: readonly Port[]): readonly Port[] {
  return wanted.map((port) => {
    const same = present.filter((other) => other.port === port.port);
    const kept = same.find(({ protocol }) => protocol === 'TCP') ?? same[0];
    return { nodePort: kept?.nodePort, ...port };
  });
}
