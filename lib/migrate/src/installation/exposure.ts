import { isJsonObject, type JsonObject, type KubeObject } from '@haptic/core/contract';
import { at, listAt, nested, objectAt, pick, present, textAt, textsAt } from '../fields.ts';
import {
  became,
  chartValue,
  differs,
  lost,
  unneeded,
  unsupported,
  type Carried,
  type Entry,
} from './carried.ts';
import type { OldSettings } from './old-settings.ts';
import { INSTANCE_LABEL } from './recognise.ts';

// How clients reach the old controller: its Services and pods.

/** Annotations that claim an address or a name. Two Services with them would contend. */
const CLAIMS =
  /external-dns\.|\/hostname$|ips?$|ipv[46]$|-name$|eip-allocations$|-addresses$|load-?balancer-id$|sharing-key$|allow-shared-ip$|loadbalancer-hostname$/i;
/** Annotations that tools write about the old Service. */
const OF_TOOLS =
  /^(?:meta\.helm\.sh|kubectl\.kubernetes\.io|argocd\.argoproj\.io|field\.cattle\.io)\/|ip-allocated-from-pool$|load-?balancer-id$|neg-status$/;

/** Labels by which Cilium and MetalLB may choose the pool of an address. */
const CHOOSES_POOL = /cilium|metallb|bgp|pool/i;

const LATER = 'in takeover.yaml, because the old controller holds it';

const entry = (name: string, value: unknown, carried: Carried): Entry => ({
  ...carried,
  name,
  value: typeof value === 'string' ? value : JSON.stringify(value),
});
const later = (path: string, value: JsonObject): Carried => ({
  ...became(`${path} ${LATER}`),
  takeover: nested(path, value),
});

const isWeb = (port: unknown): boolean =>
  /^(?:https?|80|443|8080|8443)$/.test(textAt(port, 'targetPort') || textAt(port, 'port'));

/** The Services that lead clients to the controller, the public one first. */
export function servicesOf({ installation: { workload, configMap }, inventory }: OldSettings): KubeObject[] {
  const own = workload ?? configMap;
  const labels = workload
    ? textsAt(workload, 'spec.template.metadata.labels')
    : (configMap?.metadata.labels ?? {});
  const selects = (service: KubeObject): boolean => {
    const selector = Object.entries(textsAt(service, 'spec.selector'));
    if (service.metadata.name === own?.metadata.name) return true;
    return selector.length > 0 && selector.every(([key, value]) => labels[key] === value);
  };
  const rank = ({ metadata, ...service }: KubeObject): number =>
    Number(metadata.name.endsWith('-internal')) + (textAt(service, 'spec.type') === 'LoadBalancer' ? 0 : 2);
  return inventory
    .list('Service')
    .filter((one) => one.metadata.namespace === own?.metadata.namespace && selects(one))
    .filter((one) => !/-(?:admission|metrics)$/.test(one.metadata.name))
    .filter((one) => listAt(one, 'spec.ports').some(isWeb) || textAt(one, 'spec.type') === 'LoadBalancer')
    .toSorted((a, b) => rank(a) - rank(b));
}

/** @param position The place of the Service in `servicesOf`. */
export function serviceEntries(service: KubeObject, position: number): Entry[] {
  const key = ['service', 'internalService'][position];
  if (key === undefined)
    return [entry('Service', '', unsupported('the chart has two Services; add this one to extraManifests'))];
  const spec = objectAt(service, 'spec');
  const type = textAt(spec, 'type') || 'ClusterIP';
  const fields = (names: readonly string[], carry: (name: string) => Carried): Entry[] =>
    Object.keys(pick(spec, names)).map((name) => entry(name, spec[name], carry(name)));
  return [
    entry('type', type, chartValue(`${key}.type`, type)),
    ...fields(['externalTrafficPolicy', 'loadBalancerClass'], (name) =>
      chartValue(`${key}.${name}`, spec[name]!),
    ),
    ...fields(
      ['loadBalancerSourceRanges', 'sessionAffinity', 'trafficDistribution', 'ipFamilyPolicy'],
      (name) => {
        const carried = chartValue(`${key}.spec.${name}`, spec[name]!);
        return /DualStack/.test(textAt(spec, name))
          ? { ...carried, values: { ...carried.values, ipv6: true } }
          : carried;
      },
    ),
    ...fields(['loadBalancerIP', 'externalIPs'], (name) => later(`${key}.spec`, pick(spec, [name]))),
    ...Object.entries(textsAt(service, 'metadata.annotations')).map(([name, value]) =>
      entry(name, value, annotation(`${key}.annotations`, name, value)),
    ),
    ...Object.entries(textsAt(service, 'metadata.labels'))
      .filter(([name]) => CHOOSES_POOL.test(name))
      .map(([name, value]) =>
        entry(
          name,
          value,
          differs("the chart's Service has no such label; add it if it chooses a pool of addresses"),
        ),
      ),
    ...portEntries(listAt(spec, 'ports').filter(isJsonObject), key, type),
  ];
}

/** Gateways get Services of their own, which take only annotations from the settings. */
export function gatewayServiceEntries(service: KubeObject): Entry[] {
  const fields = pick(objectAt(service, 'spec'), [
    'loadBalancerSourceRanges',
    'externalTrafficPolicy',
    'loadBalancerIP',
    'loadBalancerClass',
  ]);
  return [
    ...Object.entries(fields).map(([name, value]) =>
      entry(
        name,
        value,
        (name === 'loadBalancerSourceRanges' ? lost : differs)("the Gateway's Service does not get it"),
      ),
    ),
    ...Object.entries(textsAt(service, 'metadata.annotations')).map(([name, value]) =>
      entry(name, value, annotation('config.settings.gateway.services.annotations', name, value)),
    ),
  ];
}

function annotation(path: string, name: string, value: string): Carried {
  if (OF_TOOLS.test(name)) return unneeded('it describes the old Service');
  if (name.startsWith('prometheus.io/'))
    return differs('it names a port of the old pods; see monitoring.monitor');
  if (/health-?(?:probe|check)-(?:request-)?(?:path|port)$/.test(name))
    return differs(
      'HAProxy has no path /healthz on its traffic ports, so it is left out and the load balancer checks the port',
    );
  if (CLAIMS.test(name)) return later(path, { [name]: value });
  return { ...became(path), values: nested(path, { [name]: value }) };
}

function portEntries(ports: readonly JsonObject[], key: string, type: string): Entry[] {
  const named = (name: string, usual: number) =>
    ports.find((port) => port['name'] === name) ?? ports.find((port) => port['port'] === usual);
  const [http, https] = [named('http', 80), named('https', 443)];
  const entries: Entry[] = [];
  const nodePorts = present({ http: http?.['nodePort'], https: https?.['nodePort'] });
  if (type === 'NodePort' && Object.keys(nodePorts).length > 0)
    entries.push(entry('nodePorts', nodePorts, later(`${key}.nodePorts`, nodePorts)));
  if (/^(?:http|80)$/.test(textAt(https, 'targetPort'))) {
    const difference = 'HAProxy learns of https only from the X-Forwarded-Proto of settings.trustedProxies';
    entries.push(
      entry('targetPort of https', 'http', chartValue(`${key}.ports.https.targetPort`, 'http', difference)),
    );
  }
  if (http === undefined && https === undefined) return entries;
  for (const [name, usual, found] of [
    ['http', 80, http],
    ['https', 443, https],
  ] as const) {
    const port = found?.['port'] ?? 0;
    if (port !== usual)
      entries.push(entry(`port of ${name}`, port, chartValue(`${key}.ports.${name}.port`, port)));
  }
  return entries;
}

/** The number and places of the pods, and what was added to them. */
export function workloadEntries({
  installation: { workload, container, flags },
  inventory,
}: OldSettings): Entry[] {
  if (workload === undefined) return [];
  const pod = objectAt(workload, 'spec.template.spec');
  const replicas = at(workload, 'spec.replicas');
  const entries = Object.entries(pick(pod, ['nodeSelector', 'tolerations', 'priorityClassName'])).map(
    ([name, value]) =>
      entry(
        name,
        value,
        chartValue(`haproxy.${name}`, name === 'nodeSelector' ? textsAt(pod, name) : value!),
      ),
  );
  const add = (name: string, value: unknown, carried: Carried): unknown =>
    entries.push(entry(name, value, carried));
  if (workload.kind === 'DaemonSet') add('kind', workload.kind, chartValue('haproxy.kind', workload.kind));
  else if (typeof replicas === 'number' && replicas > 2)
    add('replicas', replicas, chartValue('haproxy.replicas', replicas));
  const nodeAffinity = objectAt(pod, 'affinity.nodeAffinity');
  if (Object.keys(nodeAffinity).length > 0)
    add('nodeAffinity', '', chartValue('haproxy.affinity', { nodeAffinity }));

  const hostPort = (name: string) =>
    at(
      listAt(container, 'ports').find((port) => textAt(port, 'name') === name),
      'hostPort',
    );
  const hostPorts =
    pod['hostNetwork'] === true
      ? { http: Number(flags.get('http-port')) || 80, https: Number(flags.get('https-port')) || 443 }
      : present({ http: hostPort('http'), https: hostPort('https') });
  if (Object.keys(hostPorts).length > 0) add('hostPorts', hostPorts, later('haproxy.hostPorts', hostPorts));

  // Only the key `plugins` makes a plugin run.
  for (const path of listAt(container, 'volumeMounts').map((mount) => textAt(mount, 'mountPath')))
    if (/^\/etc\/nginx\/(?:template|lua(?!\/plugins))/.test(path))
      add('volumeMounts', path, lost('own templates and Lua code do not run, and may refuse requests'));
  for (const other of listAt(pod, 'containers').filter((one) => one !== container))
    add('containers', textAt(other, 'name'), differs('add it to haproxy.sidecars if it is still needed'));

  const { namespace, name, labels } = workload.metadata;
  const beside = (kind: 'HorizontalPodAutoscaler' | 'ServiceMonitor') =>
    inventory.list(kind).filter(({ metadata }) => metadata.namespace === namespace);
  const scaler = beside('HorizontalPodAutoscaler').find(
    (one) => textAt(one, 'spec.scaleTargetRef.name') === name,
  );
  if (scaler && workload.kind === 'Deployment')
    add('autoscaling', '', chartValue('haproxy.autoscaling', autoscaling(scaler)));
  const monitor = beside('ServiceMonitor').find(
    ({ metadata }) =>
      metadata.name === name ||
      (labels?.[INSTANCE_LABEL] && metadata.labels?.[INSTANCE_LABEL] === labels[INSTANCE_LABEL]),
  );
  if (monitor) {
    const own = Object.entries(monitor.metadata.labels ?? {}).filter(
      ([label]) => !/kubernetes\.io\/|helm\.|toolkit\.fluxcd/.test(label),
    );
    add(
      'ServiceMonitor',
      monitor.metadata.name,
      chartValue('monitoring', present({ monitor: 'ServiceMonitor', labels: Object.fromEntries(own) })),
    );
  }
  return entries;
}

function autoscaling(scaler: KubeObject): JsonObject {
  const cpu = listAt(scaler, 'spec.metrics').find((metric) => textAt(metric, 'resource.name') === 'cpu');
  return present({
    enabled: true,
    minReplicas: Number(textAt(scaler, 'spec.minReplicas')),
    maxReplicas: Number(textAt(scaler, 'spec.maxReplicas')),
    cpuPercent: Number(textAt(cpu, 'resource.target.averageUtilization')),
  });
}
