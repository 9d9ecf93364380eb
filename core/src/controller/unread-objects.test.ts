import { expect, it } from 'vitest';
import { controllerRig, ingress, rigSpec, type Rig } from '../../../test/core/controller-rig.ts';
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

function start(): Promise<Rig> {
  return controllerRig(({ source }) => {
    source.spec = rigSpec(template);
    source.objects['ingresses'] = [ingress('a')];
  }, createController);
}

/** Returns the number of renders that the object caused. */
async function put(rig: Rig, watch: string, object: KubeObject): Promise<number> {
  const before = rig.released.length;
  rig.source.put(watch, object);
  await rig.settle();
  await rig.clock.advance(50);
  await rig.settle();
  return rig.released.length - before;
}

it('renders for an object only after something has referred to it', async () => {
  await using rig = await start();
  expect(await put(rig, 'slices', slice('b', 'early'))).toBe(0);
  expect(await put(rig, 'slices', slice('a', 'late'))).toBe(1);
  expect(await put(rig, 'ingresses', ingress('b'))).toBe(1);
  expect(new TextDecoder().decode(rig.released.at(-1)!.files.read(MAIN_CONFIG))).toContain(
    '# late\n# early\n',
  );
  expect(await put(rig, 'slices', slice('b', 'moved'))).toBe(1);
});

it('renders for an object that a judge looks for later in a running render', async () => {
  await using rig = await start();
  const seen: boolean[] = [];
  rig.custom = async ({ view }, _findings, signal) => {
    await rig.clock.sleep(1_000, signal);
    seen.push(view.watch('slices').get('ns', 'policy') !== undefined);
  };
  await put(rig, 'ingresses', ingress('b'));
  await put(rig, 'slices', slice('policy', 'one'));
  await rig.clock.advance(2_000);
  expect(seen).toEqual([false, true]);
  await put(rig, 'slices', slice('policy', 'two'));
  await rig.clock.advance(2_000);
  expect(seen).toEqual([false, true, true]);
});

it('does not suspect unread objects when a refusal names no object', async () => {
  await using rig = await start();
  rig.custom = async ({ view }, findings) => {
    if (view.watch('ingresses').get('ns', 'bad')) findings.add({ severity: 'error', message: 'no' });
  };
  for (const name of 'stuvwxyz') await put(rig, 'slices', slice(name, 'unread'));
  await put(rig, 'ingresses', ingress('bad'));
  expect(rig.controller.status().quarantine).toMatchObject([{ object: { name: 'bad' } }]);
});
