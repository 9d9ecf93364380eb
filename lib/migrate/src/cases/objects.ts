import { sha256 } from '@haptic/core/tools';
import { PREFIXES, type Case, type CaseController, type CaseIngress } from './case-table.ts';
import type { Authority } from './certificates.ts';
import type { Pods } from './pods.ts';

/** Hashes of the password "secret": Apache MD5, which htpasswd writes by default, and SHA-256 crypt. */
const APR1 = '$apr1$haptic$Imm8fuBJ4bCFKjJ8s4Pd/.';
const CRYPT = '$5$haptic$6BpAXRV5MNoMF9jq9MNWofYaVlruANUbTGsQuLrRaU9';

/** The data of the basic-auth Secret `users`, in the format that each ingress controller expects. */
const USERS: Readonly<Record<CaseController, Record<string, string>>> = {
  'ingress-nginx': { auth: `jane:${APR1}\n` },
  'haproxy-ingress': { auth: `jane:${CRYPT}\n` },
  haproxytech: { jane: CRYPT },
  haptic: { auth: `jane:${CRYPT}\n` },
};

const STANDING_SERVICES = ['app', 'app2', 'canary', 'errors', 'auth', 'empty'];

/** Annotations with a URL that HAProxy itself calls. */
const CALLED = /(^|\/)(auth-url|mirror(-target|-url)?)$/;

const named = (name: string) => ({ name, namespace: 'default' });

/** The name prefix of a test case's Ingresses. The digest keeps it unique after the id is sanitised and shortened. */
export function namePrefix({ id }: Case): string {
  return `case-${id
    .toLowerCase()
    .replaceAll(/[^a-z0-9]/g, '-')
    .slice(0, 30)}-${sha256(id).slice(0, 6)}-`;
}

/** The Kubernetes objects for the test cases of one emulated ingress controller. */
export async function objectsOf(cases: readonly Case[], pods: Pods, authority: Authority): Promise<object[]> {
  const short = cases.flatMap(({ objects }) => objects);
  const services = new Set([
    ...STANDING_SERVICES,
    ...short.flatMap(({ paths }) => paths.map(([, , name]) => name)),
  ]);
  services.delete('gone');
  const { cert, key } = await authority.issue([
    'hosts',
    ...short.flatMap(({ tls, host }) => (tls ? host : [])),
  ]);
  const objects = [
    secret('users', 'Opaque', USERS[cases[0]!.controller]),
    secret('ca', 'Opaque', { 'ca.crt': authority.cert, 'tls.crt': authority.cert }),
    secret('hosts', 'kubernetes.io/tls', { 'tls.crt': cert, 'tls.key': key, 'ca.crt': authority.cert }),
  ];
  for (const name of services) objects.push(...service(name, await pods.port(name)));
  for (const one of cases) {
    objects.push(...one.extra);
    for (const [index, ingress] of one.objects.entries()) {
      const metadata = {
        ...named(namePrefix(one) + index),
        creationTimestamp: new Date(Date.UTC(2025, 0, 1 + index)).toISOString(),
        annotations: await annotationsOf(ingress, one.controller, pods),
      };
      objects.push({ apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata, spec: specOf(ingress) });
    }
  }
  return objects;
}

async function annotationsOf(
  { annotations }: CaseIngress,
  controller: CaseController,
  pods: Pods,
): Promise<object> {
  const entries = Object.entries(annotations).map(
    async ([name, value]) =>
      [
        name.includes('/') ? name : PREFIXES[controller] + name,
        CALLED.test(name) ? await localUrl(value, pods) : value,
      ] as const,
  );
  return Object.fromEntries(await Promise.all(entries));
}

/** Points an external URL at its local mock. IP addresses become `address.test`, so that requests stay local. */
async function localUrl(url: string, pods: Pods): Promise<string> {
  const [, scheme, host, rest] =
    /^\s*(https?):\/\/(?:[^/@]*@)?(\[.*?\]|[\w.-]+)(?::\d+)?(.*)$/is.exec(url) ?? [];
  if (host === undefined || /\.svc(\.cluster\.local)?$/.test(host)) return url;
  const name = /^[\d[]/.test(host) ? 'address.test' : host;
  return `${scheme}://${name}:${await pods.port(host, scheme === 'https')}${rest}`;
}

function specOf({ host, paths, tls }: CaseIngress): object {
  const http = {
    paths: paths.map(([pathType, path, name]) => ({
      path,
      pathType,
      backend: { service: { name, port: { number: 80 } } },
    })),
  };
  return {
    rules: [{ ...(host !== '' && { host }), ...(paths.length > 0 && { http }) }],
    ...(tls && { tls: [{ hosts: [host], secretName: 'hosts' }] }),
  };
}

function secret(name: string, type: string, texts: Record<string, string>): object {
  const data = Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, btoa(text)]));
  return { apiVersion: 'v1', kind: 'Secret', metadata: named(name), type, data };
}

function service(name: string, port: number): object[] {
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: named(name),
      spec: { ports: [{ name: 'http', port: 80, targetPort: port }] },
    },
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { ...named(name), labels: { 'kubernetes.io/service-name': name } },
      addressType: 'IPv4',
      ports: [{ name: 'http', port }],
      endpoints: name === 'empty' ? [] : [{ addresses: ['127.0.0.1'] }],
    },
  ];
}
