import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { KubeObject } from '@haptic/core/contract';
import { systemClock as clock } from '@haptic/core/host';
import { memoryLog } from '@haptic/core/testing';
import { createObject, Discovery, getObject, mergeObject } from '@haptic/kube';
import { expect, test } from 'vitest';
import { StatusWriter } from '../../../plugins/publish/src/publications/status-writer.ts';
import { conformanceSuite } from '../../../tools/conformance/index.ts';
import { withOwnClusters } from '../../cluster/index.ts';
import { backend, gateway, GROUP, route, to } from '../../support/gateway-objects.ts';
import { gatewayHarness } from '../../gateway/harness.ts';
import { until } from '../../haproxy/until.ts';
import { SentRequests } from './sent-requests.ts';
import { parse } from 'yaml';
import { isSoak } from '../../support/soak.ts';

const ROUTES = isSoak ? 5000 : 40;
const resource = { apiVersion: `${GROUP}/v1`, resource: 'httproutes', kind: 'HTTPRoute', namespaced: true };

withOwnClusters((start) => {
  test(`among ${ROUTES} routes a change writes one status, and a new leader none`, async () => {
    const {
      access: { api },
      apiServerPort,
    } = await start({ controllers: false });
    const definition = await readFile(
      join((await conformanceSuite()).definitions, `${GROUP}_httproutes.yaml`),
      'utf8',
    );
    await api.json({
      method: 'POST',
      path: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
      body: parse(definition) as object,
    });
    const log = memoryLog();
    const discovery = new Discovery({ api, clock, log });
    await until(() => discovery.refresh().then(() => discovery.findKind(resource.apiVersion, resource.kind)));
    const routes: KubeObject[] = [];
    for (let index = 0; index < ROUTES; index += 1) {
      const { spec } = route('', [to('web')]);
      routes.push(
        await createObject(api, resource, { metadata: { namespace: 'default', name: `r${index}` }, spec }),
      );
    }

    const load = await gatewayHarness();
    const sent = SentRequests.to(apiServerPort);
    const { signal } = new AbortController();
    const newWriter = () => new StatusWriter({ kube: { api, discovery }, clock, log });
    const requestsOf = async (writer: StatusWriter, thorough: boolean): Promise<number> => {
      const statuses = load([gateway('main', [{}]), ...backend('web', 1), ...routes])
        .statuses()
        .filter(({ object }) => object.kind === 'HTTPRoute');
      const before = sent.tried;
      const passes = [thorough];
      for (const one of passes)
        await writer.write(statuses, {
          signal,
          term: signal,
          thorough: one,
          mayBeLate: false,
          requeueAt: () => void passes.push(false),
        });
      return sent.tried - before;
    };
    const pages = Math.ceil(ROUTES / 500);
    const writer = newWriter();
    expect(await requestsOf(writer, true)).toBe(pages + 2 * ROUTES);
    expect(await requestsOf(writer, false)).toBe(0);

    const key = { resource, namespace: 'default', name: 'r0' };
    routes[0] = await mergeObject(api, key, { spec: { rules: [to('gone')] } }, { fieldManager: 'test' });
    expect(await requestsOf(writer, false)).toBe(2);
    const conditions = ['Accepted', 'BackendNotFound'].map((reason) => ({ reason, observedGeneration: 2 }));
    expect(await getObject(api, key)).toMatchObject({ status: { parents: [{ conditions }] } });
    expect(await requestsOf(newWriter(), true)).toBe(pages);
  });
});
