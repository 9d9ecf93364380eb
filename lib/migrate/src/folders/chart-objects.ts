import type { Json, JsonObject, KubeObject } from '@haptic/core/contract';
import { at, listAt, objectAt, pick, present, textAt, textOf, textsAt } from '../fields.ts';
import type { Release } from './releases.ts';

const SERVICE_FIELDS = [
  'externalIPs',
  'loadBalancerIP',
  'loadBalancerSourceRanges',
  'loadBalancerClass',
  'externalTrafficPolicy',
  'sessionAffinity',
  'trafficDistribution',
  'ipFamilyPolicy',
];

/** The objects that the chart of ingress-nginx makes of its values, as far as a migration reads them. */
export function chartObjects({ name: release, namespace: home, values, version }: Release): KubeObject[] {
  const namespace = textAt(values, 'namespaceOverride') || home;
  const chart = textAt(values, 'nameOverride') || 'ingress-nginx';
  const full =
    textAt(values, 'fullnameOverride') || (release.includes(chart) ? release : `${release}-${chart}`);
  const controller = objectAt(values, 'controller');
  const labels = { 'app.kubernetes.io/name': 'ingress-nginx', 'app.kubernetes.io/instance': full };
  const objects: KubeObject[] = [];
  /** Adds an object, and returns `namespace/name`. */
  const add = (kind: string, suffix: string, content: JsonObject, metadata: JsonObject = {}): string => {
    const name = `${full}-${suffix}`;
    objects.push({ apiVersion: 'v1', kind, metadata: { namespace, name, labels, ...metadata }, ...content });
    return `${namespace}/${name}`;
  };
  const configMap = (suffix: string, path: string): string => {
    const data = textsAt(values, path);
    return Object.keys(data).length === 0 ? '' : add('ConfigMap', suffix, { data });
  };

  const data = {
    ...present({
      'allow-snippet-annotations': textAt(controller, 'allowSnippetAnnotations'),
      'add-headers': configMap('custom-add-headers', 'controller.addHeaders'),
      'proxy-set-headers':
        configMap('custom-proxy-headers', 'controller.proxySetHeaders') ||
        configMap('custom-proxy-headers', 'controller.headers'),
    }),
    ...textsAt(controller, 'config'),
  };
  const controllerClass =
    textAt(controller, 'ingressClassResource.controllerValue') || 'k8s.io/ingress-nginx';
  const isScoped = at(controller, 'scope.enabled') === true;
  const backendPort = Number(textAt(values, 'defaultBackend.service.servicePort') || 80);
  const flags = {
    ...present({
      configmap: add('ConfigMap', 'controller', { data }),
      'controller-class': controllerClass,
      'ingress-class': textAt(controller, 'ingressClass'),
      'tcp-services-configmap': configMap('tcp', 'tcp'),
      'udp-services-configmap': configMap('udp', 'udp'),
      'default-backend-service':
        at(values, 'defaultBackend.enabled') === true &&
        add('Service', 'defaultbackend', { spec: { ports: [{ port: backendPort }] } }),
      'watch-namespace': isScoped && (textAt(controller, 'scope.namespace') || namespace),
      'watch-namespace-selector': !isScoped && textAt(controller, 'scope.namespaceSelector'),
      'watch-ingress-without-class': at(controller, 'watchIngressWithoutClass'),
      'ingress-class-by-name': at(controller, 'ingressClassByName'),
      'enable-metrics': at(controller, 'metrics.enabled'),
      'enable-topology-aware-routing': at(controller, 'enableTopologyAwareRouting'),
    }),
    ...objectAt(controller, 'extraArgs'),
  };
  const kind = textAt(controller, 'kind') === 'DaemonSet' ? 'DaemonSet' : 'Deployment';
  const template = { metadata: { labels }, spec: podSpec(controller, flags, version) };
  add(kind, 'controller', { spec: { ...present({ replicas: controller['replicaCount'] }), template } });

  for (const [suffix, service] of servicesOf(objectAt(controller, 'service'))) {
    const annotations = textsAt(service, 'annotations');
    add(
      'Service',
      suffix,
      { spec: { ...serviceSpec(service, values), selector: labels } },
      { annotations, labels: { ...textsAt(service, 'labels'), ...labels } },
    );
  }
  if (at(controller, 'autoscaling.enabled') === true)
    add('HorizontalPodAutoscaler', 'controller', { spec: autoscalerSpec(controller, `${full}-controller`) });
  if (at(controller, 'metrics.serviceMonitor.enabled') === true) {
    const own = { ...labels, ...textsAt(controller, 'metrics.serviceMonitor.additionalLabels') };
    add('ServiceMonitor', 'controller', {}, { labels: own });
  }
  return [...objects, ...classesOf(controller, controllerClass, labels)];
}

function podSpec(controller: JsonObject, flags: JsonObject, version: string): JsonObject {
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${textOf(value) || 'true'}`);
  const hasHostPorts = at(controller, 'hostPort.enabled') === true;
  const ports = Object.entries({ http: 80, https: 443 }).map(([name, port]) => ({
    name,
    containerPort: port,
    ...(hasHostPorts && { hostPort: at(controller, `hostPort.ports.${name}`) ?? port }),
  }));
  // Chart 4.N has the controller 1.N.
  const tag = textAt(controller, 'image.tag') || version.replace(/^v?4\./, 'v1.');
  const hasTemplate = textAt(controller, 'customTemplate.configMapName') !== '';
  const container = {
    image: `ingress-nginx/controller:${tag}`,
    args: ['/nginx-ingress-controller', ...args],
    ports,
    volumeMounts: [
      ...listAt(controller, 'extraVolumeMounts'),
      ...(hasTemplate ? [{ mountPath: '/etc/nginx/template' }] : []),
    ],
  };
  return {
    ...pick(controller, ['hostNetwork', 'nodeSelector', 'tolerations', 'priorityClassName', 'affinity']),
    containers: [container, ...listAt(controller, 'extraContainers')],
  };
}

function servicesOf(service: JsonObject): (readonly [suffix: string, values: JsonObject])[] {
  if (service['enabled'] === false) return [];
  const shared = ['type', 'enableHttp', 'enableHttps', 'ports', 'targetPorts', 'labels'].filter(
    (key) => key in service,
  );
  const internal = {
    ...Object.fromEntries(shared.map((key) => [key, service[key]])),
    ...present(objectAt(service, 'internal')),
  };
  return [
    ...(at(service, 'external.enabled') === false ? [] : [['controller', service] as const]),
    ...(internal['enabled'] === true ? [['controller-internal', internal] as const] : []),
  ];
}

function serviceSpec(service: JsonObject, values: JsonObject): JsonObject {
  const port = (name: string, usual: number, flag: string): Json[] =>
    service[flag] === false
      ? []
      : [
          present({
            name,
            port: Number(textAt(service, `ports.${name}`) || usual),
            targetPort: at(service, `targetPorts.${name}`) ?? name,
            nodePort: Number(textAt(service, `nodePorts.${name}`)),
          }),
        ];
  const streams = ['tcp', 'udp'].flatMap((name) =>
    Object.keys(objectAt(values, name)).map((number) => ({
      port: Number(number),
      protocol: name.toUpperCase(),
    })),
  );
  return {
    type: textAt(service, 'type') || 'LoadBalancer',
    ...pick(service, SERVICE_FIELDS),
    ports: [...port('http', 80, 'enableHttp'), ...port('https', 443, 'enableHttps'), ...streams],
  };
}

function autoscalerSpec(controller: JsonObject, name: string): JsonObject {
  const own = objectAt(controller, 'autoscaling');
  const target = { averageUtilization: own['targetCPUUtilizationPercentage'] ?? 50 };
  return {
    scaleTargetRef: { name },
    minReplicas: own['minReplicas'] ?? 1,
    maxReplicas: own['maxReplicas'] ?? 11,
    metrics: [{ resource: { name: 'cpu', target } }],
  };
}

function classesOf(values: JsonObject, controller: string, labels: Record<string, string>): KubeObject[] {
  const own = objectAt(values, 'ingressClassResource');
  if (own['enabled'] === false) return [];
  return [textAt(own, 'name') || 'nginx', ...listAt(own, 'aliases').map(textOf)].map((name, index) => ({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IngressClass',
    metadata: {
      name,
      labels,
      annotations: {
        'ingressclass.kubernetes.io/is-default-class': String(index === 0 && own['default'] === true),
      },
    },
    spec: { controller },
  }));
}
