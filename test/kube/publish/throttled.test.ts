import type { KubeObject } from '@haptic/core/contract';
import { apiErrorOf, collectionPath, createObject, type Method } from '@haptic/kube';
import { beforeAll, expect, test } from 'vitest';
import { ScriptedApi, sends, status } from '../../../lib/kube/src/testing/scripted-api.ts';
import { currentMinor, forEachCluster, type ClusterAccess } from '../../cluster/index.ts';
import { until } from '../../haproxy/until.ts';
import { sharedDefinitions } from '../definitions.ts';
import { ingresses } from '../kinds.ts';
import { OWN_CLASS, startPublishing } from './publishing.ts';

forEachCluster(
  (cluster) => {
    beforeAll(() => sharedDefinitions(cluster().api));

    test('all Ingresses get their address although every third request, and all for one of them, get 429', async () => {
      await using namespace = await cluster().namespace();
      const { api } = cluster();
      const spec = {
        ingressClassName: OWN_CLASS,
        defaultBackend: { service: { name: 'app', port: { number: 80 } } },
      };
      const objects: KubeObject[] = [];
      for (let index = 0; index < 30; index += 1) {
        const metadata = { namespace: namespace.name, name: `site-${index}` };
        objects.push(await createObject(api, ingresses, { metadata, spec }));
      }
      const proxy = await ScriptedApi.start();
      let requests = 0;
      proxy.otherwise(async (response, call) => {
        const { method, path, query, body, headers } = call;
        if (path.endsWith('/site-0') || (path.includes('/ingresses/') && ++requests % 3 === 0))
          return sends(429, status(429, 'TooManyRequests'), { 'retry-after': '0' })(response, call);
        const contentType = headers['content-type'] ?? 'application/json';
        const request = {
          method: method as Method,
          path,
          query,
          body,
          contentType,
          headers: { accept: headers.accept! },
        };
        const answer = await api.answer(request).catch((error: unknown) => {
          const { code = 500, reason = '' } = apiErrorOf(error) ?? {};
          return { code, body: status(code, reason) };
        });
        return sends(answer.code, answer.body)(response, call);
      });
      const publishing = await startPublishing({
        cluster: { user: () => Promise.resolve(proxy.kubeConfigText()) } as unknown as ClusterAccess,
        namespace: namespace.name,
        options: { addresses: [{ ip: '192.0.2.1' }] },
      });
      publishing.begin();
      publishing.release({}, objects);
      const addresses = async (): Promise<number> =>
        JSON.stringify(await api.json({ path: collectionPath(ingresses, namespace.name) })).split('192.0.2.1')
          .length - 1;
      await until(async () => (await addresses()) === 29, {
        deadlineMs: 90_000,
        what: 'the addresses are written',
      });
      // Two requests for each Ingress, and half as many refused ones: no pass began again.
      expect(requests).toBeLessThan(29 * 4);
      await publishing.stop();
    });
  },
  [currentMinor],
);
