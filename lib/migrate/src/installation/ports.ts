import type { JsonObject, KubeObject } from '@haptic/core/contract';
import { OWN_PREFIX } from '@haptic/ingress';
import { listAt, present, textAt, textsAt } from '../fields.ts';
import { became, invalid, unsupported, type Carried } from './carried.ts';
import type { OldSettings } from './old-settings.ts';

// The ConfigMaps of TCP and UDP services: `PORT: NAMESPACE/SERVICE:PORT[:PROXY[:PROXY]]`.

/** The pods cannot listen below 1024, and use these ports themselves. */
export const isTaken = (port: number): boolean =>
  port < 1024 || [5555, 5556, 5557, 8080, 8404, 8405, 8443, 8444].includes(port);

export function portService(
  protocol: string,
  key: string,
  value: string,
  old: OldSettings,
  services: readonly KubeObject[],
): Carried {
  const [, namespace, service, target, reads = '', sends = ''] =
    /^([a-z\d-]+)\/([a-z\d-]+):([\w-]+)(?::(\w*))?(?::(\w*))?$/.exec(value) ?? [];
  const port = Number(key);
  if (
    !namespace ||
    !service ||
    !target ||
    !(Number.isInteger(port) && port > 0 && port < 65_536) ||
    port === 80 ||
    port === 443
  )
    return invalid('a port other than 80 and 443, with namespace/service:port');
  if (protocol === 'tcp')
    return tcpPort(
      port,
      { namespace, service, target },
      [reads, sends].map((word) => /^proxy$/i.test(word)),
      old.installation.workload ? services.map((one) => publicPort(one, 'TCP', port)) : [port],
    );
  const ports = services.flatMap((one) => publicPort(one, 'UDP', port) ?? []);
  if (old.installation.workload && ports.length === 0)
    return unsupported(`${NOT_PUBLISHED}; write a Gateway with a UDPRoute if clients reach it`);
  if (services.some(isPrivate))
    return unsupported(
      'a Gateway for this port would get a public address; write one with a UDPRoute, and keep it private',
    );
  const named = listAt(old.inventory.find('Service', namespace, service), 'spec.ports').find(
    (one) => textAt(one, 'name') === target,
  );
  const number = Number(textAt(named, 'port') || target);
  if (Number.isNaN(number))
    return { kind: 'missing', message: `the number of the port ${target} is not known` };
  return udpPort(ports[0] ?? port, { namespace, service, target: String(number) });
}

const NOT_PUBLISHED = 'no Service of the old controller has this port';

/** The port of a Service that leads to this port of the old pods. The chart of ingress-nginx names these `53-udp`. */
function publicPort(service: KubeObject, protocol: string, inPod: number): number | undefined {
  const found = listAt(service, 'spec.ports').find((one) => {
    const target = /\d+/.exec(textAt(one, 'targetPort'))?.[0] ?? textAt(one, 'port');
    return (textAt(one, 'protocol') || 'TCP') === protocol && Number(target) === inPod;
  });
  return found === undefined ? undefined : Number(textAt(found, 'port'));
}

function isPrivate(service: KubeObject): boolean {
  return (
    textAt(service, 'spec.type') !== 'LoadBalancer' ||
    listAt(service, 'spec.loadBalancerSourceRanges').length > 0 ||
    /internal|private|source-ranges|security-groups/i.test(
      JSON.stringify(textsAt(service, 'metadata.annotations')),
    )
  );
}

interface Target {
  readonly namespace: string;
  readonly service: string;
  readonly target: string;
}

function tcpPort(
  port: number,
  { namespace, service, target }: Target,
  [readsProxy, sendsProxy]: readonly boolean[],
  publicPorts: readonly (number | undefined)[],
): Carried {
  const inPod = isTaken(port) ? 20_000 + port : port;
  const annotations = present({
    [`${OWN_PREFIX}tcp-port`]: String(port),
    [`${OWN_PREFIX}tcp-accept-proxy`]: readsProxy && 'true',
    [`${OWN_PREFIX}proxy-protocol`]: sendsProxy && 'v1',
  });
  const backend = {
    service: { name: service, port: /^\d+$/.test(target) ? { number: Number(target) } : { name: target } },
  };
  const ingress = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: `tcp-${port}`, namespace, annotations },
    spec: {
      ingressClassName: 'haptic',
      rules: [{ host: `tcp-${port}.invalid`, http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }],
    },
  };
  const published = ['service', 'internalService'].flatMap((key, position) => {
    const own = publicPorts[position];
    return own === undefined
      ? []
      : [[key, { ports: { [`tcp-${port}`]: { port: own, targetPort: inPod } } }] as const];
  });
  return {
    ...(published.length > 0
      ? became('a port of the Service, and an Ingress in extraManifests')
      : unsupported(
          `${NOT_PUBLISHED}; HAProxy listens on ${inPod}, so add that to service.ports if clients reach it`,
        )),
    settings: { annotations: { tcpPorts: { [port]: { namespace, bind: `:${inPod}` } } } },
    values: { ...Object.fromEntries(published), extraManifests: [ingress] },
  };
}

function udpPort(port: number, { namespace, service, target }: Target): Carried {
  const object = (kind: string, spec: JsonObject): JsonObject => ({
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind,
    metadata: { name: `udp-${port}`, namespace },
    spec,
  });
  const extraManifests = [
    object('Gateway', { gatewayClassName: 'haptic', listeners: [{ name: 'udp', protocol: 'UDP', port }] }),
    object('UDPRoute', {
      parentRefs: [{ name: `udp-${port}` }],
      rules: [{ backendRefs: [{ name: service, port: Number(target) }] }],
    }),
  ];
  return {
    ...became(
      'a Gateway and a UDPRoute in extraManifests',
      'they need the definitions of Gateway API, and get an address of their own',
    ),
    values: { libraries: { gateway: true }, extraManifests },
  };
}
