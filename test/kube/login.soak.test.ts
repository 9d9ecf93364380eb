import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { kubePrograms } from '../../tools/kube/index.ts';
import { startBrowser } from '../browser/index.ts';
import { currentMinor, withOwnClusters } from '../cluster/index.ts';
import { TestNetwork } from '../cluster/network.ts';
import { LOOPBACK_STORE, own } from '../features/issuer.ts';
import { CLIENT, startProvider } from '../features/provider.ts';
import { ask, echo } from '../features/site.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { installedCommand } from '../program/index.ts';
import { configObject, libraryObject } from '../support/config-objects.ts';
import { Installation } from '../support/installation.ts';
import { ingress, ingressClass, secret, service, slice } from '../support/objects.ts';

const LIBRARIES = [
  'base',
  'features',
  'features-access',
  'features-backends',
  'features-http',
  'ingress',
  'ssl',
  'annotations',
];
const POLL = { timeout: 120_000, interval: 200 };
/** Each request takes a new connection, which the kernel gives to one of the pods. */
const naming = (round: number): string =>
  `http-after-response set-header x-worker ${round}/%[pid]\nhttp-after-response set-header connection close\n`;

/** Starts the application, and returns its EndpointSlice. An API server refuses loopback addresses, so it listens on this end of a test network. */
async function application(): Promise<object> {
  const network = await TestNetwork.open(1);
  onCleanup(() => network[Symbol.asyncDispose]());
  const address = network.addresses[0]!.replace(/\d+$/, (last) => String(Number(last) - 1));
  const server = createServer(echo('app')).listen(0, address);
  onCleanup(() => void server.close());
  await once(server, 'listening');
  return slice('app', [address], (server.address() as AddressInfo).port);
}

withOwnClusters((start) => {
  forEachVersion(({ binary }) => {
    test('a login in Chromium lasts over two pods, a reload, a new key and restarts of the agents', async () => {
      const [{ access }, { kubectl }] = await Promise.all([
        start({ controllers: false }),
        kubePrograms(currentMinor),
      ]);
      const installation = await Installation.open(access, kubectl, (await access.namespace()).name);
      const { namespace, port } = installation;
      const app = `http://localhost:${port}`;
      const provider = await startProvider([`${app}/oauth2/callback`]);
      const libraries = LIBRARIES.map((name) => libraryObject(namespace, name, { validationTests: {} }));
      const config = (round: number) =>
        configObject(namespace, libraries, {
          // An agent refuses a port that the other pod holds, but does not try ranges.
          settings: {
            listeners: { i80: { bind: `127.0.0.1:${port}-${port}` } },
            ssl: { listeners: {}, sharedSecret: `${namespace}/haptic-https` },
          },
          templateSnippets: { 'frontend-before-name': { template: naming(round) } },
        });
      const annotations = own({
        'oidc-issuer': provider.issuer,
        'oidc-secret': 'client',
        'oidc-forward-claims': 'email:X-Mail',
      });
      await installation.install();
      await installation.apply(
        ingressClass,
        ...libraries,
        config(1),
        secret('client', CLIENT),
        service('app'),
        await application(),
        ingress('app', { host: 'localhost', annotations }),
      );
      const options = { ofSeveral: true, haptic: installedCommand };
      const pods = await Promise.all(['a', 'b'].map((name) => installation.startPod(name, binary, options)));
      const certificates = { name: 'haptic', folder: join(installation.at.dir, 'tls'), https: true };
      const plugins = [LOOPBACK_STORE, { use: '@haptic/certificates', enabled: true, options: certificates }];
      await installation.startController(pods, {
        haproxy: binary,
        plugins,
        kubeconfig: installation.kubeconfig,
      });

      const keysOfPods = () =>
        Promise.all(
          pods.map(async ({ socketPath }) => {
            const map = await runtimeCommand(
              join(dirname(socketPath), 'worker.sock'),
              'show map maps/features-users.map',
            );
            return /haptic-login-\w+ (\S+,\S+,\S+)/.exec(map)?.[1];
          }),
        );
      const untilKeys = (isNew: (keys: string) => boolean) =>
        expect.poll(async () => (await keysOfPods()).every((keys) => keys && isNew(keys)), POLL).toBe(true);
      await untilKeys(() => true);
      await expect
        .poll(async () => (await ask(port, '', { headers: { host: 'localhost' } })).status, POLL)
        .toBe(401);

      const page = await (await startBrowser()).newPage();
      const signIn = async (user: string): Promise<void> => {
        await page.fill('[name=login]', user);
        await page.fill('[name=password]', 'any');
        await page.click('button[type=submit]');
        await page.click('text=Continue');
        await page.waitForURL(`${app}/**`);
      };
      /** Posts from the page until both pods have answered in this round, each time for Ann. */
      const servedByBoth = async (round: number): Promise<void> => {
        const workers = new Set<string>();
        const post = `fetch('/cart', { method: 'POST', body: 'tea' }).then(async (one) => [one.headers.get('x-worker'), await one.text()])`;
        for (let sent = 0; workers.size < 2; sent += 1) {
          expect(sent).toBeLessThan(5000);
          const [worker, body] = await page.evaluate<[string, string]>(post);
          expect(body).toMatch(/"x-mail":"ann@shop.test".*"body":"tea"/);
          if (worker.startsWith(`${round}/`)) workers.add(worker);
        }
      };
      const untilRefreshed = async (round: number): Promise<void> => {
        const before = provider.grants.length;
        await expect
          .poll(() => servedByBoth(round).then(() => provider.grants.length), POLL)
          .toBeGreaterThan(before);
      };

      provider.groups.set(
        'ann',
        Array.from({ length: 200 }, (_, index) => String(index).padStart(36, '0')),
      );
      provider.tokenLife = 6;
      await page.goto(`${app}/orders?page=2`);
      await signIn('ann');
      expect(page.url()).toBe(`${app}/orders?page=2`);
      await servedByBoth(1);

      await installation.apply(config(2));
      await servedByBoth(2);

      // The controller rotates keys that are a week old.
      const [before] = await keysOfPods();
      await installation.kubectlRun([
        'patch',
        'secret',
        'haptic-https',
        '-p',
        '{"stringData":{"logins-rotated":"2000-01-01"}}',
      ]);
      await untilKeys((keys) => keys !== before);
      provider.tokenLife = 20;
      await untilRefreshed(2);

      // A session that was just renewed needs no agent.
      for (const { agent } of pods) process.kill(agent.pid, 'SIGKILL');
      await Promise.all(pods.map(({ agent }) => agent.ended));
      await servedByBoth(2);
      await Promise.all(pods.map((pod) => pod.startAgent()));
      await untilRefreshed(2);
      expect(provider.grants.filter((grant) => grant !== 'refresh_token')).toEqual(['authorization_code']);

      await page.goto(`${app}/oauth2/sign_out`);
      await page.click('text=Yes, sign me out');
      await page.waitForURL('**/success*');
      await page.goto(app);
      await signIn('bob');
      expect(await page.content()).toContain('bob@shop.test');
    });
  });
});
