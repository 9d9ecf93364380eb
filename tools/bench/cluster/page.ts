import { readFile, writeFile } from 'node:fs/promises';
import { availableParallelism, cpus } from 'node:os';
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { SCENARIOS, type Result, type Scenario } from './measure.ts';

const PAGE = join(import.meta.dirname, '../../../docs/project/performance.md');
const TABLE = /(?<=<!-- bench -->)[^]*(?=<!-- \/bench -->)/;

/** Writes the table of docs/project/performance.md. Rows of other scenarios, controllers or sizes stay if they are from the same hardware. */
export async function writeTable(results: readonly Result[]): Promise<void> {
  const page = await readFile(PAGE, 'utf8');
  const source = `Written by \`npm run bench -- SCENARIO --write\` on ${availableParallelism()} cores of ${cpus()[0]?.model}.`;
  const columns = Object.keys(results[0]!) as (keyof Result)[];
  const known = page.includes(source) ? rowsOf(TABLE.exec(page)![0]) : [];
  const measured = results.map((result) => columns.map((name) => String(result[name] ?? '')));
  const byKey = new Map([...known, ...measured].map((row) => [keyOf(row), row]));
  const rows = [...byKey.keys()].toSorted().map((key) => byKey.get(key)!);
  const lines = [columns, columns.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`);
  const text = page.replace(TABLE, () => `\n\n${lines.join('\n')}\n\n${source}\n\n`);
  await writeFile(PAGE, await format(text, { ...(await resolveConfig(PAGE)), filepath: PAGE }));
}

function rowsOf(table: string): readonly string[][] {
  const lines = table.split('\n').filter((line) => line.startsWith('|'));
  return lines.slice(2).map((line) => line.split(/ *\| */).slice(1, -1));
}

function keyOf([scenario, controller, routes = '']: readonly string[]): string {
  return `${SCENARIOS.indexOf(scenario as Scenario)} ${controller} ${routes.padStart(6)}`;
}
