import type { Fixtures } from '@haptic/core/contract';
import { ingress, nginx, renderer, type Annotations } from '../test/annotations/world.ts';
import { cleanUp } from '../test/haproxy/cleanup.ts';
import { serviceObject, sliceObject } from '../test/routing/rules.ts';
import { compared, type BenchResult } from './bench.ts';

const ROUNDS = 3;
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

const KINDS: Readonly<Record<string, (index: number) => Annotations>> = {
  plain: () => ({}),
  'with equal annotations': () => ({ ...MIXED[0]!(0), ...MIXED[2]!(0) }),
  'with mixed annotations': (index) => MIXED[index % MIXED.length]!(index),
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

const MEASURES = [
  ['first render', 'ms'],
  ['render after one more', 'ms'],
  ['heap', 'MiB'],
] as const;

async function measure(
  count: number,
  annotations: (index: number) => Annotations,
): Promise<readonly number[]> {
  const { render } = await renderer();
  await render({});
  const empty = heap();
  const objects = objectsOf(count + CHANGES, annotations);
  const upTo = (end: number) => () => render({ ...objects, ingresses: objects['ingresses']!.slice(0, end) });
  const first = await processorMs(upTo(count));
  const used = heap() - empty;
  const later: number[] = [];
  for (let added = 1; added <= CHANGES; added += 1) later.push(await processorMs(upTo(count + added)));
  return [first, middle(later), used];
}

const middle = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1]!;

/** Annotated Ingresses beside plain ones, from the store to the plan: medians of processor time and of the heap in use. */
export async function run([count = 3_000]: readonly number[] = []): Promise<readonly BenchResult[]> {
  const kinds = Object.entries(KINDS).map(([name, annotations]) => ({
    name,
    annotations,
    rounds: [] as (readonly number[])[],
  }));
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const { annotations, rounds } of kinds) rounds.push(await measure(count, annotations));
  }
  await cleanUp();
  const [plain, ...annotated] = kinds;
  return annotated.flatMap(({ name, rounds }) =>
    MEASURES.map(([what, unit], index) => {
      const of = (all: typeof rounds): number => middle(all.map((values) => values[index]!));
      return compared(
        { name: `${count} Ingresses ${name}: ${what}`, value: of(rounds), unit },
        of(plain!.rounds),
      );
    }),
  );
}
