import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { memoryLog } from '@haptic/core/testing';
import { expect, test } from 'vitest';
import { parseCases, shippedCases, type Case } from '../../lib/migrate/src/cases/case-table.ts';
import { runCases, type Row } from '../../lib/migrate/src/cases/run-cases.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';

const run = (cases: readonly Case[], haproxy: string): Promise<Row[]> =>
  runCases(cases, { haproxy, log: memoryLog(), signal: new AbortController().signal });
const failed = (rows: readonly Row[]): Row[] => rows.filter(({ outcome }) => outcome === 'failed');

const tables = join(import.meta.dirname, '../data/cases');

forEachVersion(({ binary }) => {
  test("requests get the other controller's answer, or ours", async () => {
    const rows = await run(await shippedCases(), binary);
    expect(failed(rows)).toEqual([]);
    expect(rows).toHaveLength(205);
  });
});

forEachVersion(({ binary }) => {
  // One by one: the cases of a run share a namespace, whose rules without a host affect all its hosts.
  test.each(globSync('*.json', { cwd: tables }))('the table %s holds', async (file) => {
    const cases = parseCases(file, JSON.parse(readFileSync(join(tables, file), 'utf8')));
    expect(failed(await run(cases, binary))).toEqual([]);
  });

  test('the runner notices each kind of wrong answer', async () => {
    const wrong = [
      ...[
        { status: 404 },
        { to: 'app2' },
        { path: '/other' },
        { body: 'other' },
        { headers: { 'content-type': 'text' } },
        { without: ['content-type'] },
        { pod: { host: 'other.test' } },
        { podWithout: ['host'] },
        { statuses: { 200: 2 } },
        { event: '' },
      ].map((expect) => ({ r: 'GET /', expect })),
      { r: 'GET /', times: 50, expect: { share: { app: 0.5 } } },
      { r: 'GET /?header=access-control-allow-origin:*', expect: { status: 200 } },
      { r: 'GET /?cookie=a=b;Secure', expect: { headers: { 'set-cookie': 'a=<value>' } } },
      { r: 'GET /', expect: { status: 200 }, ours: '503 and an Event' },
      { r: 'GET /', expect: { status: 404 }, ours: 'something better' },
    ];
    const objects = [{ host: 'plain.test', paths: [['Prefix', '/', 'app']] }];
    const requests = [{ r: 'GET /', expect: { status: 200, to: 'app' } }, ...wrong];
    const rows = await run(
      parseCases('wrong', { cases: [{ id: 'wrong', controller: 'haptic', objects, requests }] }),
      binary,
    );
    expect(rows.map(({ outcome }) => outcome)).toEqual(['same', ...wrong.map(() => 'failed')]);
  });
}, versionsOfOwnLogic);
