import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { expect, test } from 'vitest';
import { MANAGED_BY } from '../../../plugins/publish/src/names.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { onCleanup } from '../../haproxy/cleanup.ts';
import { tempDir } from '../../haproxy/temp-dir.ts';
import { until } from '../../haproxy/until.ts';
import { configMap, ingress, service } from '../../support/objects.ts';
import { startAsked } from './asked.ts';
import { validatedWatch, WebhookPlace } from './webhook.ts';

const WAIT = { deadlineMs: 60_000, what: 'the API server asks' };

forEachCluster((cluster) => {
  async function open(namespace: string, deadlineMs: number) {
    const { api } = cluster();
    const place = await WebhookPlace.open(await tempDir());
    const paths = {
      ingresses: `/apis/networking.k8s.io/v1/namespaces/${namespace}/ingresses`,
      services: `/api/v1/namespaces/${namespace}/services`,
      maps: `/api/v1/namespaces/${namespace}/configmaps`,
    };
    const common = { namespaces: [namespace], admission: false };
    const core = { ...common, apiVersions: ['v1'] };
    const watches = {
      ingresses: validatedWatch(common),
      services: validatedWatch({ ...core, resources: 'services', labelSelector: '!hidden' }),
      maps: validatedWatch({ ...core, resources: 'configmaps', fieldSelector: 'metadata.name=named' }),
    };
    return {
      place,
      paths,
      register: () =>
        place.register(cluster(), `haptic-${namespace}`, watches, { withDeletions: true, deadlineMs }),
      create: (path: string, body: object) => api.json({ method: 'POST', path, body }),
      /** `deleted`, or the API server's refusal. */
      remove: (path: string): Promise<string> =>
        api.json({ method: 'DELETE', path }).then(
          () => 'deleted',
          ({ message }: Error) => (message.includes('in use') ? 'denied' : message),
        ),
    };
  }

  test('an API server sends only the deletions that a client has chosen', { timeout: 300_000 }, async () => {
    await using namespace = await cluster().namespace();
    const { place, paths, register, create, remove } = await open(namespace.name, 29_000);
    const { ingresses, services, maps } = paths;
    const owner = (await create(maps, configMap('owner', {}))) as { metadata: { uid: string } };
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid: owner.metadata.uid }];
    const headless = { spec: { clusterIP: 'None' } };
    const byAnnotation = {
      annotations: { 'kubernetes.io/ingress.class': 'haptic' },
      spec: { ingressClassName: undefined },
    };
    const cases = [
      [ingresses, ingress('plain'), 'denied'],
      [ingresses, ingress('annotated', byAnnotation), 'denied'],
      [ingresses, ingress('held', { metadata: { finalizers: ['haptic.test/hold'] } }), 'denied'],
      [ingresses, ingress('going', { metadata: { finalizers: ['haptic.test/hold'] } }), 'deleted'],
      [ingresses, ingress('foreign', { spec: { ingressClassName: 'other' } }), 'deleted'],
      [ingresses, ingress('owned', { metadata: { ownerReferences } }), 'deleted'],
      [ingresses, ingress('labelled', { metadata: { labels: { app: 'shop' } } }), 'denied'],
      [ingresses, ingress('declared', { metadata: { labels: { [MANAGED_BY]: 'haptic' } } }), 'deleted'],
      [services, service('haptic-demo', headless), 'denied'],
      [
        services,
        service('haptic', { ...headless, metadata: { labels: { 'app.kubernetes.io/name': 'haptic' } } }),
        'deleted',
      ],
      [services, service('hidden', { ...headless, metadata: { labels: { hidden: '' } } }), 'deleted'],
      [maps, configMap('named', {}), 'denied'],
      [maps, configMap('other', {}), 'deleted'],
    ] as const;
    for (const [path, object] of cases) await create(path, object);
    await remove(`${ingresses}/going`);
    await startAsked(place.tls, place.port, () =>
      Promise.resolve({ allowed: false, code: 403, message: 'in use' }),
    );
    await register();
    await until(async () => (await remove(`${ingresses}/plain?dryRun=All`)) === 'denied', WAIT);

    for (const [path, { metadata }, expected] of cases)
      expect([metadata.name, await remove(`${path}/${metadata.name}`)]).toEqual([metadata.name, expected]);
    for (const name of ['held', 'going']) {
      const patch = { contentType: 'application/merge-patch+json', body: { metadata: { finalizers: null } } };
      await cluster().api.json({ method: 'PATCH', path: `${ingresses}/${name}`, ...patch });
    }
    // As Kubernetes empties a namespace.
    for (const path of [ingresses, services]) {
      expect(await remove(path)).toBe('deleted');
      expect(await cluster().api.json({ path })).toMatchObject({ items: [] });
    }
  });

  test('a deletion passes a controller that is older, silent or away', { timeout: 300_000 }, async () => {
    await using namespace = await cluster().namespace();
    const { place, paths, register, create, remove } = await open(namespace.name, 3_000);
    const asked = new Set<string>();
    let isSilent = false;
    const tls = { cert: readFileSync(place.tls.cert), key: readFileSync(place.tls.key) };
    const server = createServer(tls, ({ url = '' }, response) => {
      asked.add(url);
      if (!isSilent) response.writeHead(404).end();
    }).listen(place.port, '127.0.0.1');
    const stop = (): void => server.close().closeAllConnections();
    onCleanup(async () => stop());
    await create(paths.ingresses, ingress('app'));
    await register();
    const dryRun = () => remove(`${paths.ingresses}/app?dryRun=All`);
    await until(async () => (await dryRun()) && asked.size > 0, WAIT);
    expect([...asked]).toEqual(['/validate/deletion?timeout=2s']);
    expect(await dryRun()).toBe('deleted');
    isSilent = true;
    expect(await dryRun()).toBe('deleted');
    stop();
    expect(await remove(`${paths.ingresses}/app`)).toBe('deleted');
  });
});
