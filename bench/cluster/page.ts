import { readFile, writeFile } from 'node:fs/promises';
import { availableParallelism, cpus } from 'node:os';
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import type { Result } from './measure.ts';

const PAGE = join(import.meta.dirname, '../../docs/performance.md');
const TABLE = /(?<=<!-- bench -->)[^]*(?=<!-- \/bench -->)/;

/** Replaces the table of docs/performance.md. */
export async function writeTable(results: readonly Result[], command: string): Promise<void> {
  const columns = Object.keys(results[0]!) as (keyof Result)[];
  const rows = [
    columns,
    columns.map(() => '---'),
    ...results.map((result) => columns.map((name) => result[name] ?? '')),
  ];
  const table = rows.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
  const source = `Written by \`${command}\` on ${availableParallelism()} cores of ${cpus()[0]?.model}.`;
  const text = (await readFile(PAGE, 'utf8')).replace(TABLE, () => `\n\n${table}\n\n${source}\n\n`);
  await writeFile(PAGE, await format(text, { ...(await resolveConfig(PAGE)), filepath: PAGE }));
}
