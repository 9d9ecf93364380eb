import type { KubeObject, RenderPlan, StoreView } from '@haptic/core/contract';
import { systemClock } from '@haptic/core/host';
import { compileConfig } from '@haptic/core/templates';
import { assemble, PlanMemo } from '@haptic/renderer/plan';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { overlay, recordingView, Store } from '../../core/src/store/index.ts';
import { ingress, ingressClass, service, slice } from '../support/objects.ts';
import { isSoak } from '../support/soak.ts';
import { library, merged } from './libraries.ts';
import { productionPlugins, templateNames } from './plugin-globals.ts';

const LIBRARIES = [
  'base',
  'features',
  'features-access',
  'features-backends',
  'features-http',
  'ingress',
  'annotations',
];
const config = merged(await Promise.all(LIBRARIES.map((name) => library(name))), {});
const fleet = { haproxyVersion: '3.4.7', paths: { base: '/etc/haproxy', workerSocket: '/run/worker.sock' } };

/** A renderer with empty caches. */
async function renderer(): Promise<(view: StoreView) => Promise<RenderPlan>> {
  const program = compileConfig(config, await templateNames(productionPlugins, []));
  const options = { signal: new AbortController().signal, deadlineMs: 60_000, clock: systemClock };
  const memo = new PlanMemo();
  return async (view) =>
    assemble(await program.render({ config, fleet, view: recordingView(view) }, options), config, memo).plan;
}

function withMetadata(object: object, more: object): KubeObject {
  return { ...(object as KubeObject), metadata: { ...(object as KubeObject).metadata, ...more } };
}

const name = fc.constantFrom('a', 'b', 'c');
const annotations = fc.constantFrom<object>(
  {},
  { 'haproxy-haptic.org/timeout-server': '5s' },
  { 'haproxy-haptic.org/timeout-server': 'wrong' },
);
const objects: Record<string, fc.Arbitrary<object>> = {
  ingresses: fc
    .tuple(name, fc.constantFrom('a.test', 'b.test', '*.test'), name, annotations)
    .map(([name, host, to, annotations]) =>
      withMetadata(ingress(name, { host, service: to }), { annotations }),
    ),
  services: fc
    .tuple(name, fc.constantFrom(80, 80, 81), annotations)
    .map(([name, port, annotations]) =>
      withMetadata({ ...service(name), spec: { ports: [{ port }] } }, { annotations }),
    ),
  endpointslices: fc
    .tuple(name, name, fc.subarray(['192.0.2.1', '192.0.2.2']))
    .map(([name, of, addresses]) => withMetadata(slice(of, addresses, 8080), { name })),
};
const edit = fc.oneof(
  ...Object.entries(objects).map(([watch, object]) =>
    fc.record({
      watch: fc.constant(watch),
      object: fc
        .tuple(object, fc.constantFrom('one', 'two'))
        .map(([object, namespace]) => withMetadata(object, { namespace })),
      action: fc.constantFrom('put', 'put', 'put', 'delete', 'propose'),
    }),
  ),
);

test('after any edits and proposals, with renders only for objects that were looked up, the plan equals that of a cold render', async () => {
  let skipped = 0;
  const property = fc.asyncProperty(fc.array(edit, { minLength: 30, maxLength: 60 }), async (edits) => {
    const store = new Store(config.watchedResources);
    store.replace('ingressclasses', [ingressClass]);
    const render = await renderer();
    let plan = await render(store.view());
    let isDue = false;
    store.onChange((changes) => {
      isDue = !changes.every((change) => store.isUnread(change));
      if (!isDue) skipped++;
    });
    for (const { watch, object, action } of edits) {
      const { namespace = '', name } = object.metadata;
      if (action === 'propose') await render(overlay(store.view(), [{ watch, object }]));
      else if (action === 'put') store.apply(watch, { upserts: [object], deletes: [] });
      else store.apply(watch, { upserts: [], deletes: [{ namespace, name }] });
      if (isDue) plan = await render(store.view());
      isDue = false;
    }
    expect(plan).toEqual(await (await renderer())(store.view()));
  });
  await fc.assert(property, { numRuns: isSoak ? 2_000 : 40 });
  expect(skipped).toBeGreaterThan(0);
});
