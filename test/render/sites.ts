import {
  OPERATION_NAMES,
  TEMPLATE_NAMES,
  type KubeObject,
  type PluginDefinition,
  type RenderInput,
  type RenderPlan,
} from '@haptic/core/contract';
import { createHooks, Host, offer, systemClock } from '@haptic/core/host';
import { compileConfig, createNames, type NameRegistry } from '@haptic/core/templates';
import { memoryLog } from '@haptic/core/testing';
import gateway from '@haptic/gateway';
import ingress from '@haptic/ingress';
import { Renderer } from '@haptic/renderer';
import { diff } from '@haptic/renderer/plan';
import routing from '@haptic/routing';
import { Store } from '../../core/src/store/index.ts';
import { pluralOf } from '../../plugins/source-file/src/objects/kinds.ts';
import { library, merged, sha256 } from '../routing/libraries.ts';
import { serviceObject, sliceObject } from '../routing/rules.ts';

const FEATURES = ['features', 'features-access', 'features-backends', 'features-http'];
export const DEFAULT_LIBRARIES = ['base', ...FEATURES, 'ingress', 'ssl', 'annotations'];
const settings = {
  listeners: { i80: { bind: '127.0.0.1:8080' } },
  ssl: { listeners: { 'i80-tls': { bind: '127.0.0.1:8443' } } },
};
const namespace = 'default';

/** Ingress, Service and EndpointSlice of one name. With `tls` the Ingress names a Secret of that name. */
export function site(name: string, { tls = false, host = name, annotations = {} } = {}): KubeObject[] {
  const hosts = [`${host}.example.test`];
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } }];
  const rules = [{ host: hosts[0], http: { paths } }];
  const spec = { ingressClassName: 'haptic', rules, ...(tls && { tls: [{ hosts, secretName: name }] }) };
  return [
    { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { namespace, name, annotations }, spec },
    serviceObject({ namespace, name }),
    sliceObject({ namespace, name }, 8080),
  ];
}

/** Adds the globals of the shipped models. */
export async function withModels(names = createNames(sha256)): Promise<NameRegistry> {
  const host = await Host.start({
    hooks: createHooks(),
    observers: [],
    plugins: [routing, ingress, gateway].map((plugin: PluginDefinition) => ({ plugin })),
    log: memoryLog(),
    services: [offer(TEMPLATE_NAMES, names)],
  });
  await host.close();
  return names;
}

/** A store and renderers with the default libraries of the chart, without a cluster. */
export async function sites(
  names: NameRegistry,
  haproxyVersion: string,
  more: readonly string[] = [],
  own: object = settings,
) {
  const libraries = await Promise.all([...DEFAULT_LIBRARIES, ...more].map((name) => library(name)));
  // As from an API server: texts that are cut out of a YAML file may take two bytes a character.
  const config = merged(JSON.parse(JSON.stringify(libraries)) as typeof libraries, {
    settings: own,
    controller: { renderTimeout: '5m' },
  });
  const store = new Store(config.watchedResources);
  const watches = Object.entries(config.watchedResources);
  for (const [watch] of watches) store.replace(watch, []);
  const fleet = { haproxyVersion, paths: { base: '/etc/haproxy', workerSocket: '/run/worker.sock' } };
  const { signal } = new AbortController();
  return {
    apply(upserts: readonly KubeObject[], deletes: readonly KubeObject[] = []): void {
      for (const [watch, { resources, labelSelector }] of watches) {
        const isWatched = ({ kind }: KubeObject): boolean => !labelSelector && pluralOf(kind) === resources;
        const gone = deletes.filter(isWatched).map(({ metadata: { name } }) => ({ namespace, name }));
        store.apply(watch, { upserts: upserts.filter(isWatched), deletes: gone });
      }
    },
    /** A renderer that has not rendered yet. */
    renderer() {
      const renderer = new Renderer((all) => compileConfig(all, names), systemClock);
      renderer.prepare(config, []);
      return (input: Partial<RenderInput> = {}) =>
        renderer.render({ config, fleet, view: store.view(), ...input }, { signal, caller: 'reconcile' });
    },
    diff: (next: RenderPlan, baseline: RenderPlan) =>
      diff({ next, pod: { name: 'pod', haproxyVersion, ops: OPERATION_NAMES, baseline } }),
  };
}
