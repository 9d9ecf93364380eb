import { Command, InvalidArgumentError, Option } from 'commander';
import { cleanUp } from '../../../test/haproxy/cleanup.ts';
import { observe, type ObserveOptions } from './observe.ts';

function positive(text: string): number {
  if (!(Number(text) > 0)) throw new InvalidArgumentError('Expected a number above 0.');
  return Number(text);
}

const flags = new Command('npm run bench -- memory')
  .description(
    'Measures the memory and the event loop of a controller under steady changes. Needs root and iproute2.',
  )
  .option('--routes <number>', 'sites in the cluster', (text) => Math.ceil(positive(text)), 3000)
  .option('--minutes <number>', 'duration of the changes', positive, 1)
  .option('--rate <number>', 'changes a second', positive, 2)
  .option('--certificates', 'give each site a certificate', false)
  .option('--no-health-checks', 'check no servers; HAProxy needs a file descriptor for each checked one')
  .addOption(new Option('--output <format>', 'one line a period').choices(['text', 'json']).default('text'))
  .parse(process.argv.slice(3), { from: 'user' })
  .opts<ObserveOptions & { readonly output: 'text' | 'json' }>();

for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => void cleanUp().finally(() => process.exit(130)));

try {
  console.error(`creating ${flags.routes} sites`);
  for await (const row of observe(flags)) {
    const fields = Object.entries(row).map((field) => field.join(' '));
    console.log(flags.output === 'json' ? JSON.stringify(row) : fields.join(', '));
  }
} finally {
  await cleanUp();
}
