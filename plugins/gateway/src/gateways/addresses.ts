import { Fault, isFault } from '../api/common.ts';
import type { Cluster } from '../reading/cluster.ts';
import { wantedAddresses, type Gateway } from './gateway.ts';
import { recordedPort } from './pod-ports.ts';
import { liveService, serviceName } from './service.ts';
import type { Sockets } from './sockets.ts';

interface Service {
  readonly spec?: { readonly type?: string; readonly clusterIPs?: readonly string[] };
  readonly status?: {
    readonly loadBalancer?: {
      readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[];
    };
  };
}

export interface Reachability {
  readonly addresses: readonly string[];
  /** Why the Gateway does not have the addresses that it needs. */
  readonly fault?: Fault;
}

export function reachabilityOf(gateway: Gateway, sockets: Sockets, cluster: Cluster): Reachability {
  const { settings } = cluster;
  const wanted = wantedAddresses(gateway);
  if (!settings.gateway.services.enabled) return { addresses: wanted };
  const { spec, status } = (liveService(gateway, cluster) ?? {}) as Service;
  const balancers = status?.loadBalancer?.ingress?.flatMap(({ ip, hostname }) => ip ?? hostname ?? []);
  const addresses = (spec?.type === 'LoadBalancer' ? balancers : spec?.clusterIPs) ?? [];
  const faulty = (reason: string, problem: string): Reachability => ({
    addresses,
    fault: new Fault(reason, `Service ${serviceName(gateway.object, settings)} ${problem}`),
  });
  if (spec === undefined)
    return faulty('Pending', 'does not exist yet; failures are Events of the HAProxyTemplateConfig');
  const missing = wanted.find((address) => !addresses.includes(address));
  if (missing !== undefined)
    return faulty('AddressNotUsable', `has not got the address ${missing} from its load balancer`);
  if (addresses.length === 0) return faulty('AddressNotAssigned', 'waits for a load balancer');
  const isRecorded = gateway.ports.every((port) => {
    const socket = sockets.get(port);
    return isFault(socket) || socket?.port === recordedPort(gateway, port, cluster);
  });
  return isRecorded ? { addresses } : faulty('Pending', 'does not have all ports yet');
}
