import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Shapes } from '@haptic/agent/protocol';
import type { Fixtures, KubeObject, StoreView } from '@haptic/core/contract';
import { fixtureView, overlay } from '@haptic/core/store';
import { memoryLog } from '@haptic/core/testing';
import { servedOf, type Served } from '@haptic/inspect/why';
import { exchange } from '../../agent/src/haproxy/exchange.ts';
import { LineReader } from '../../agent/src/shapes/line.ts';
import { Sample } from '../../agent/src/shapes/sample.ts';
import { compose } from '../../lib/presets/src/compose.ts';
import { onceOnlyPreset } from '../../lib/presets/src/index.ts';
import { compare } from '../../plugins/impact/src/compare.ts';
import { isAnswer } from '../../plugins/impact/src/effects/differences.ts';
import { predict, type Impact } from '../../plugins/impact/src/effects/predict.ts';
import { statementsOf } from '../../plugins/impact/src/effects/statements.ts';
import { rulesByHost } from '../../plugins/impact/src/sample/rules.ts';
import { freePort } from '../haproxy/free-port.ts';
import { request, type SimpleRequest } from '../haproxy/raw-request.ts';
import { startHaproxy } from '../haproxy/start-haproxy.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { seed as firstSeed, seeded } from '../random.ts';
import { upstream, writeFiles } from '../support/proxy.ts';
import { isSoak } from '../support/soak.ts';
import { RandomCluster, randomTraffic } from './random-changes.ts';

const [CLUSTERS, CHANGES] = isSoak ? [20, 25] : [2, 12];
const REQUESTS = 100;
/** HAProxy samples every request if no more than 25 come between two commands. */
const BATCH = 25;
const context = { signal: new AbortController().signal, caller: 'validate' } as const;

interface Observed {
  readonly served: Served;
  /** For each request its status, or the Service that answered. */
  readonly answers: readonly string[];
  readonly sample: Shapes;
}

/** Sends the traffic through a real HAProxy, and fetches its sample as an agent does. */
async function observe(
  served: Served,
  binary: string,
  port: number,
  traffic: readonly SimpleRequest[],
): Promise<Observed> {
  const { base: dir, workerSocket } = served.input.fleet.paths;
  await writeFiles(dir, served.rendered);
  const running = await startHaproxy({ binary, dir, mode: 'plain', ports: [port] });
  const [reader, sample] = [new LineReader(rulesByHost(served.tables)), new Sample(0)];
  const fetch = () => exchange(workerSocket, `haptic-shapes ${reader.headerList}`, { timeoutMs: 30_000 });
  await until(() => fetch().then(() => true), { what: 'the sampling starts' });
  const answers: string[] = [];
  for (let at = 0; at < traffic.length; at += BATCH) {
    const responses = await Promise.all(traffic.slice(at, at + BATCH).map((one) => request(port, one)));
    answers.push(
      ...responses.map((one) =>
        one.status === 200 ? one.header('x-backend')!.replace(/_(.*)_/, '/$1:') : String(one.status),
      ),
    );
    for (const line of (await fetch()).split('\n').filter(Boolean)) sample.add(reader.read(line)!, 0);
  }
  await running.stop();
  return { served, answers, sample: sample.report('all', 0) };
}

/** The next view shares its unchanged objects with the last, as in a controller. */
function changed(view: StoreView, objects: Fixtures): StoreView {
  const isSame = (a: KubeObject, b: KubeObject): boolean =>
    a.metadata.name === b.metadata.name && a.metadata.namespace === b.metadata.namespace;
  const proposals = Object.entries(objects).flatMap(([watch, list]) => [
    ...view
      .watch(watch)
      .list()
      .filter((old) => !list.some((one) => isSame(one, old)))
      .map(({ metadata: { namespace = '', name } }) => ({ watch, delete: { namespace, name } })),
    ...list.map((object) => ({ watch, object })),
  ]);
  return overlay(view, proposals);
}

/** The predicted requests by host and new answer: those that are certain, and all. */
function predicted({
  hosts,
}: Impact): ReadonlyMap<string, { readonly least: number; readonly most: number }> {
  const all = new Map<string, { least: number; most: number }>();
  for (const { shape, result, requests, isCertain } of hosts.flatMap(({ effects }) => effects)) {
    if (!isAnswer(result)) continue;
    const key = `${shape.host} ${'status' in result ? result.status : 'service' in result ? result.service : result.kind}`;
    const { least, most } = all.get(key) ?? { least: 0, most: 0 };
    all.set(key, { least: least + (isCertain ? requests : 0), most: most + requests });
  }
  return all;
}

forEachVersion(({ binary, minor }) => {
  test(`predictions agree with HAProxy for ${CLUSTERS * CHANGES} random changes`, async () => {
    const [{ port: upstreamPort }, port, dir] = [await upstream(), await freePort(), await tempDir()];
    await using controller = await compose({
      preset: onceOnlyPreset({ haproxy: binary }, {}),
      log: memoryLog(),
    });
    const { pipeline, host } = controller;
    const spec = {
      templateSnippets: {
        'profile-name': { template: 'http-after-response set-header x-backend %[be_name]\n' },
      },
      settings: { listeners: { i80: { bind: `127.0.0.1:${port}` } }, spareBackends: 0 },
    };
    const { sources } = await pipeline.load(context);
    const { config } = pipeline.prepare(
      pipeline.merge({ sources: sources.toSpliced(-1, 1, { kind: 'config', name: 'test', spec }) }),
      () => true,
    );
    const fleet = {
      haproxyVersion: `${minor}.0`,
      paths: { base: dir, workerSocket: join(dir, 'worker.sock') },
    };
    const services = { use: host.use.bind(host), tryUse: host.tryUse.bind(host) };
    const count = { changes: 0, withEffect: 0, changed: 0, certain: 0 };

    for (let seed = firstSeed; seed < firstSeed + CLUSTERS; seed++) {
      const random = seeded(seed);
      const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)]!;
      const [cluster, traffic] = [new RandomCluster(pick, upstreamPort), randomTraffic(pick, REQUESTS)];
      let view = fixtureView(config.watchedResources, cluster.objects);
      const next = async (): Promise<Observed> => {
        const input = { config, fleet, view: (view = changed(view, cluster.objects)) };
        return await observe(
          servedOf(services, { input, rendered: await pipeline.render(input, context) }),
          binary,
          port,
          traffic,
        );
      };
      let before = await next();
      for (let step = 0; step < CHANGES; step++) {
        const message = `HAPTIC_SEED=${firstSeed}, cluster ${seed}, change ${step}: ${cluster.change()}`;
        const after = await next();
        expect(
          before.sample.shapes.reduce((sum, { requests }) => sum + requests, 0),
          message,
        ).toBe(REQUESTS);
        const impact = await predict(compare(before.served, after.served), before.sample, Infinity);
        const real = Map.groupBy(
          [...traffic.keys()].filter((index) => before.answers[index] !== after.answers[index]),
          (index) => `${traffic[index]!.host} ${after.answers[index]}`,
        );
        const foreseen = predicted(impact);
        for (const key of new Set([...real.keys(), ...foreseen.keys()])) {
          const [found, { least, most }] = [
            real.get(key)?.length ?? 0,
            foreseen.get(key) ?? { least: 0, most: 0 },
          ];
          const detail = `${message}: ${key} ${JSON.stringify(real.get(key)?.map((index) => [traffic[index], before.answers[index]]))}`;
          expect(found, detail).toBeGreaterThanOrEqual(least);
          // Where the walk cannot tell, it names no new answer.
          const unknown = foreseen.get(`${key.split(' ')[0]} unknown`)?.most ?? 0;
          expect(found, detail).toBeLessThanOrEqual(most + unknown);
          count.changed += found;
          count.certain += least;
          if (found > unknown)
            expect(
              statementsOf(impact).map(({ status, service }) => String(status ?? service)),
              detail,
            ).toContain(key.split(' ')[1]);
        }
        count.changes++;
        count.withEffect += Number(real.size > 0);
        before = after;
      }
    }
    console.log(`HAProxy ${minor}: ${JSON.stringify(count)}`);
    // Calling everything uncertain would pass the checks above.
    expect(count.withEffect).toBeGreaterThan(count.changes / 4);
    expect(count.certain).toBeGreaterThan(count.changed * 0.7);
  });
}, versionsOfOwnLogic);
