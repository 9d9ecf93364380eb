import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { BenchResult, RunBench } from './bench.ts';
import { printResults, writeResults } from './result-table.ts';

/** `npm run bench [-- NAME [SIZE…] [CASE…]]` runs all benches, or those with NAME in their file name, with these sizes and cases only. */
const [wanted = '', ...words] = process.argv.slice(2).filter((word) => word !== '--write');
const { sizes, cases } = Object.groupBy(words, (word) => (/^\d/.test(word) ? 'sizes' : 'cases'));

const files = (await readdir(import.meta.dirname)).filter((name) => name.endsWith('.bench.ts')).sort();
const results: BenchResult[] = [];
for (const file of files.filter((name) => name.includes(wanted))) {
  const { run } = (await import(join(import.meta.dirname, file))) as { readonly run: RunBench };
  results.push(...(await run(sizes?.map(Number), cases)));
}
printResults(results);
if (process.argv.includes('--write'))
  await writeResults(wanted, results, `npm run bench -- ${process.argv.slice(2).join(' ')}`);
