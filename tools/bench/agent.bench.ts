import { setTimeout as sleep } from 'node:timers/promises';
import type { DeployPlan, Rendered } from '@haptic/core/contract';
import { exchange } from '../../agent/src/haproxy/exchange.ts';
import { ingressClass } from '../../test/support/objects.ts';
import { benchController } from './agent/bench-controller.ts';
import { BenchPod } from './agent/bench-pod.ts';
import { groups, type Group } from './agent/cases.ts';
import { now, startProbe } from './agent/probe.ts';
import { compared, middleOf, type BenchResult } from './bench.ts';

/** Between two changes, so that caches of the processor are as cold as in an installation, milliseconds. */
const PAUSE_MS = 50;

async function timed(work: () => Promise<unknown>): Promise<number> {
  const start = now();
  await work();
  return now() - start;
}

/** Sets the renewed certificates once more, by bare commands in one write. */
function bareRenewal({ workerSocket }: BenchPod, { ops }: DeployPlan, { files }: Rendered): Promise<number> {
  const lines = ops
    .flatMap((op) => (op.op === 'cert.set' ? op.path : []))
    .map(
      (path) =>
        `set ssl cert ${path} <<%\n${Buffer.from(files.read(path)).toString()}%\ncommit ssl cert ${path}\n`,
    );
  return timed(async () => {
    const reply = await exchange(workerSocket, `prompt\n${lines.join('')}quit`, { timeoutMs: 60_000 });
    if (reply.match(/Success!/g)?.length !== lines.length) throw new Error(`HAProxy says: ${reply}`);
  });
}

async function* measure(pod: BenchPod, { objects, cases }: Group, size: number): AsyncGenerator<BenchResult> {
  await using probe = await startProbe();
  await using controller = await benchController(pod);
  const [former, origin] = probe.origins;
  const names = Array.from({ length: size }, (_, index) => `app-${index}`);
  const first = await controller.prepare([ingressClass, ...names.flatMap((name) => objects(name, former))]);
  const firstMs = await timed(first.deploy);
  for (const each of cases) {
    const times = { served: [] as number[], answered: [] as number[], bare: [] as number[] };
    for (let round = 0; round < each.rounds; round += 1) {
      const { objects, site, certificate } = each.change(names[(round * 7919) % size]!, origin, round);
      const { deploy, plan, rendered } = await controller.prepare(objects);
      await sleep(PAUSE_MS);
      const wanted =
        certificate === undefined ? { port: pod.port, origin } : { port: pod.tlsPort, certificate };
      const watch = await probe.watch({ host: `${site}.example.test`, ...wanted });
      const start = now();
      times.answered.push(await timed(deploy));
      times.served.push((await watch.served) - start);
      if (certificate !== undefined) times.bare.push(await bareRenewal(pod, plan, rendered));
    }
    const served = { name: `${each.name}, served`, value: middleOf(times.served), unit: 'ms' };
    yield times.bare.length > 0 ? compared(served, middleOf(times.bare)) : served;
    yield { name: `${each.name}, answered`, value: middleOf(times.answered), unit: 'ms' };
  }
  const reloadMs = await timed(() => exchange(pod.masterSocket, 'reload', { timeoutMs: 60_000 }));
  yield compared({ name: 'first apply', value: firstMs, unit: 'ms' }, reloadMs);
}

/** `npm run bench -- agent [SITES…] [GROUP…]`: from the hook `deploy` to HAProxy. */
export async function run(
  sizes?: readonly number[],
  wanted: readonly string[] = Object.keys(groups),
): Promise<BenchResult[]> {
  const unknown = wanted.find((name) => !Object.hasOwn(groups, name));
  if (unknown !== undefined)
    throw new Error(`no group is named "${unknown}"; known: ${Object.keys(groups).join(', ')}`);
  if (sizes?.some((size) => size < 100)) throw new Error('expected at least 100 sites');
  const results: BenchResult[] = [];
  for (const name of wanted) {
    for (const size of sizes ?? groups[name]!.sizes) {
      await using pod = await BenchPod.start(groups[name]!.version);
      const rows = await Array.fromAsync(measure(pod, groups[name]!, size));
      console.error(`measured ${name} with ${size} sites`);
      results.push(...rows.map((row) => ({ ...row, name: `${name}: ${row.name}`, column: `${size} sites` })));
    }
  }
  return results;
}
