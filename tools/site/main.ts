import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { build } from 'vitepress';
import { brokenLinks } from './links.ts';
import { root } from './pages.ts';
import { serveSite } from './serve.ts';

/** Builds the manual as a site, and checks its links. `SITE_SOURCE` is the address below which the files of the repository are shown. */
const { values } = parseArgs({ options: { out: { type: 'string' }, serve: { type: 'boolean' } } });
const outDir = resolve(values.out ?? join(root, '.site'));
await build(import.meta.dirname, { outDir });

const broken = brokenLinks(outDir);
for (const link of broken) console.error(`broken link in ${link}`);
if (broken.length > 0) process.exitCode = 1;
console.log(`the site is in ${outDir}`);
if (values.serve) console.log(`serving ${(await serveSite(outDir)).url}`);
