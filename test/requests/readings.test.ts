import { beforeAll, describe, expect, test } from 'vitest';
import { testRows } from '../features/row.ts';
import { echoPort, featureSite, siteOptions, type FeatureSite } from '../features/site.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { hosts, routes } from './reading-cases.ts';

const options = siteOptions(routes, { app: [await echoPort('app')], other: [await echoPort('other')] });

forEachVersion((haproxy) => {
  let site: FeatureSite;
  beforeAll(async () => {
    site = await featureSite(haproxy, options);
  });
  testRows(hosts, () => site);

  describe.each([
    ['refuse', [400, 400, 400, 200]],
    ['allow', [200, 200, 200, 200]],
  ])('settings.ambiguousPaths: %s', (ambiguousPaths, expected) => {
    test('holds for hosts with guards of the same namespace', async () => {
      const own = await featureSite(haproxy, options, { ambiguousPaths });
      const asks = [
        ['beside', '/admin;x'],
        ['beside', '/a;x'],
        ['rules', '/metrics;x'],
        ['foreign', '/a;x'],
      ] as const;
      expect(
        await Promise.all(asks.map(async ([name, path]) => (await own.ask(name, { path })).status)),
      ).toEqual(expected);
      expect((await own.ask('refusing', { path: '/a;x' })).status).toBe(400);
    });
  });
});
