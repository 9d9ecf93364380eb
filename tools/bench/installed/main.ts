import { Command, Option } from 'commander';
import { cleanUp } from '../../../test/haproxy/cleanup.ts';
import type { BenchResult } from '../bench.ts';
import { count } from '../count.ts';
import { printResults, writeResults } from '../result-table.ts';
import { Installation } from './installation.ts';
import { measureMistakes, measureWrites, type Counts } from './measure.ts';

interface Flags extends Counts {
  readonly routes: number;
  readonly only?: 'plain' | 'certificates';
  readonly write?: true;
  readonly output: 'text' | 'json';
}

const flags = new Command('npm run bench -- installed')
  .description("Measures new Ingresses with the chart's defaults on a node, admission included. Needs root.")
  .option('--routes <number>', 'sites in the cluster', count, 3_000)
  .option('--samples <number>', 'single writes', count, 15)
  .option('--burst <number>', 'writes at once', count, 100)
  .addOption(new Option('--only <sites>', 'one kind of sites').choices(['plain', 'certificates']))
  .option('--write', 'write the table of docs/project/performance.md')
  .addOption(
    new Option('--output <format>', 'json: one object a line').choices(['text', 'json']).default('text'),
  )
  .parse(process.argv.slice(3), { from: 'user' })
  .opts<Flags>();

for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => void cleanUp().finally(() => process.exit(130)));

const results: BenchResult[] = [];
const log = (line: string): void => console.error(`${Math.round(performance.now() / 1000)} s: ${line}`);

function note(column: string, measured: readonly BenchResult[]): void {
  for (const { name, value, unit } of measured) log(`${column}: ${name}: ${Math.round(value)} ${unit}`);
  results.push(...measured.map((result) => ({ ...result, column })));
}

if (flags.only !== 'plain') {
  await using _cleanup = { [Symbol.asyncDispose]: cleanUp };
  const installation = await Installation.open({ sites: flags.routes, certificates: true }, log);
  note('a certificate each', await measureWrites(installation, flags));
  await installation.helm('upgrade', { config: { settings: { features: { snippets: true } } } });
  note('a certificate each', await measureMistakes(installation, flags));
  await installation.helm('upgrade', { webhook: { skipUnchangedCertificates: true } });
  note('with `skipUnchangedCertificates`', await measureWrites(installation, flags));
}
if (flags.only !== 'certificates') {
  await using _cleanup = { [Symbol.asyncDispose]: cleanUp };
  const installation = await Installation.open({ sites: flags.routes, certificates: false }, log);
  note('no certificates', await measureWrites(installation, flags));
}

if (flags.output === 'json') for (const result of results) console.log(JSON.stringify(result));
else printResults(results);
if (flags.write)
  await writeResults('installed', results, `npm run bench -- ${process.argv.slice(2).join(' ')}`);
