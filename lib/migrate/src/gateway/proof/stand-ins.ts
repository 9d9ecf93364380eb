import { isJsonObject, type JsonObject, type KubeObject } from '@haptic/core/contract';
import { prepareRoute, readService, type Route } from '@haptic/routing';
import { temporaryAuthority } from '../../cases/certificates.ts';
import type { Candidate } from '../../candidates.ts';
import type { Inventory } from '../../inventory.ts';
import { nameOf } from '../../report.ts';
import { USER } from './samples.ts';

/** The Services, endpoints and Secrets for a comparison: each Service has one pod, and keys and passwords are made for it. */
export async function standInsFor(
  candidates: readonly Candidate[],
  routes: readonly Route[],
  inventory: Inventory,
): Promise<readonly KubeObject[]> {
  const secrets = [...inventory.list('Secret').map(withSampleUser), ...(await certificatesFor(candidates))];
  return [
    ...servicesFor(routes, inventory),
    ...new Map(secrets.map((secret) => [nameOf(secret.metadata), secret])).values(),
    ...inventory.list('ConfigMap'),
  ];
}

function servicesFor(routes: readonly Route[], inventory: Inventory): readonly KubeObject[] {
  const used = routes
    .map(prepareRoute)
    .flatMap((one) => ('problem' in one ? [] : one.backends.map(({ ref }) => ref)));
  const byService = Map.groupBy(used, ({ namespace, service }) => nameOf({ namespace, name: service }));
  return [...byService.values()].flatMap((refs) => {
    const { namespace, service: name } = refs[0]!;
    const real = inventory.find('Service', namespace, name);
    const listed = (real && readService(real)?.spec.ports) ?? [];
    const numbers = new Set(refs.map(({ port }) => port));
    const ports = Array.from(numbers, (port) => ({
      name: listed.find((one) => one.port === port)?.name || `p${port}`,
      port,
    }));
    return [
      {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { namespace, name, annotations: real?.metadata.annotations ?? {} },
        spec: { ports },
      },
      {
        apiVersion: 'discovery.k8s.io/v1',
        kind: 'EndpointSlice',
        metadata: { namespace, name, labels: { 'kubernetes.io/service-name': name } },
        addressType: 'IPv4',
        ports,
        endpoints: [{ addresses: ['127.0.0.1'] }],
      },
    ];
  });
}

function withSampleUser(secret: KubeObject): KubeObject {
  const data: JsonObject = isJsonObject(secret['data']) ? secret['data'] : {};
  return 'auth' in data
    ? { ...secret, data: { auth: btoa(`${USER.name}:{PLAIN}${USER.password}`) } }
    : secret;
}

async function certificatesFor(candidates: readonly Candidate[]): Promise<readonly KubeObject[]> {
  const authority = await temporaryAuthority();
  const uses = candidates.flatMap(({ namespace, spec }) =>
    (spec.tls ?? []).flatMap(({ secretName: name, hosts }) =>
      name
        ? [
            {
              namespace,
              name,
              hosts: hosts?.length ? hosts : (spec.rules ?? []).flatMap(({ host }) => host || []),
            },
          ]
        : [],
    ),
  );
  const secrets: KubeObject[] = [];
  for (const same of Map.groupBy(uses, nameOf).values()) {
    const { namespace, name } = same[0]!;
    const { cert, key } = await authority.issue(['sample', ...new Set(same.flatMap(({ hosts }) => hosts))]);
    const data = { 'tls.crt': btoa(cert), 'tls.key': btoa(key), 'ca.crt': btoa(authority.cert) };
    secrets.push({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { namespace, name },
      type: 'kubernetes.io/tls',
      data,
    });
  }
  return secrets;
}
