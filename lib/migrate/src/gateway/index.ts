import { isJsonObject, type JsonObject, type KubeObject } from '@haptic/core/contract';
import { hostName, type Model } from '@haptic/ingress';
import type { Route } from '@haptic/routing';
import type { Read } from '../assess.ts';
import { judged, nameOf, type IngressReport, type Named, type Report } from '../report.ts';
import { Draft } from './draft.ts';
import { Listeners } from './listeners.ts';
import { writeRoutes, type Hosts } from './routes.ts';

type Routes = ReadonlyMap<string, readonly Route[]>;

const byHost = (routes: readonly Route[] = []): Routes => Map.groupBy(routes, ({ host }) => hostName(host));
const tlsOf = ({ readings }: Read): NonNullable<Model['tls']> => [...readings.values()][0]?.model.tls ?? {};

/**
 * Translates the routes of the Ingresses into Gateway API objects. Routes already include the effects of all annotations, also of those
 * that span Ingresses, such as canaries.
 */
export function toGateway(
  all: readonly Read[],
  reports: readonly IngressReport[],
  routes: Routes,
  options: { readonly gateway: Named; readonly toClass: string; readonly settings: JsonObject },
): Pick<Report, 'ingresses' | 'values'> & { readonly objects: readonly KubeObject[] } {
  const hosts = { ...hostsOf(all, routes, options.gateway), hsts: hstsOf(options.settings) };
  // Drop `settings.annotations` from the Helm values: the Gateway API objects already include the effect of default annotations.
  const { annotations: _, ...settings } = options.settings;
  const objects = new Map<string, KubeObject>();
  const ingresses = all.map((ingress, index) => {
    const draft = new Draft({ namespace: ingress.namespace, name: ingress.name });
    for (const own of byHost(routes.get(nameOf(ingress))).values()) writeRoutes(ingress, own, hosts, draft);
    remarkOnTls(ingress, draft);
    for (const object of draft.objects) objects.set(`${object.kind} ${nameOf(object.metadata)}`, object);
    const report = reports[index]!;
    return {
      ...report,
      ...judged([...draft.items, ...report.items.map((item) => ({ ...item, spelling: {} }))]),
      spellings: {},
    };
  });
  return {
    ingresses,
    objects: [...hosts.listeners.objects(options.toClass), ...objects.values()],
    values: { libraries: { gateway: true }, config: { settings } },
  };
}

function hstsOf({ ssl }: JsonObject): string {
  return isJsonObject(ssl) && typeof ssl['hsts'] === 'string' ? ssl['hsts'] : '';
}

function hostsOf(all: readonly Read[], routes: Routes, gateway: Named): Omit<Hosts, 'hsts'> {
  const listeners = new Listeners(gateway);
  const namesOf = (ingress: Read): string[] => [...byHost(routes.get(nameOf(ingress))).keys()];
  const created = ({ object }: Read): string => object.metadata.creationTimestamp ?? '';
  for (const host of all.filter((one) => tlsOf(one).passthrough).flatMap(namesOf))
    if (host !== '*') listeners.add(host, undefined);
  for (const ingress of all.toSorted((a, b) => created(a).localeCompare(created(b)))) {
    for (const { hosts, secretName: name } of ingress.spec.tls ?? []) {
      const names = hosts?.length ? hosts : namesOf(ingress).filter((host) => host !== '*');
      if (name) for (const host of names) listeners.add(host, { namespace: ingress.namespace, name });
    }
  }
  const checking = all.filter(({ readings }) =>
    readings.values().some(({ spelling }) => 'client-ca-secret' in spelling),
  );
  return {
    listeners,
    routes: byHost([...routes.values()].flat()),
    withClientCertificates: new Set(checking.flatMap(namesOf)),
  };
}

function remarkOnTls(ingress: Read, draft: Draft): void {
  const { passthrough, clientCertificates: _, ...options } = tlsOf(ingress);
  for (const option of Object.keys(options))
    draft.leaveOut(option, 'set clients.tls in a HAProxyRoutePolicy for the listener');
  if (!passthrough && ingress.spec.tls?.some(({ secretName }) => !secretName))
    draft.leaveOut('certificate', 'a listener has no default certificate');
  for (const name of Object.keys(ingress.object.metadata.annotations ?? {})) {
    if (/^cert-manager\.io\/.*issuer$|\/tls-acme$/.test(name))
      draft.leaveOut(name, 'renewals end with the Ingress; write a Certificate');
    if (name.startsWith('external-dns.'))
      draft.leaveOut(name, 'let external-dns read routes, and annotate them');
  }
}
