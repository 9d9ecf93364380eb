import { globSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { freePort } from '../haproxy/free-port.ts';
import { listen } from '../haproxy/listen.ts';
import { origin } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { traffic } from '../haproxy/traffic.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic, type Haproxy } from '../haproxy/versions.ts';
import { apps, ingressOf, type App } from '../routing/objects.ts';
import { echoWebSockets, openWebSocket } from '../routing/web-socket.ts';
import { place, up, type Up } from './haptic-process.ts';
import { answer, renameIntoPlace } from './site.ts';

const [a, b] = [await origin('a'), await origin('b')];
const chat = await listen(echoWebSockets(createServer()));
const pod = (name: string, { port }: { readonly port: number }, fields = {}) => ({
  port,
  targetRef: { kind: 'Pod', name },
  ...fields,
});

/** `haptic up` in the zone "north", and ways to change its objects and settings. */
async function installation({ binary }: Haproxy) {
  const [resources, config, at] = [await tempDir(), await tempDir(), await place()];
  const write = (name: string, objects: readonly object[]): Promise<void> =>
    renameIntoPlace(resources, name, objects.map((object) => JSON.stringify(object)).join('\n---\n'));
  const all: Record<string, App | number> = { chat, web: a.port };
  const deploy = (changed: typeof all): Promise<void> =>
    write('apps.yaml', Object.values(apps(Object.assign(all, changed))).flat());
  const configure = (settings: object): Promise<void> => {
    const spec = { settings: { topologyHints: true, spareBackends: 8, ...settings } };
    const head = {
      apiVersion: 'haproxy-haptic.org/v1alpha1',
      kind: 'HAProxyTemplateConfig',
      metadata: { name: 'own' },
    };
    return renameIntoPlace(config, 'config.yaml', JSON.stringify({ ...head, spec }));
  };
  await Promise.all([deploy({}), configure({})]);
  const zoned = { ...at, env: { ...at.env, HAPTIC_ZONE: 'north' } };
  const run = await up({ haproxy: binary, resources: [resources], args: [`--config=${config}`], at: zoned });
  /** Waits until four requests in a row get this answer. */
  const answers = (host: string, wanted: string | number): Promise<unknown> =>
    until(
      async () => {
        for (let count = 0; count < 4; count += 1)
          if ((await answer(run.port, host)) !== wanted) return false;
        return true;
      },
      { what: `${host} answers ${wanted}`, deadlineMs: 30_000 },
    );
  return { run, write, deploy, configure, answers };
}

const applies = (run: Up) => run.events().filter(({ event }) => event === 'applied');
const reloads = (run: Up) => applies(run).filter((event) => event['result'] === 'reload');

forEachVersion((haproxy) => {
  let site: Awaited<ReturnType<typeof installation>>;
  beforeAll(async () => void (site = await installation(haproxy)), 60_000);

  function withoutReload(title: string, body: (own: typeof site) => Promise<void>): void {
    test(title, async () => {
      const before = reloads(site.run);
      await body(site);
      expect(reloads(site.run)).toEqual(before);
    });
  }

  withoutReload(
    'fault 51: no request fails while ten pods replace one another',
    async ({ run, deploy, answers }) => {
      const load = traffic({ port: run.port, host: 'web.test', keepAlive: true, pauseMs: 2 });
      const conditions = { ready: false, serving: true, terminating: true };
      for (let index = 0; index < 10; index += 1) {
        const [old, fresh] = index % 2 === 0 ? [a, b] : [b, a];
        await deploy({
          web: { endpoints: [pod(`web-${index}`, old, { conditions }), pod(`web-${index + 1}`, fresh)] },
        });
        await answers('web.test', fresh.name);
      }
      expect((await load.stop()).failures).toEqual([]);
    },
  );

  withoutReload(
    'fault 52, fault 53: an Ingress precedes its pods, which scale to zero and back',
    async ({ deploy, answers }) => {
      for (const endpoints of [[], [pod('one', a)], [], [pod('two', a)]]) {
        await deploy({ late: { endpoints } });
        await answers('late.test', endpoints.length === 0 ? 503 : 'a');
      }
    },
  );

  withoutReload(
    'fault 54: a pod that was down gets requests at its new address',
    async ({ run, deploy, answers }) => {
      const dead = pod('db-0', { port: await freePort() });
      await deploy({ db: { endpoints: [dead, pod('db-1', a)] } });
      const [socket] = globSync(join(run.dir, '**/worker.sock'));
      await until(async () => {
        await answer(run.port, 'db.test');
        return /,db-0,.*,DOWN/.test(await runtimeCommand(socket!, 'show stat'));
      });
      await deploy({ db: { endpoints: [pod('db-0', b)] } });
      await answers('db.test', 'b');
    },
  );

  withoutReload('fault 56: a server that is added at run time speaks TLS', async ({ deploy, answers }) => {
    const pair = await (await CertificateAuthority.create('authority')).issue({ commonName: 'secure' });
    const port = await listen(createHttpsServer(pair, (_request, response) => response.writeHead(204).end()));
    await deploy({
      secure: {
        endpoints: [{ port }],
        spec: { ports: [{ name: 'http', port: 80, appProtocol: 'https' }] },
      },
    });
    await answers('secure.test', 204);
  });

  withoutReload(
    'fault 59: a flapping endpoint causes fewer applies than changes',
    async ({ run, deploy, answers }) => {
      const before = applies(run).length;
      for (let flap = 0; flap < 100; flap += 1)
        await deploy({ web: { endpoints: flap % 2 ? [] : [pod('web', a)] } });
      await deploy({ web: b.port });
      await answers('web.test', 'b');
      expect(applies(run).length - before).toBeLessThan(50);
    },
  );

  withoutReload(
    'fault 66: a new route answers 404 and then 200, never 503',
    async ({ run, deploy, answers }) => {
      const load = traffic({ port: run.port, host: 'new.test', accept: [404, 200], pauseMs: 0 });
      await deploy({ new: a.port });
      await answers('new.test', 'a');
      expect((await load.stop()).failures).toEqual([]);
    },
  );

  withoutReload('topology hints appear, change and disappear', async ({ run, deploy, answers }) => {
    const load = traffic({ port: run.port, host: 'web.test' });
    const hint = (name: string) => ({ hints: { forZones: [{ name }] } });
    for (const [near, far] of [
      [a, b],
      [b, a],
    ] as const) {
      await deploy({
        web: { endpoints: [pod(near.name, near, hint('north')), pod(far.name, far, hint('south'))] },
      });
      await answers('web.test', near.name);
    }
    await deploy({ web: a.port });
    await answers('web.test', 'a');
    expect((await load.stop()).failures).toEqual([]);
  });

  withoutReload(
    'a default backend and the first error pages take effect',
    async ({ run, deploy, configure, answers }) => {
      await deploy({ rest: b.port, late: { endpoints: [] } });
      await configure({
        defaultBackend: 'shop/rest:80',
        errorPages: { 403: 'no', 429: 'slowly', 404: 'not here', 503: 'soon' },
      });
      await answers('nobody.test', 'b');
      await answers('late.test', 503);
      expect(String((await request(run.port, { host: 'late.test' })).body)).toBe('soon');
      await deploy({ rest: { endpoints: [], spec: { ports: [{ port: 81 }] } } });
      await answers('nobody.test', 404);
      expect(String((await request(run.port, { host: 'nobody.test' })).body)).toBe('not here');
      await until(() => run.stderr().includes('the Service has no port 80'));
    },
  );

  test('fault 61: a WebSocket outlives 50 hosts that come and go without a reload, and a reload', async () => {
    const { run, write, configure, answers } = site;
    const before = reloads(run).length;
    const echo = await openWebSocket(`ws://127.0.0.1:${run.port}`, 'chat.test');
    await write(
      'more.yaml',
      Array.from({ length: 50 }, (_, at) => ingressOf(`h${at}`, [`Prefix h${at}.test/ web`])),
    );
    await answers('h49.test', 'a');
    await write('more.yaml', [ingressOf('h0', ['Prefix h0.test/ web'])]);
    await answers('h49.test', 404);
    expect(reloads(run)).toHaveLength(before);
    await configure({ timeouts: { queue: '7s' } });
    await until(() => reloads(run).length > before, { deadlineMs: 30_000 });
    expect(await echo('still there')).toBe('still there');
  });
}, versionsOfOwnLogic);
