import { once } from 'node:events';
import { request as send, type IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { connect as connectTls, TLSSocket } from 'node:tls';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PREVIEWS, type Fixtures } from '@haptic/core/contract';
import type { Controller } from '@haptic/core/controller';
import { fixtureView } from '@haptic/core/store';
import { memoryLog } from '@haptic/core/testing';
import { questions, Served, type Subject } from '@haptic/inspect/answers';
import { parseRequest, type Questions } from '@haptic/inspect/client';
import { COMPILATIONS, ROUTES, type RouteSet } from '@haptic/routing';
import { readWorker } from '../../agent/src/runtime/read-worker.ts';
import { compose } from '../../lib/presets/src/compose.ts';
import { onceOnlyPreset } from '../../lib/presets/src/index.ts';
import { freePort } from '../haproxy/free-port.ts';
import { startHaproxy } from '../haproxy/start-haproxy.ts';
import { siteOptions } from '../features/site.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion, versionsOfOwnLogic, type Haproxy } from '../haproxy/versions.ts';
import { seed as firstSeed, seeded } from '../random.ts';
import { routes as guardedRoutes } from '../requests/reading-cases.ts';
import type { Request } from '../routing/oracle.ts';
import { requestFor, ruleSet } from '../routing/random-rules.ts';
import { upstream, writeFiles } from '../support/proxy.ts';
import { isSoak } from '../support/soak.ts';
import { randomSite, type Pick } from './random-site.ts';

const SETS = isSoak ? 50 : 3;
const REQUESTS = 100;
const context = { signal: new AbortController().signal, caller: 'validate' } as const;
const ports = {
  http: { ingress: await freePort(), gateway: await freePort() },
  https: { ingress: await freePort(), gateway: await freePort() },
};

function configSpec(pick: Pick): object {
  const bind = (port: number): object => ({ bind: `127.0.0.1:${port}` });
  return {
    tenancy: { hosts: pick(['shared', 'shared', 'strict']) },
    templateSnippets: {
      'profile-name': { template: 'http-after-response set-header x-backend %[be_name]\n' },
    },
    settings: {
      defaultBackend: pick(['', 'red/be9:80']),
      listeners: { i80: bind(ports.http.ingress), g80: bind(ports.http.gateway) },
      ssl: { listeners: { 'i80-tls': bind(ports.https.ingress), 'g80-tls': bind(ports.https.gateway) } },
    },
  };
}

/** Renders the shipped libraries and runs HAProxy on them. */
async function serve(
  { pipeline, host }: Controller,
  haproxy: Haproxy,
  spec: object,
  objects: Fixtures,
): Promise<Subject & AsyncDisposable> {
  const dir = await tempDir();
  const { sources } = await pipeline.load(context);
  const { config } = pipeline.prepare(
    pipeline.merge({ sources: sources.toSpliced(-1, 1, { kind: 'config', name: 'test', spec }) }),
    () => true,
  );
  const workerSocket = join(dir, 'worker.sock');
  const fleet = { haproxyVersion: `${haproxy.minor}.0`, paths: { base: dir, workerSocket } };
  const input = { config, fleet, view: fixtureView(config.watchedResources, objects) };
  const rendered = await pipeline.render(input, context);
  await writeFiles(dir, rendered);
  const running = await startHaproxy({
    binary: haproxy.binary,
    dir,
    mode: 'plain',
    ports: Object.values(ports.http),
  });
  return {
    served: new Served({
      input,
      rendered,
      compiled: host.use(COMPILATIONS).of(host.use(PREVIEWS).asRendered(input)),
    }),
    now: Date.now(),
    signal: context.signal,
    live: {
      isLeader: true,
      pods: [],
      changes: [],
      edits: [],
      traffic: () => Promise.resolve(undefined),
      health: () => host.health(),
      read: async (query, signal) => [{ pod: 'one', ...(await readWorker(workerSocket, query, signal)) }],
    },
    [Symbol.asyncDispose]: () => running.stop(),
  };
}

function asQuestion({ listener, method, host, target, headers }: Request, pick: Pick): Questions['why'] {
  const scheme = pick(['http', 'http', 'https'] as const);
  const own = host.toLowerCase().replace(/(?::\d+|\.)$/, '');
  const name = pick([own, own, own, 'a.test', 'foo.iso.test', '127.0.0.1']);
  const lines = [['Host', host], ...headers].map((header) => header.join(': '));
  return parseRequest([`${scheme}://${name}:${ports[scheme][listener]}${target}`], {
    method,
    headers: lines,
  });
}

async function onTheWire({ scheme, port, sni, host, method, target, headers }: Questions['why']) {
  const address = { host: '127.0.0.1', port };
  const socket =
    scheme === 'http'
      ? connect(address)
      : connectTls({ ...address, servername: sni, rejectUnauthorized: false });
  const sent = send({
    createConnection: () => socket,
    method,
    path: target,
    headers: ['host', host, 'content-length', '0', ...headers.flat()],
  });
  const [{ statusCode: status, headers: got }] = (await once(sent.end(), 'response')) as [IncomingMessage];
  const serial = socket instanceof TLSSocket ? socket.getPeerX509Certificate()?.serialNumber : undefined;
  socket.destroy();
  return { status, serial, detail: status === 200 ? got['x-backend'] : got.location };
}

/** Returns the status. */
async function compare(
  subject: Subject,
  request: Questions['why'],
  seed: number,
): Promise<number | undefined> {
  const report = await questions.why(subject, request);
  const { serial, ...wire } = await onTheWire(request);
  const message = `HAPTIC_SEED=${seed} ${JSON.stringify({ request, wire, steps: report.steps })}`;
  const foreseen = report.endings.map(({ status = 200, backend, location }) => ({
    status,
    detail: status === 200 ? backend : location,
  }));
  expect(foreseen, message).toContainEqual(wire);
  expect(report.pods, message).toMatchObject([{ result: 'agrees' }]);
  if (request.scheme === 'https')
    expect(report.steps.find(({ name }) => name === 'tls')?.text, message).toContain(serial);
  return wire.status;
}

forEachVersion((haproxy) => {
  test(`why agrees with the wire for ${SETS * REQUESTS} random requests over ${SETS} random rule sets`, async () => {
    const { port } = await upstream();
    await using controller = await compose({
      preset: onceOnlyPreset({ haproxy: haproxy.binary }, {}),
      log: memoryLog(),
    });
    let current: RouteSet;
    controller.host.use(ROUTES).add({ name: 'rules', routes: () => current });
    const statuses: unknown[] = [];
    const first = firstSeed + Number(haproxy.minor.at(-1)) * SETS;
    for (let seed = first; seed < first + SETS; seed += 1) {
      const random = seeded(seed);
      const pick: Pick = (items) => items[Math.floor(random() * items.length)]!;
      const [rules = []] = fc.sample(ruleSet, { seed, numRuns: 1 });
      const { set, objects } = randomSite(rules, pick, port);
      current = set;
      await using subject = await serve(controller, haproxy, configSpec(pick), objects);
      for (const request of fc.sample(requestFor(rules), { seed, numRuns: REQUESTS }))
        statuses.push(await compare(subject, asQuestion(request, pick), firstSeed));
    }
    console.log(
      Array.from(Map.groupBy(statuses, String), ([status, { length }]) => `${status}: ${length}`)
        .sort()
        .join(', '),
    );
    expect(statuses).toEqual(expect.arrayContaining([200, 404, 421, 503]));
  });

  test('why refuses the ambiguous paths that the wire refuses', async () => {
    const { port } = await upstream();
    await using controller = await compose({
      preset: onceOnlyPreset({ haproxy: haproxy.binary }, {}),
      log: memoryLog(),
    });
    const routes = guardedRoutes.filter(({ features }) => !JSON.stringify(features).includes('rewrite'));
    const { sources, objects } = siteOptions(routes, { app: [port], other: [port] });
    controller.host.use(ROUTES).add(sources![0]!);
    await using subject = await serve(
      controller,
      haproxy,
      configSpec((items) => items[0]!),
      objects!,
    );
    const piece = fc.constantFrom(
      ...'/ / ; ;a %2F %2f %5C %3B %3F %00 %25 %252F %2e . .. x %61 admin admin admin %2561dmin public %70ublic'.split(
        ' ',
      ),
    );
    const names = routes.flatMap(({ host }) => (host.kind === 'exact' ? host.name : []));
    const samples = fc.sample(
      fc.tuple(fc.constantFrom(...names), fc.array(piece, { minLength: 1, maxLength: 4 })),
      { seed: firstSeed, numRuns: 400 },
    );
    let refusals = 0;
    for (const [name, pieces] of samples) {
      const request = {
        ...parseRequest([`http://${name}:${ports.http.ingress}/`], { headers: [] }),
        target: `/${pieces.join('')}`,
      };
      const isRefused = (await onTheWire(request)).status === 400;
      const { endings } = await questions.why(subject, request);
      expect(endings[0]!.status === 400, `HAPTIC_SEED=${firstSeed} ${name}${request.target}`).toBe(isRefused);
      refusals += Number(isRefused);
    }
    expect(refusals).toBeGreaterThan(10);
  });
}, versionsOfOwnLogic);
