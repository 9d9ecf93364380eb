import { parseArgs } from 'node:util';
import { cleanUp } from '../../../test/haproxy/cleanup.ts';
import { listenersets } from './listener-sets.ts';
import { attached, changes, failover, propagation, scale, type Scenario } from './routes.ts';
import { Testbed } from './testbed.ts';

/** The tests of github.com/howardjohn/gateway-api-bench, each with its number of routes there. */
const SCENARIOS: Readonly<Record<string, readonly [Scenario, routes?: number]>> = {
  attached: [attached, 1000],
  propagation: [propagation, 3000],
  changes: [changes],
  failover: [failover],
  scale: [scale, 5000],
  listenersets: [listenersets],
};

const USAGE = `npm run bench -- gateway [${Object.keys(SCENARIOS).join('|')}…] [--routes N] [--sets 2500] [--samples 20] [--haproxy 3.4]`;

const { values, positionals } = parseArgs({
  args: process.argv.slice(3),
  allowPositionals: true,
  options: {
    routes: { type: 'string' },
    sets: { type: 'string', default: '2500' },
    samples: { type: 'string', default: '20' },
    haproxy: { type: 'string', default: '3.4' },
    help: { type: 'boolean' },
  },
});
const numbers = [values.routes ?? '1', values.sets, values.samples];

if (
  values.help ||
  !positionals.every((name) => name in SCENARIOS) ||
  !numbers.every((text) => /^[1-9]\d*$/.test(text))
) {
  console.error(`usage: ${USAGE}`);
  process.exit(values.help ? 0 : 2);
}

try {
  const testbed = await Testbed.open(values.haproxy);
  for (const [name, [run, usual = 0]] of Object.entries(SCENARIOS)) {
    if (positionals.length > 0 && !positionals.includes(name)) continue;
    const sizes = {
      routes: Number(values.routes ?? usual),
      sets: Number(values.sets),
      samples: Number(values.samples),
    };
    const figures = Object.entries(await run(testbed, sizes));
    console.log(
      `${name}: ${figures.map(([what, value]) => `${what} ${Number(value.toFixed(value < 10 ? 2 : 0))}`).join(', ')}`,
    );
    await testbed.deleteRoutes();
  }
} finally {
  await cleanUp();
}
