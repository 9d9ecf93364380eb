import { setTimeout as pause } from 'node:timers/promises';
import { middleOf, type BenchResult } from '../bench.ts';
import type { Installation } from './installation.ts';
import { untilAtRest } from './rest.ts';

export interface Counts {
  readonly samples: number;
  readonly burst: number;
}

/** The render finds the first mistake, and HAProxy the others. */
const MISTAKES = [
  { 'haproxy-haptic.org/timeout-request': 'soon' },
  { 'haproxy-haptic.org/backend-snippet': 'no-such-keyword' },
  { 'haproxy-haptic.org/backend-snippet': 'balance wrongly' },
];

/** Lets the render gate's check of one change end before the next change. */
const restAfter = (checkMs: number): Promise<void> => pause(500 + 1.5 * checkMs);

const ms = (name: string, value: number): BenchResult => ({ name, value, unit: 'ms' });

const inChecks = (name: string, value: number, checkMs: number): BenchResult => ({
  ...ms(name, value),
  ratio: value / checkMs,
});

/** New Ingresses one by one, then many at once. The baseline is a bare `haproxy -c`, which is measured between the writes. */
export async function measureWrites(
  installation: Installation,
  { samples, burst }: Counts,
): Promise<readonly BenchResult[]> {
  const checks = [...(await installation.bareChecks(3))];
  const [written, served]: [number[], number[]] = [[], []];
  for (const [index, name] of (await installation.newServices(samples)).entries()) {
    await restAfter(middleOf(checks));
    const start = performance.now();
    await installation.write(name);
    written.push(performance.now() - start);
    await installation.served(name);
    served.push(performance.now() - start);
    if (index % 5 !== 4) continue;
    await restAfter(middleOf(checks));
    checks.push(...(await installation.bareChecks(2)));
  }
  const checkMs = middleOf(checks);
  const { denied, servedMs } = await writeAtOnce(installation, burst, new Map());
  return [
    ms('bare `haproxy -c`', checkMs),
    inChecks('a new Ingress is written', middleOf(written), checkMs),
    inChecks('a new Ingress is served', middleOf(served), checkMs),
    inChecks(`${burst} at once are served`, servedMs, checkMs),
    { name: `${burst} at once: denied`, value: denied.length, unit: '' },
  ];
}

/** Many Ingresses at once, with invalid ones among them. It needs `settings.features.snippets`. */
export async function measureMistakes(
  installation: Installation,
  { burst }: Counts,
): Promise<readonly BenchResult[]> {
  await installation.untilAdmitted({ 'haproxy-haptic.org/backend-snippet': 'timeout server 3s' });
  const checkMs = middleOf(await installation.bareChecks(3));
  const mistakes = new Map(
    MISTAKES.map((mistake, index) => [Math.floor(((index + 0.5) * burst) / MISTAKES.length), mistake]),
  );
  const { denied, servedMs } = await writeAtOnce(installation, burst, mistakes);
  const invalid = denied.filter((index) => mistakes.has(index)).length;
  const name = `with ${mistakes.size} invalid ones`;
  return [
    inChecks(`${name}: the others are served`, servedMs, checkMs),
    { name: `${name}: invalid ones admitted`, value: mistakes.size - invalid, unit: '' },
    { name: `${name}: valid ones denied`, value: denied.length - invalid, unit: '' },
  ];
}

/** @param annotations By the index of the Ingress. */
async function writeAtOnce(
  installation: Installation,
  count: number,
  annotations: ReadonlyMap<number, object>,
) {
  const names = await installation.newServices(count);
  await untilAtRest();
  const start = performance.now();
  const writes = await Promise.allSettled(
    names.map((name, index) => installation.write(name, annotations.get(index))),
  );
  const writtenMs = performance.now() - start;
  const denied = [...names.keys()].filter((index) => writes[index]!.status === 'rejected');
  for (const [index, name] of names.entries()) if (!denied.includes(index)) await installation.served(name);
  const servedMs = performance.now() - start;
  console.error(`  ${count} writes were answered after ${Math.round(writtenMs)} ms`);
  for (const write of writes.filter((one) => one.status === 'rejected').slice(0, 5))
    console.error(`  ${String(write.reason)}`);
  return { denied, servedMs };
}
