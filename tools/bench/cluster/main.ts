import { Argument, Command, Option } from 'commander';
import { cleanUp } from '../../../test/haproxy/cleanup.ts';
import { supportedVersions } from '../../haproxy/index.ts';
import { count } from '../count.ts';
import { measure, SCENARIOS, type Result } from './measure.ts';
import { writeTable } from './page.ts';
import { haptic, traefik } from './subjects.ts';

interface Flags {
  readonly routes: readonly number[];
  readonly samples: number;
  readonly haproxy: string;
  readonly certificates?: true;
  readonly compare?: true;
  readonly write?: true;
  readonly output: 'text' | 'json';
}

const command = new Command('npm run bench --')
  .description('Measures the time from a real API server to the answers of HAProxy. Needs root and iproute2.')
  .addArgument(new Argument('<scenario...>', 'what to measure').choices(SCENARIOS))
  .option(
    '--routes <numbers>',
    'sites in the cluster, such as 300,3000',
    (text) => text.split(',').map(count),
    [300],
  )
  .option('--samples <number>', 'changes to measure', count, 100)
  .addOption(new Option('--haproxy <version>', 'branch of HAProxy').choices(supportedVersions).default('3.4'))
  .option('--certificates', 'give each site a certificate')
  .option('--compare', 'measure Traefik, too')
  .option('--write', 'write the table of docs/project/performance.md')
  .addOption(
    new Option('--output <format>', 'json: one object a line').choices(['text', 'json']).default('text'),
  )
  .parse();
const flags = command.opts<Flags>();
const scenarios = SCENARIOS.filter((name) => command.args.includes(name));
if (flags.compare && (scenarios.includes('corpus') || flags.certificates))
  command.error('error: --compare works neither with corpus nor with --certificates');

for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => void cleanUp().finally(() => process.exit(130)));

const results: Result[] = [];
for (const subject of [haptic(flags.haproxy), ...(flags.compare ? [traefik] : [])]) {
  for (const routes of flags.routes) {
    console.error(`measuring ${subject.name} with ${routes} sites`);
    await using _cleanup = { [Symbol.asyncDispose]: cleanUp };
    results.push(
      ...(await measure(subject, {
        scenarios,
        routes,
        samples: flags.samples,
        certificates: flags.certificates ?? false,
      })),
    );
  }
}
const ordered = scenarios.flatMap((name) => results.filter(({ scenario }) => scenario === name));
if (flags.output === 'json') for (const result of ordered) console.log(JSON.stringify(result));
else console.table(ordered);
if (flags.write) await writeTable(ordered);
