import { z } from '@haptic/core/contract';
import { inSlices } from '@haptic/core/tools';

/** An entry of `status.loadBalancer.ingress`. */
export type Address = { readonly ip: string } | { readonly hostname: string };

const Ingress = z.looseObject({ ip: z.string().optional(), hostname: z.string().optional() });

const Service = z.looseObject({
  spec: z
    .looseObject({
      type: z.string().optional(),
      clusterIP: z.string().optional(),
      externalName: z.string().optional(),
      externalIPs: z.array(z.string()).nullish(),
    })
    .optional(),
  status: z
    .looseObject({ loadBalancer: z.looseObject({ ingress: z.array(Ingress).nullish() }).nullish() })
    .nullish(),
});

/**
 * Addresses of a Service. LoadBalancer: those of its provider and the external IPs. NodePort: the external IPs, else the cluster IP, since
 * nodes come and go. Empty if there is none.
 */
export function addressesOf(service: unknown): readonly Address[] {
  const parsed = Service.safeParse(service);
  if (!parsed.success) return [];
  const { type = 'ClusterIP', clusterIP, externalName = '', externalIPs } = parsed.data.spec ?? {};
  const external = (externalIPs ?? []).map((ip) => ({ ip }));
  switch (type) {
    case 'ExternalName':
      return externalName === '' ? [] : [{ hostname: externalName }];
    case 'LoadBalancer':
      return distinct([...reported(parsed.data.status?.loadBalancer?.ingress ?? []), ...external]);
    default:
      if (external.length > 0) return distinct(external);
      return clusterIP === undefined || clusterIP === '' || clusterIP === 'None' ? [] : [{ ip: clusterIP }];
  }
}

function reported(entries: readonly z.output<typeof Ingress>[]): readonly Address[] {
  return entries.flatMap(({ ip = '', hostname = '' }): readonly Address[] => {
    if (ip !== '') return [{ ip }];
    return hostname === '' ? [] : [{ hostname }];
  });
}

function distinct(addresses: readonly Address[]): readonly Address[] {
  return [...new Map(addresses.map((address) => [addressText(address), address])).values()];
}

export function addressText(address: Address): string {
  return 'ip' in address ? address.ip : address.hostname;
}

/** The persisted record of the addresses that this controller may have written, and of the objects that may have them. */
export const publishedAddresses = z.strictObject({
  version: z.literal(1),
  /** The addresses, ordered by their last use. */
  addresses: z.array(z.string()),
  /** Object names by resource and namespace, e.g. `{ 'networking.k8s.io/v1 ingresses': { shop: ['web'] } }`. */
  objects: z.record(z.string(), z.record(z.string(), z.array(z.string()))),
});
type PublishedAddresses = z.output<typeof publishedAddresses>;

export const NOTHING_PUBLISHED: PublishedAddresses = { version: 1, addresses: [], objects: {} };

export interface Place {
  readonly apiVersion: string;
  readonly resources: string;
  readonly namespace: string;
  readonly name: string;
}

export function placeKey({ apiVersion, resources, namespace, name }: Place): string {
  return `${apiVersion} ${resources} ${namespace}/${name}`;
}

export function placesOf({ objects }: PublishedAddresses): readonly Place[] {
  return Object.entries(objects).flatMap(([kind, namespaces]) => {
    const [apiVersion = '', resources = ''] = kind.split(' ');
    return Object.entries(namespaces).flatMap(([namespace, names]) =>
      names.map((name) => ({ apiVersion, resources, namespace, name })),
    );
  });
}

/** Upper bound for remembered addresses. Those in use are kept even beyond it. */
const MOST_ADDRESSES = 32;

/** Returns the addresses that this controller may have written, in the order of their last use. The oldest unused ones are dropped. */
export function latestAddresses(known: readonly string[], used: readonly string[]): readonly string[] {
  const inUse = new Set(used);
  const others = known.filter((address) => !inUse.has(address));
  const room = Math.max(0, MOST_ADDRESSES - inUse.size);
  return [...others.slice(Math.max(0, others.length - room)), ...inUse];
}

export async function describePlaces(
  places: Iterable<Place>,
  addresses: Iterable<string>,
): Promise<PublishedAddresses> {
  const objects: Record<string, Record<string, string[]>> = {};
  await inSlices(places, ({ apiVersion, resources, namespace, name }) => {
    const namespaces = (objects[`${apiVersion} ${resources}`] ??= {});
    // Check own properties only, since a namespace may be named "constructor".
    if (Object.hasOwn(namespaces, namespace)) namespaces[namespace]!.push(name);
    else namespaces[namespace] = [name];
  });
  return { version: 1, addresses: [...addresses], objects };
}
