import type { Fixtures } from '@haptic/core/contract';
import { ingress, nginx, renderer, type Annotations } from '../../../test/annotations/fixtures.ts';
import { cleanUp } from '../../../test/haproxy/cleanup.ts';
import { serviceObject, sliceObject } from '../../../test/routing/rules.ts';
import { middleOf } from '../bench.ts';

const CHANGES = 5;

/** Frequent annotations. A third of these Ingresses has a value that no other has. */
const MIXED: readonly ((index: number) => Annotations)[] = [
  (index) => ({ 'proxy-body-size': `${1 + (index % 50)}m`, 'proxy-read-timeout': '300' }),
  () => ({ 'rewrite-target': '/', 'ssl-redirect': 'false' }),
  (index) => ({ 'whitelist-source-range': `10.${index >> 8}.${index & 255}.0/24`, 'limit-rps': '20' }),
  () => ({ 'backend-protocol': 'HTTPS', 'force-ssl-redirect': 'true', affinity: 'cookie' }),
  () => ({ 'auth-type': 'basic', 'auth-secret': 'users' }),
  (index) => ({ 'enable-cors': 'true', 'cors-allow-origin': `https://app-${index}.test` }),
];

export const KINDS: Readonly<Record<string, (index: number) => Annotations>> = {
  plain: () => ({}),
  equal: () => ({ ...MIXED[0]!(0), ...MIXED[2]!(0) }),
  mixed: (index) => MIXED[index % MIXED.length]!(index),
};

function objectsOf(count: number, annotations: (index: number) => Annotations): Fixtures {
  const names = Array.from({ length: count }, (_, index) => ({ namespace: 'shop', name: `app-${index}` }));
  return {
    ingresses: names.map(({ name }, index) => ingress(name, nginx(annotations(index)), { to: name })),
    services: names.map((name) => serviceObject(name)),
    endpointslices: names.map((name) => sliceObject(name, 8080)),
  };
}

async function processorMs(work: () => Promise<unknown>): Promise<number> {
  const before = process.threadCpuUsage();
  await work();
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1000;
}

function heap(): number {
  globalThis.gc!();
  return process.memoryUsage().heapUsed / 2 ** 20;
}

export interface Measured {
  /** Milliseconds of processor time. */
  readonly first: number;
  readonly later: number;
  /** MiB. */
  readonly heap: number;
}

/** Renders Ingresses of one kind with a new store and renderer, then adds some, one at a time. */
export async function measure(count: number, kind: string): Promise<Measured> {
  const { render } = await renderer();
  await render({});
  const empty = heap();
  const objects = objectsOf(count + CHANGES, KINDS[kind]!);
  const upTo = (end: number) => () => render({ ...objects, ingresses: objects['ingresses']!.slice(0, end) });
  const first = await processorMs(upTo(count));
  const used = heap() - empty;
  const later: number[] = [];
  for (let added = 1; added <= CHANGES; added += 1) later.push(await processorMs(upTo(count + added)));
  await cleanUp();
  return { first, later: middleOf(later), heap: used };
}

if (import.meta.main) console.log(JSON.stringify(await measure(Number(process.argv[2]), process.argv[3]!)));
