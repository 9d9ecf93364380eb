/** Writes the generated libraries of the chart: `npm run libraries`. A test keeps them in step with their sources. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generatedLibraries } from './generate.ts';

for (const [path, text] of generatedLibraries()) {
  const file = join(import.meta.dirname, '../..', path);
  if (existsSync(file) && readFileSync(file, 'utf8') === text) continue;
  writeFileSync(file, text);
  console.log(`wrote ${path}`);
}
