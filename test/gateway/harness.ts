import { basename, join } from 'node:path';
import {
  parseLabelSelector,
  TEMPLATE_NAMES,
  type KubeObject,
  type PluginDefinition,
} from '@haptic/core/contract';
import { createHooks, Host, offer, systemClock } from '@haptic/core/host';
import { compileConfig, createNames } from '@haptic/core/templates';
import { memoryLog } from '@haptic/core/testing';
import gateway from '@haptic/gateway';
import ingress from '@haptic/ingress';
import { PUBLICATIONS, type Publication } from '@haptic/publish';
import { Renderer } from '@haptic/renderer';
import routing from '@haptic/routing';
import { shippedLibraries } from '../../lib/presets/src/shipped-libraries.ts';
import { resolveRequires } from '../../core/src/config/index.ts';
import { Store } from '../../core/src/store/index.ts';
import { pluralOf } from '../../plugins/source-file/src/objects/kinds.ts';
import { library, merged, sha256 } from '../routing/libraries.ts';
import { gatewayClass } from '../support/gateway-objects.ts';

/** The shipped libraries and plugins with one store and warm caches. The result takes all objects, and gives what comes of them. */
export async function gatewayHarness(
  spec: object = {},
  { haproxyVersion = '3.4.7', dir = '/etc/haproxy', unserved = /^$/ } = {},
) {
  const names = createNames(sha256);
  const publications: Publication[] = [];
  const host = await Host.start({
    hooks: createHooks(),
    observers: [],
    plugins: [routing, ingress, gateway].map((plugin: PluginDefinition) => ({ plugin })),
    log: memoryLog(),
    services: [
      offer(TEMPLATE_NAMES, names),
      offer(PUBLICATIONS, { add: (one) => void publications.push(one) }),
    ],
  });
  await host.close();
  const whole = merged(
    await Promise.all(shippedLibraries.map((file) => library(basename(file, '.yaml')))),
    spec,
  );
  const { config } = resolveRequires(whole, ({ watch }) => !unserved.test(watch), sha256);
  const renderer = new Renderer((all) => compileConfig(all, names), systemClock);
  renderer.prepare(config, []);
  const store = new Store(config.watchedResources);
  const fleet = { haproxyVersion, paths: { base: dir, workerSocket: join(dir, 'worker.sock') } };
  return (objects: readonly KubeObject[]) => {
    const byResource = Map.groupBy([gatewayClass, ...objects], ({ kind }) => pluralOf(kind));
    for (const [watch, { resources, labelSelector = '' }] of Object.entries(config.watchedResources)) {
      const selects = parseLabelSelector(labelSelector);
      store.replace(
        watch,
        byResource.get(resources)?.filter(({ metadata }) => selects(metadata.labels)) ?? [],
      );
    }
    const input = { view: store.view(), config, fleet };
    return {
      render: () => renderer.render(input, { signal: new AbortController().signal, caller: 'validate' }),
      statuses: () => publications[0]!.statuses(input),
      resources: () =>
        publications[0]!
          .resources(input)!
          .map(({ object }) => JSON.parse(JSON.stringify(object)) as KubeObject),
    };
  };
}
