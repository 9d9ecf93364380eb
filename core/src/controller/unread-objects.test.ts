import { expect, it } from 'vitest';
import { controllerHarness, ingress, rigSpec, type Harness } from '../../../test/core/controller-harness.ts';
import { MAIN_CONFIG, type KubeObject } from '../contract/index.ts';
import { createController } from '../../../cli/src/exports/create-controller.ts';

const template = `{% section "test" %}
{% for i in resources.ingresses.list() %}
# {{ (resources.slices.get("ns", i.metadata.name)?.spec.address ?? "none") | word }}
{% endfor %}
{% endsection %}
`;

function slice(name: string, address: string): KubeObject {
  return { ...ingress(name, { address }), apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice' };
}

function start(): Promise<Harness> {
  return controllerHarness(({ source }) => {
    source.spec = rigSpec(template);
    source.objects['ingresses'] = [ingress('a')];
  }, createController);
}

/** Returns the number of renders that the object caused. */
async function put(harness: Harness, watch: string, object: KubeObject): Promise<number> {
  const before = harness.released.length;
  harness.source.put(watch, object);
  await harness.settle();
  await harness.clock.advance(50);
  await harness.settle();
  return harness.released.length - before;
}

it('renders for an object only after something has referred to it', async () => {
  await using harness = await start();
  expect(await put(harness, 'slices', slice('b', 'early'))).toBe(0);
  expect(await put(harness, 'slices', slice('a', 'late'))).toBe(1);
  expect(await put(harness, 'ingresses', ingress('b'))).toBe(1);
  expect(new TextDecoder().decode(harness.released.at(-1)!.files.read(MAIN_CONFIG))).toContain(
    '# late\n# early\n',
  );
  expect(await put(harness, 'slices', slice('b', 'moved'))).toBe(1);
});

it('renders for an object that a validator looks for later in a running render', async () => {
  await using harness = await start();
  const seen: boolean[] = [];
  harness.custom = async ({ view }, _findings, signal) => {
    await harness.clock.sleep(1_000, signal);
    seen.push(view.watch('slices').get('ns', 'policy') !== undefined);
  };
  await put(harness, 'ingresses', ingress('b'));
  await put(harness, 'slices', slice('policy', 'one'));
  await harness.clock.advance(2_000);
  expect(seen).toEqual([false, true]);
  await put(harness, 'slices', slice('policy', 'two'));
  await harness.clock.advance(2_000);
  expect(seen).toEqual([false, true, true]);
});

it('does not suspect unread objects when a refusal names no object', async () => {
  await using harness = await start();
  harness.custom = async ({ view }, findings) => {
    if (view.watch('ingresses').get('ns', 'bad')) findings.add({ severity: 'error', message: 'no' });
  };
  for (const name of 'stuvwxyz') await put(harness, 'slices', slice(name, 'unread'));
  await put(harness, 'ingresses', ingress('bad'));
  expect(harness.controller.status().quarantine).toMatchObject([{ object: { name: 'bad' } }]);
});
