import { readFile, writeFile } from 'node:fs/promises';
import { availableParallelism, cpus } from 'node:os';
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import type { BenchResult } from './bench.ts';

const PAGE = join(import.meta.dirname, '../../docs/project/performance.md');

const round = (value: number): string => value.toFixed(value < 100 ? 1 : 0);

function precise(value: number): string {
  return value >= 100 ? value.toFixed(0) : value.toPrecision(3);
}

function row({ name, column, value, unit, baseline, ratio }: BenchResult): Record<string, string> {
  return {
    name: column === undefined ? name : `${name}, ${column}`,
    value: `${precise(value)} ${unit}`,
    baseline: baseline === undefined ? '' : `${precise(baseline)} ${unit}`,
    ratio: ratio === undefined ? '' : precise(ratio),
  };
}

export function printResults(results: readonly BenchResult[]): void {
  console.table(Object.fromEntries(results.map((result, index) => [index + 1, row(result)])));
}

function cell(result: BenchResult | undefined): string {
  if (result === undefined) return '';
  if (result.unit === '') return String(result.value);
  const { value, unit, baseline, ratio } = result;
  const remark = baseline === undefined ? ratio && `${ratio.toFixed(2)} ×` : round(baseline);
  return `${round(value)} ${unit}${remark ? ` (${remark})` : ''}`;
}

/** Replaces the text between `<!-- NAME -->` and `<!-- /NAME -->` in docs/project/performance.md. */
export async function writeResults(
  bench: string,
  results: readonly BenchResult[],
  command: string,
): Promise<void> {
  const page = await readFile(PAGE, 'utf8');
  const mark = `<!-- ${bench} -->`;
  const [from, to] = [page.indexOf(mark), page.indexOf(`<!-- /${bench} -->`)];
  if (from === -1 || to < from) throw new Error(`${PAGE} has no table marked ${mark}`);
  const columns = [...new Set(results.map(({ column }) => column))];
  const rows = [...Map.groupBy(results, ({ name }) => name)].map(([name, found]) => [
    name,
    ...columns.map((wanted) => cell(found.find(({ column }) => column === wanted))),
  ]);
  const lines = [['measured', ...columns], ['---', ...columns.map(() => '--:')], ...rows];
  const table = lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
  const source = `Written by \`${command}\` on ${availableParallelism()} cores of ${cpus()[0]?.model}.`;
  const text = [page.slice(0, from) + mark, table, source, page.slice(to)].join('\n\n');
  await writeFile(PAGE, await format(text, { ...(await resolveConfig(PAGE)), filepath: PAGE }));
}
