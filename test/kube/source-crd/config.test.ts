import { createObject, deleteObject, getObject, replaceObject } from '@haptic/kube';
import type { KubeObject } from '@haptic/core/contract';
import { beforeAll, describe, expect, test } from 'vitest';
import { forEachCluster, minorsOfOwnLogic, proxyTo } from '../../cluster/index.ts';
import { until } from '../../haproxy/until.ts';
import { configs, libraries, sharedDefinitions } from '../definitions.ts';
import { sourceHarness, type SourceHarness as World } from './harness.ts';

const refs = (...names: readonly string[]): object => ({
  libraryRefs: names.map((name) => ({ name, revision: `${name}-1` })),
});

async function library(harness: World, name: string, spec: object = {}): Promise<KubeObject> {
  const metadata = { name, namespace: harness.namespace };
  return createObject(harness.api, libraries, { metadata, spec: { revision: `${name}-1`, ...spec } });
}

async function config(harness: World, spec: object, name = 'haptic'): Promise<KubeObject> {
  return createObject(harness.api, configs, { metadata: { name, namespace: harness.namespace }, spec });
}

async function edit(harness: World, resource: typeof configs, name: string, spec: object): Promise<void> {
  const key = { resource, namespace: harness.namespace, name };
  const live = await getObject(harness.api, key);
  await replaceObject(harness.api, key, { ...live, spec });
}

forEachCluster((cluster) => {
  beforeAll(() => sharedDefinitions(cluster().api));

  const harness = (): Promise<World & AsyncDisposable> => sourceHarness(cluster());

  /** The config set of the source, or its error. */
  const loaded = async ({ source }: World): Promise<readonly string[] | string> =>
    source.load().then(
      (sources) => sources.map(({ kind, name }) => `${kind} ${name}`),
      (error: Error & { reason?: string }) => `${error.reason ?? error.name}: ${error.message}`,
    );

  const untilLoaded = (harness: World, wanted: readonly string[] | RegExp): Promise<unknown> =>
    until(
      async () => {
        const answer = await loaded(harness);
        expect(answer).toEqual(wanted instanceof RegExp ? expect.stringMatching(wanted) : wanted);
        return true;
      },
      { what: `the source says ${String(wanted)}`, deadlineMs: 20_000 },
    );

  describe('the config set', () => {
    test('has the libraries in the order of the references, and the config last', async () => {
      await using here = await harness();
      for (const name of ['a', 'b', 'unused']) await library(here, name);
      await config(here, refs('b', 'a'));
      await config(here, refs('a'), 'of-another-installation');
      await untilLoaded(here, ['library b', 'library a', 'config haptic']);
    });

    test('does not report the first lists as a change', async () => {
      await using here = await harness();
      await untilLoaded(here, /there is no HAProxyTemplateConfig/);
      expect(here.source.configChanges()).toBe(0);
      await config(here, refs('a'));
      await until(() => here.source.configChanges() > 0);
    });

    test('names missing libraries', async () => {
      await using here = await harness();
      await untilLoaded(here, /^Refused: there is no HAProxyTemplateConfig "haptic" in the namespace test-/);
      await library(here, 'base');
      await config(here, refs('bas'));
      await untilLoaded(
        here,
        /^LibraryMissing: spec\.libraryRefs\.0\.name: library "bas" is missing.*"base"/,
      );
    });

    test('is incomplete until every library has the referenced revision', async () => {
      await using here = await harness();
      await library(here, 'a');
      await library(here, 'b');
      await config(here, refs('a', 'b'));
      await untilLoaded(here, ['library a', 'library b', 'config haptic']);
      await edit(here, libraries, 'a', { revision: 'a-2', templateSnippets: { s: { template: 'new' } } });
      await untilLoaded(here, /^RevisionMismatch: .*library "a" has revision "a-2", .* refers to "a-1"/);
      await edit(here, configs, 'haptic', {
        libraryRefs: [
          { name: 'a', revision: 'a-2' },
          { name: 'b', revision: 'b-1' },
        ],
      });
      await untilLoaded(here, ['library a', 'library b', 'config haptic']);
      await deleteObject(here.api, { resource: libraries, namespace: here.namespace, name: 'b' });
      await untilLoaded(here, /^LibraryMissing/);
    });

    test('accepts a manual edit under the same revision', async () => {
      await using here = await harness();
      await library(here, 'a');
      await config(here, refs('a'));
      await untilLoaded(here, ['library a', 'config haptic']);
      const before = here.source.configChanges();
      await edit(here, libraries, 'a', { revision: 'a-1', settings: { by: 'hand' } });
      await until(() => here.source.configChanges() > before);
      await until(async () => {
        const [a] = await here.source.load();
        return (a!.spec as { settings?: { by?: string } }).settings?.by === 'hand';
      });
    });

    test('counts restarted watches', async () => {
      const { proxy, through } = await proxyTo(cluster());
      await using here = await sourceHarness(cluster(), { through });
      await library(here, 'a');
      await config(here, refs('a'));
      await untilLoaded(here, ['library a', 'config haptic']);
      const { meter } = here.source;
      const counted = (watch: string): number =>
        meter.value('haptic_watch_restarts_total', { watch, cause: 'error' });
      await until(
        () => {
          // A cut before a watch is open ends nothing that counts as one.
          proxy.cut();
          return counted(configs.resource) > 0 && counted(libraries.resource) > 0;
        },
        { deadlineMs: 30_000, what: 'both watches of the configuration are counted' },
      );
    });

    test('ignores changes of the status', async () => {
      await using here = await harness();
      await config(here, { ...refs('a') });
      await untilLoaded(here, /^LibraryMissing/);
      const before = here.source.configChanges();
      const key = { resource: configs, namespace: here.namespace, name: 'haptic' };
      const live = await getObject(here.api, key);
      const path = `/apis/${configs.apiVersion}/namespaces/${here.namespace}/${configs.resource}/haptic/status`;
      await here.api.json({ method: 'PUT', path, body: { ...live, status: { observedGeneration: 1 } } });
      // A later change on the same watch shows that the previous one was handled.
      await edit(here, configs, 'haptic', refs('b'));
      await untilLoaded(here, /"b" is missing/);
      expect(here.source.configChanges()).toBe(before + 1);
    });
  });
}, minorsOfOwnLogic);
