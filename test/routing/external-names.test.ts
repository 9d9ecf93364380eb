import { createServer } from 'node:http';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import type { KubeObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { onCleanup } from '../haproxy/cleanup.ts';
import { dnsServer } from '../haproxy/dns-server.ts';
import { until } from '../haproxy/until.ts';
import { forNewestAnd } from '../haproxy/versions.ts';
import { requestBytes } from './case-table.ts';
import { startSite } from '../support/proxy.ts';

const soon = { deadlineMs: 20_000 };
const networking = 'networking.k8s.io/v1';

const addresses = ['127.0.0.2', '127.0.0.3'] as const;

/** Starts a server on each address, all on the same port. They answer with their address. */
async function startServers(): Promise<number> {
  let port = 0;
  for (const address of addresses) {
    const server = createServer((_request, response) => response.end(address));
    server.listen(port, address);
    await once(server, 'listening');
    onCleanup(() => void server.close());
    ({ port } = server.address() as AddressInfo);
  }
  return port;
}

function objects(port: number): Readonly<Record<string, readonly KubeObject[]>> {
  const http = {
    paths: [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'far', port: { number: port } } } }],
  };
  const metadata = { namespace: 'shop', name: 'far' };
  return {
    ingresses: [
      {
        apiVersion: networking,
        kind: 'Ingress',
        metadata,
        spec: { ingressClassName: 'haptic', rules: [{ host: 'far.test', http }] },
      },
    ],
    ingressclasses: [
      {
        apiVersion: networking,
        kind: 'IngressClass',
        metadata: { name: 'haptic' },
        spec: { controller: 'haproxy-haptic.org/ingress-controller' },
      },
    ],
    services: [
      {
        apiVersion: 'v1',
        kind: 'Service',
        metadata,
        spec: { type: 'ExternalName', externalName: 'far.example.' },
      },
    ],
  };
}

forNewestAnd('3.0', (haproxy) => {
  test('fault 67, fault 68: HAProxy resolves the name of a Service without ports, and again when it changes', async () => {
    let address: string = addresses[0];
    const dns = await dnsServer(() => address);
    const resolvers = `{% section "resolvers system" %}
resolvers system
    nameserver test 127.0.0.1:${dns}
    hold valid 500ms
    timeout resolve 500ms
{% endsection %}
`;
    const site = await startSite(haproxy, {
      objects: objects(await startServers()),
      config: {
        settings: { externalNames: true },
        templateSnippets: { 'section-resolvers': { template: resolvers } },
      },
    });
    const bytes = requestBytes({ method: 'GET', host: 'far.test', path: '/' });
    const answer = async (): Promise<string> => (await site.send('i80', bytes)).body.toString();
    await until(async () => (await answer()) === addresses[0], soon);
    address = addresses[1];
    await until(async () => (await answer()) === addresses[1], soon);
    expect(site.rendered.plan.events).toEqual([]);
  });

  test('without the setting, such a Service answers 503', async () => {
    const site = await startSite(haproxy, { objects: objects(80) });
    const response = await site.send('i80', requestBytes({ method: 'GET', host: 'far.test', path: '/' }));
    expect(response.status).toBe(503);
    expect(site.rendered.plan.events).toMatchObject([{ reason: 'BackendUnsupported' }]);
  });
});
