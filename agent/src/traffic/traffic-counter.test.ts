import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Losses } from './losses.ts';
import { routeSeries } from './route-series.ts';
import { TrafficCounter } from './traffic-counter.ts';

function newFile(): string {
  const folder = mkdtempSync(join(tmpdir(), 'haptic-losses-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return join(folder, 'records.json');
}

const record = (route: string, status = 200, method = 'GET', cause = '-'): string =>
  `~@1 r0 7 0 ${route} ${status} ${method} -- 0 0 3 4 100 200 ${cause} - -`;
const file = (...ids: string[]): Buffer =>
  Buffer.from(ids.map((id) => `1:i80/${id}.test/ ${id},Ingress,shop,${id},${id}.test,%2F,web\n`).join(''));

function counterOf(...ids: string[]): TrafficCounter {
  const counter = new TrafficCounter(new Losses(newFile()), () => {});
  counter.table.setFile(file(...ids));
  return counter;
}
const names = (counter: TrafficCounter): string[] =>
  counter.report().routes.map(({ kind, name }) => name || kind);

test('the counts of a route go a minute after it, and stay if it returns', () => {
  const ids = Array.from({ length: 100 }, (_, index) => `r${index}`);
  const counter = counterOf(...ids);
  counter.count(ids.map((id) => record(id)));
  counter.table.setFile(file('r1'));
  counter.table.sweep(0);
  counter.table.setFile(file('r1', 'r99'));
  counter.table.sweep(59_000);
  expect(names(counter)).toEqual(ids);
  counter.table.sweep(60_000);
  expect([names(counter), counter.lost]).toEqual([['r1', 'r99'], 0]);
});

test('records may come before their labels, and count as lost if these never come', () => {
  const counter = counterOf();
  counter.count([record('early'), record('never'), record('never')]);
  const { cursor, routes } = counter.report();
  expect(routes).toEqual([]);
  counter.table.setFile(file('early'));
  expect(counter.report(cursor).routes).toMatchObject([{ name: 'early', statuses: [0, 1, 0, 0, 0] }]);
  for (const now of [0, 60_000]) counter.table.sweep(now);
  expect([counter.table.rows.size, counter.lost]).toEqual([1, 2]);
});

test('routes beyond the bound share one row, and no client or pod can add series without end', () => {
  const counter = counterOf('a', 'b', 'c', 'd');
  counter.table.maxRoutes = 2;
  counter.settings = { ...counter.settings, nginxMetrics: true };
  counter.count(['-', 'a', 'b', 'c', 'd'].map((id) => record(id)));
  expect(names(counter)).toEqual(['', 'a', 'b', 'Overflow']);
  for (let status = -1; status < 1000; status++)
    counter.count([record('a', status, `M"${status}`, `why"${status}`)]);
  const row = counter.table.rows.get('a')!;
  expect([...routeSeries([row], false)].join('').match(/^haptic/gm)!.length).toBeLessThan(50);
  expect([row.size, row.nginx!.pairs.size <= 29]).toEqual([1002, true]);
});

test('a namespace with many routes leaves rows for others, and for itself again when its routes have gone', () => {
  const ids = Array.from({ length: 200 }, (_, index) => `r${index}`);
  const other = Buffer.from(file('small').toString().replace(',shop,', ',blog,'));
  const counter = counterOf();
  counter.table.maxRoutes = 100;
  counter.table.setFile(Buffer.concat([file(...ids), other]));
  counter.count([...ids, 'small'].map((id) => record(id)));
  expect(names(counter)).toEqual([...ids.slice(0, 80), 'Overflow', 'small']);
  counter.table.setFile(file('late'));
  for (const now of [0, 60_000]) counter.table.sweep(now);
  counter.count([record('late')]);
  expect(names(counter)).toEqual(['Overflow', 'late']);
});

test('many routes share a number of the pairs of ingress-nginx', () => {
  const ids = Array.from({ length: 1000 }, (_, index) => `r${index}`);
  const counter = counterOf(...ids);
  counter.settings = { ...counter.settings, nginxMetrics: true };
  for (let status = 400; status < 420; status++) counter.count(ids.map((id) => record(id, status)));
  expect(new Set(counter.rows().map(({ nginx }) => nginx!.pairs.size))).toEqual(new Set([6]));
});

test('rows with equal labels give their series once', () => {
  const counter = counterOf();
  counter.table.setFile(Buffer.concat([file('a'), Buffer.from(file('a').toString().replace(' a,', ' b,'))]));
  counter.count([record('a'), record('b')]);
  const lines = [...routeSeries(counter.rows(), false)].join('').split('\n');
  expect([counter.rows().length, new Set(lines).size]).toEqual([2, lines.length]);
});

test('other lines are no records', () => {
  const counter = counterOf('a');
  counter.count([
    '',
    'Proxy http stopped',
    '~@1 r0 7',
    `text ${record('a')}`,
    record('a').replace('@1', '@2'),
  ]);
  expect(names(counter)).toEqual([]);
});

test('a record that is overtaken is not lost, and a missing one is', () => {
  const losses = new Losses(newFile());
  for (const numbers of [[1, 3], [2, 6], [7], []]) {
    for (const number of numbers) losses.note('worker', number);
    losses.settle();
    expect(losses.lost).toBe(numbers.includes(3) || numbers.includes(6) ? 0 : 2);
  }
});
