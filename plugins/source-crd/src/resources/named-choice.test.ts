import type { KubeObject, ObjectInterest } from '@haptic/core/contract';
import { expect, test, vi } from 'vitest';
import { status } from '../../../../lib/kube/src/testing/scripted-api.ts';
import {
  coreWatch,
  object,
  scriptedHarness,
  soon,
  type ScriptedHarness,
} from '../../../../test/kube/source-crd/scripted-harness.ts';

const [MAPS, SECRETS, IN_N] = ['/api/v1/configmaps', '/api/v1/secrets', '/api/v1/namespaces/n/secrets'];
const TLS = 'kubernetes.io/tls';
const NEVER = 'type!=helm.sh/release.v1,type!=kubernetes.io/service-account-token';
const BY_TYPE = `type=${TLS},${NEVER}`;
const byName = (name: string): string => `metadata.name=${name},type!=${TLS},${NEVER}`;

const secret = (name: string, type = 'Opaque'): KubeObject => object(name, { type });
const naming = (name: string, of: string): KubeObject => object(name, { data: { secret: of } });

/** The Secrets that every list returns. */
function have({ collections }: ScriptedHarness, ...secrets: readonly KubeObject[]): void {
  collections[SECRETS] = secrets;
  collections[IN_N] = secrets;
}

async function open(content: object = {}, ...maps: readonly KubeObject[]): Promise<ScriptedHarness> {
  const here = await scriptedHarness({
    maps: coreWatch('configmaps'),
    secrets: { ...coreWatch('secrets'), ...content },
  });
  here.collections[MAPS] = maps;
  return here;
}

/** Sends an event once a watch is open. */
const emit = (here: ScriptedHarness, ...event: Parameters<ScriptedHarness['event']>): Promise<void> =>
  vi.waitFor(() => here.event(...event), soon);

const untilTold = ({ told }: ScriptedHarness, ...words: readonly string[]): Promise<void> =>
  vi.waitFor(() => expect(told.slice(-words.length)).toEqual(words), soon);

test('is requested by type, or by name if it has another type', async () => {
  const here = await open({}, naming('a', 'cert'), naming('b', 'other'));
  have(here, secret('cert', TLS), secret('other'), secret('nobodys'));
  await here.subscription.fill();
  expect(here.told.at(-1)).toBe('secrets = other cert');
  expect(here.selectors).toEqual([BY_TYPE, byName('other')]);
});

test('is read while an object names it, and no other Secret is requested', async () => {
  const here = await open();
  have(here, secret('cert', TLS), secret('other'), secret('second'));
  await here.subscription.fill();
  await emit(here, MAPS, 'ADDED', naming('a', 'cert'));
  await untilTold(here, 'maps + a');
  await emit(here, MAPS, 'ADDED', naming('b', 'other'));
  await untilTold(here, 'secrets = other cert', 'maps + b');
  await emit(here, MAPS, 'ADDED', naming('c', 'second'));
  await untilTold(here, 'secrets = second other cert', 'maps + c');
  await emit(here, IN_N, 'MODIFIED', { ...secret('other'), data: { x: 'eA==' } });
  await untilTold(here, 'secrets + other');
  await emit(here, MAPS, 'DELETED', naming('b', 'other'));
  await untilTold(here, 'maps - b', 'secrets = second cert');
  expect(here.selectors).toEqual([BY_TYPE, byName('other'), byName('second')]);
});

test('arrives before the object that names it; a missing Secret does not block the object', async () => {
  const here = await open({}, naming('a', 'other'));
  have(here, secret('other'), secret('second'));
  await here.subscription.fill();
  const before = here.told.length;
  await emit(here, MAPS, 'MODIFIED', naming('a', 'second'));
  await untilTold(here, 'maps + a');
  await emit(here, MAPS, 'MODIFIED', naming('a', 'none'));
  await emit(here, MAPS, 'ADDED', naming('b', 'x,y'));
  await untilTold(here, 'maps + b', 'secrets = ', 'maps + a');
  expect(here.told.slice(before)).toEqual([
    'secrets = second',
    'maps + a',
    'maps + b',
    'secrets = ',
    'maps + a',
  ]);
});

test('does not block an object when its plugin fails, nor for ever when the server does not answer', async () => {
  const here = await scriptedHarness(
    { maps: coreWatch('configmaps'), secrets: coreWatch('secrets') },
    {
      secrets({ metadata: { name } }) {
        if (name === 'bad') throw new Error('no');
        return [{ namespace: 'n', name }];
      },
    },
  );
  here.collections[MAPS] = [object('bad')];
  await here.subscription.fill();
  await emit(here, MAPS, 'MODIFIED', object('bad', { data: {} }));
  await untilTold(here, 'maps + bad');
  here.answer = ({ path }) => (path === IN_N ? [500, status(500, 'InternalError')] : undefined);
  await emit(here, MAPS, 'ADDED', object('late'));
  await vi.waitFor(() => expect(here.selectors).toContain(byName('late')), soon);
  expect(here.told.at(-1)).toBe('maps + bad');
  await untilTold(here, 'maps + late');
});

test('is dropped when the object that names it becomes foreign', async () => {
  const own: ObjectInterest['own'] = {
    by: { apiVersion: 'v1', resources: 'namespaces' },
    rule: ({ length }) => ({ key: `${length}`, keep: () => length > 0 }),
  };
  const watches = { maps: coreWatch('configmaps'), secrets: coreWatch('secrets') };
  const here = await scriptedHarness(watches, { own });
  here.collections[MAPS] = [naming('a', 'other')];
  here.collections['/api/v1/namespaces'] = [object('n')];
  have(here, secret('other'));
  await here.subscription.fill();
  // What was to be looked at after the fill has been.
  await emit(here, MAPS, 'ADDED', naming('b', 'cert'));
  have(here, secret('other'), secret('cert'));
  await untilTold(here, 'secrets = cert other', 'maps + b');
  here.collections[MAPS] = [];
  await emit(here, '/api/v1/namespaces', 'DELETED', object('n'));
  await untilTold(here, 'maps = ', 'secrets = ');
});

test('stays while it is named, also when it is created again with another type', async () => {
  const here = await open({}, naming('a', 'cert'));
  have(here, secret('cert', TLS), secret('other'));
  await here.subscription.fill();
  // What was to be looked at after the fill has been.
  await emit(here, MAPS, 'ADDED', naming('b', 'other'));
  await untilTold(here, 'secrets = other cert', 'maps + b');
  have(here, secret('cert'), secret('other'));
  await emit(here, SECRETS, 'DELETED', secret('cert', TLS));
  await untilTold(here, 'secrets - cert', 'secrets = other cert');
  await emit(here, IN_N, 'DELETED', secret('cert'));
  await untilTold(here, 'secrets - cert');
  await emit(here, SECRETS, 'ADDED', secret('cert', TLS));
  await untilTold(here, 'secrets + cert');
});

test('is not requested with an invalid name or from an unwatched namespace', async () => {
  const here = await open({ namespaces: ['other'] }, naming('a', 'x'));
  await here.subscription.fill();
  expect(here.selectors).toEqual([BY_TYPE]);
  const there = await open({}, naming('a', 'x,metadata.name!=x'), naming('b', ''), naming('c', '../x'));
  await there.subscription.fill();
  expect(there.selectors).toEqual([BY_TYPE]);
});

test('selected by name is read whatever its type', async () => {
  const here = await open({ fieldSelector: 'metadata.name=other' });
  have(here, secret('other'), secret('cert', TLS));
  await here.subscription.fill();
  expect(here.told.at(-1)).toBe('secrets = other');
  expect(here.selectors).toEqual([`metadata.name=other,${NEVER}`]);
});

test('is read in one watch of all when very many are named, and only the named ones are kept', async () => {
  const names = Array.from({ length: 101 }, (_, index) => `secret-${index}`);
  const here = await open({}, ...names.map((name) => naming(name, name)));
  have(here, secret('cert', TLS), secret('secret-7'), secret('nobodys'));
  await here.subscription.fill();
  expect(here.told.at(-1)).toBe('secrets = secret-7 cert');
  expect(here.selectors).toEqual([BY_TYPE, `type!=${TLS},${NEVER}`]);

  // A further name costs one small request, and the watch goes on.
  await emit(here, MAPS, 'ADDED', naming('more', 'nobodys'));
  await untilTold(here, 'secrets = secret-7 nobodys cert', 'maps + more');
  expect(here.selectors.slice(2)).toEqual([byName('nobodys')]);
  await vi.waitFor(() => {
    here.event(SECRETS, 'MODIFIED', { ...secret('nobodys'), data: { x: 'eA==' } });
    expect(here.told.at(-1)).toBe('secrets + nobodys');
  }, soon);
  await emit(here, MAPS, 'DELETED', naming('more', 'nobodys'));
  await untilTold(here, 'secrets = secret-7 cert');
  expect(here.lists(SECRETS)).toBe(2);
});

test('is not asked for by name from a watch of certificates', async () => {
  const here = await open({ fieldSelector: `type=${TLS}` }, naming('a', 'other'));
  await here.subscription.fill();
  expect(here.selectors).toEqual([BY_TYPE]);
});

test('is read before admission judges the first object that names it', async () => {
  const here = await open();
  have(here, secret('other'));
  await here.subscription.fill();
  const maps = { group: '', version: 'v1', resource: 'configmaps' };
  await Promise.all(['other', 'other', 'none'].map((of) => here.interests.readNamed(maps, naming('a', of))));
  expect(here.told.at(-1)).toBe('secrets = other');
  expect(here.selectors).toEqual([BY_TYPE, byName('other'), byName('none')]);
});

test.each([1, 101])('of ConfigMaps, a watch with onlyNamed has the %i that objects name', async (count) => {
  const names = Array.from({ length: count }, (_, index) => `map-${index}`);
  const here = await scriptedHarness(
    { owners: coreWatch('namespaces'), maps: { ...coreWatch('configmaps'), onlyNamed: true } },
    { resources: 'namespaces', configMaps: ({ metadata }) => [{ namespace: 'n', name: metadata.name }] },
  );
  here.collections['/api/v1/namespaces'] = names.map((name) => object(name));
  const maps = ['map-0', 'later', 'dashboard'].map((name) => object(name));
  here.collections[MAPS] = here.collections['/api/v1/namespaces/n/configmaps'] = maps;
  await here.subscription.fill();
  expect(here.told.at(-1)).toBe('maps = map-0');
  await emit(here, '/api/v1/namespaces', 'ADDED', object('later'));
  await untilTold(
    here,
    expect.stringMatching(/^maps = (later map-0|map-0 later)$/) as string,
    'owners + later',
  );
  expect(here.lists(MAPS)).toBe(count > 100 ? 1 : 0);
});

test('objects and their Secrets come and go with the labels of their namespace', async () => {
  const selected = { namespaceSelector: 'ingress=public' };
  const here = await scriptedHarness({
    maps: { ...coreWatch('configmaps'), ...selected },
    secrets: { ...coreWatch('secrets'), ...selected },
  });
  here.collections[MAPS] = [naming('a', 'other')];
  have(here, secret('other'));
  await here.subscription.fill();
  expect(new Set(here.told)).toEqual(new Set(['maps = ', 'secrets = ']));
  await emit(here, '/api/v1/namespaces', 'ADDED', object('n'));
  await untilTold(here, 'secrets = other', 'maps + a');
  await emit(here, '/api/v1/namespaces', 'DELETED', object('n'));
  await untilTold(here, 'maps - a', 'secrets - other', 'secrets = ');
  expect(here.lists(MAPS)).toBe(1);
});
