import { expect, test } from 'vitest';
import { haproxyBinary } from '../../tools/haproxy/index.ts';
import { ingress, service, slice } from '../support/objects.ts';
import { promise, PromiseSite } from './promise-site.ts';

const [SITES, PROMISES, ROUNDS] = [3_000, 1_000, 45];

const namespaceOf = (index: number) => ({ namespace: `team-${index % 300}` });
const site = (index: number, paths: object = {}) =>
  ingress(`site-${index}`, { ...namespaceOf(index), paths: { '/': `site-${index}`, ...paths } });

/** Without certificates, `haproxy -c` is fastest, so the share of the promises is largest. */
const objects = Array.from({ length: SITES }, (_, index) => {
  const [name, where] = [`site-${index}`, namespaceOf(index)];
  const requests = Object.fromEntries(
    ['/', '/cart', '/cart/pay'].map((path) => [`http://${name}.test${path}`, { service: name }]),
  );
  const promises = index < PROMISES ? [promise(`${where.namespace}/${name}`, requests)] : [];
  return [site(index), service(name, where), slice(name, ['127.0.0.1'], 9, where), ...promises];
}).flat();

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1]!;

async function timed(work: () => Promise<string>, expected: RegExp): Promise<number> {
  const start = performance.now();
  expect(await work()).toMatch(expected);
  return performance.now() - start;
}

test('among 3,000 sites with 1,000 promises, admission takes at most 1.2 times as long as without the plugin', async () => {
  const haproxy = await haproxyBinary('3.4');
  const without = await PromiseSite.start({ haproxy, objects, without: 'impact' });
  const running = await PromiseSite.start({ haproxy, objects });
  await expect.poll(() => running.condition('site-999'), { timeout: 60_000 }).toMatch(/^True/);
  const changes = {
    'a new path of a promised host': [
      (index: number) => site(index, { '/new': `site-${index}` }),
      /^admitted/,
    ],
    "another namespace's longer path": [
      (index: number) =>
        ingress('thief', { namespace: 'thief', host: `site-${index}.test`, paths: { '/cart': 'thief' } }),
      /^denied/,
    ],
  } as const;
  for (const [name, [change, expected]] of Object.entries(changes)) {
    const [plain, promised]: [number[], number[]] = [[], []];
    for (let index = 0; index < ROUNDS; index++) {
      plain.push(await timed(() => without.propose(change(index)), /^admitted/));
      promised.push(await timed(() => running.propose(change(index)), expected));
    }
    const ratio = median(promised) / median(plain);
    console.log(
      `${name}: ${median(promised).toFixed(0)} ms, without the plugin ${median(plain).toFixed(0)} ms, ${ratio.toFixed(2)} times`,
    );
    expect.soft(ratio).toBeLessThanOrEqual(1.2);
  }
  // The first controller takes the config that the second refuses.
  const config = {
    templateSnippets: {
      'frontend-before-own': { template: 'http-request deny if { req.hdr(host) site-999.test }\n' },
    },
  };
  const [plain, promised] = [
    await timed(() => without.configure(config), /^accepted/),
    await timed(() => running.configure(config), /breaks .*site-999/),
  ];
  console.log(`a new config: ${promised.toFixed(0)} ms, without the plugin ${plain.toFixed(0)} ms`);
}, 600_000);
