import { Bench } from 'tinybench';

export interface BenchResult {
  readonly name: string;
  /** Tells results of the same name apart. */
  readonly column?: string;
  readonly value: number;
  readonly unit: string;
  /** The number to compare with, in the same unit. */
  readonly baseline?: number;
  /** `value` divided by `baseline`. */
  readonly ratio?: number;
}

/** The function `run` of each `*.bench.ts`. Benches with several sizes take a selection of them. */
export type RunBench = (
  sizes?: readonly number[],
  cases?: readonly string[],
) => Promise<readonly BenchResult[]>;

export function compared(result: BenchResult, baseline: number): BenchResult {
  return { ...result, baseline, ratio: result.value / baseline };
}

export function middleOf(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1]!;
}

/** The median time of one call in milliseconds, without the first calls, before V8 has compiled the code. */
export async function median(name: string, call: () => unknown, { ms = 1_000 } = {}): Promise<BenchResult> {
  const bench = new Bench({ time: ms, warmupTime: ms / 4 });
  bench.add(name, call);
  const [task] = await bench.run();
  const result = task!.result;
  if (result.state !== 'completed') {
    throw new Error(`bench "${name}" did not complete`, {
      cause: 'error' in result ? result.error : undefined,
    });
  }
  return { name, value: result.latency.p50, unit: 'ms' };
}
