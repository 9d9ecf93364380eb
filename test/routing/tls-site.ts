import type { KubeObject } from '@haptic/core/contract';
import type { HostTls, Route } from '@haptic/routing';
import { CertificateAuthority, type KeyPair } from '../cluster/certificates.ts';
import { freePort } from '../haproxy/free-port.ts';
import type { Haproxy } from '../haproxy/versions.ts';
import { serviceObject, sliceObject } from './rules.ts';
import { startSite, upstream, type Site } from '../support/proxy.ts';
import { ingress as ingressObject, ingressClass } from '../support/objects.ts';
import { handshake } from './tls-client.ts';
import { tlsSecret } from './tls-secrets.ts';

interface Tls {
  readonly hosts?: readonly string[];
  readonly secretName?: string;
}

export const authority = await CertificateAuthority.create('authority');
export const issue = (commonName: string, names: readonly string[], notAfter?: Date): Promise<KeyPair> =>
  authority.issue({ commonName, names, ...(notAfter && { notAfter }) });

export function ingress(
  name: string,
  hosts: readonly string[],
  tls: readonly Tls[],
  day = 1,
  namespace = 'shop',
): KubeObject {
  const metadata = { creationTimestamp: `2030-01-0${day}T00:00:00Z` };
  return ingressObject(name, { namespace, metadata, host: hosts, service: 'web', spec: { tls } });
}

interface Secure {
  readonly site: Site;
  readonly port: number;
  /** Reasons of warnings by Ingress. */
  readonly warnings: readonly string[];
}

interface SecureOptions {
  readonly ssl?: object;
  readonly settings?: object;
  /** Further fields of the config. */
  readonly config?: object;
  readonly routes?: readonly Route[];
  readonly hostTls?: readonly HostTls[];
  /** Ports of further Services, by name. */
  readonly servers?: Readonly<Record<string, number>>;
  readonly secrets?: readonly KubeObject[];
}

/** Starts HAProxy with a listener that speaks TLS. */
export async function start(
  haproxy: Haproxy,
  ingresses: readonly KubeObject[],
  pairs: Readonly<Record<string, KeyPair>>,
  {
    ssl = {},
    settings = {},
    hostTls = [],
    servers = {},
    secrets = [],
    config,
    routes = [],
  }: SecureOptions = {},
): Promise<Secure> {
  const port = await freePort();
  const ports = Object.entries({ web: (await upstream()).port, ...servers });
  const listeners = { 'i80-tls': { bind: `127.0.0.1:${port}` } };
  const site = await startSite(haproxy, {
    sources: [{ name: 'options', routes: () => ({ routes, listeners: [], warnings: [], hostTls }) }],
    config: { ...config, settings: { ...settings, ssl: { listeners, ...ssl } } },
    objects: {
      ingresses,
      ingressclasses: [ingressClass],
      certificates: Object.entries(pairs)
        .map(([name, pair]) => tlsSecret('shop', name, pair))
        .concat(secrets),
      services: ports.map(([name]) => serviceObject({ namespace: 'shop', name })),
      endpointslices: ports.map(([name, at]) => sliceObject({ namespace: 'shop', name }, at)),
    },
  });
  const warnings = site.rendered.plan.events.map(({ object, reason }) => `${object.name} ${reason}`);
  return { site, port, warnings: warnings.toSorted() };
}

/** The common name of the certificate for each server name. */
export async function certificates(
  port: number,
  names: readonly string[],
): Promise<Readonly<Record<string, string>>> {
  const seen = names.map(async (name) => [name, (await handshake(port, name)).certificate] as const);
  return Object.fromEntries(await Promise.all(seen));
}

export const SELF_SIGNED = 'HAPTIC default certificate';
