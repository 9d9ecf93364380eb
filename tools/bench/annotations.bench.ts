import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { KINDS, measure, type Measured } from './annotations/measure.ts';
import { middleOf, type BenchResult } from './bench.ts';

type Measure = (count: number, kind: string) => Measured | Promise<Measured>;

/** A controller renders for the first time before V8 has optimised any code. The ratios differ, so both states are measured. */
const PROCESSES: Readonly<Record<string, Measure>> = {
  new(count, kind) {
    const script = join(import.meta.dirname, 'annotations/measure.ts');
    const args = [...process.execArgv, script, String(count), kind];
    return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as Measured;
  },
  warm: measure,
};

const FIGURES = [
  ['first', 'first render', 'ms'],
  ['later', 'render after one more', 'ms'],
  ['heap', 'heap', 'MiB'],
] as const;

/** The speed of a machine drifts. So each annotated run is compared with the mean of the plain runs before and after it. */
async function compare(
  count: number,
  rounds: number,
  kind: string,
  state: string,
): Promise<readonly BenchResult[]> {
  const once = PROCESSES[state]!;
  if (state === 'warm') await once(count, kind);
  const plain = [await once(count, 'plain')];
  const annotated: Measured[] = [];
  while (annotated.length < rounds) {
    annotated.push(await once(count, kind));
    plain.push(await once(count, 'plain'));
  }
  return FIGURES.map(([figure, what, unit]) => ({
    name: `${count} Ingresses, ${kind} annotations, ${state} process: ${what}`,
    unit,
    value: middleOf(annotated.map((one) => one[figure])),
    baseline: middleOf(plain.map((one) => one[figure])),
    ratio: middleOf(
      annotated.map((one, at) => (2 * one[figure]) / (plain[at]![figure] + plain[at + 1]![figure])),
    ),
  }));
}

/** Annotated Ingresses beside plain ones, from the store to the plan: `annotations [INGRESSES [ROUNDS]] [equal|mixed] [new|warm]`. */
export async function run(
  [count = 3_000, rounds = 15]: readonly number[] = [],
  cases: readonly string[] = [],
): Promise<readonly BenchResult[]> {
  const kinds = Object.keys(KINDS).filter((name) => name !== 'plain');
  const known = [...kinds, ...Object.keys(PROCESSES)];
  const unknown = cases.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`no case is named "${unknown}"; known: ${known.join(', ')}`);
  const chosen = (names: readonly string[]): readonly string[] => {
    const named = names.filter((name) => cases.includes(name));
    return named.length > 0 ? named : names;
  };
  const results: BenchResult[] = [];
  for (const kind of chosen(kinds))
    for (const state of chosen(Object.keys(PROCESSES)))
      results.push(...(await compare(count, rounds, kind, state)));
  return results;
}
