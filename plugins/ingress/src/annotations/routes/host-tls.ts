import { NONE } from '@haptic/collections';
import type { BackendRef, HostTls, Route, Target } from '@haptic/routing';
import type { ReadRule } from '../readings.ts';
import type { AnnotationTables } from '../tables.ts';
import { hostName, isCanary } from './hosts.ts';

/** The TLS settings of each host, from the annotations of its rule for `/`, or else of its first rule. */
export function hostTlsOf(
  rules: readonly ReadRule[],
  routes: readonly Route[],
  tables: AnnotationTables,
): readonly HostTls[] {
  if (!rules.some(({ effect }) => effect.model.tls ?? effect.closed)) return NONE;
  const hasAnyHost = rules.some(({ route }) => route.host.kind === 'any');
  const served = routes.filter(({ host }) => hasAnyHost || host.kind !== 'any');
  return [...Map.groupBy(served, ({ host }) => hostName(host))].flatMap(([host, ofHost]) => {
    const { origin, age, targets } =
      ofHost.find(
        ({ path, conditions }) => path.kind === 'prefix' && path.value === '/' && conditions.length === 0,
      ) ?? ofHost[0]!;
    const { model, outcomes } = rules.find((rule) => rule.route.origin === origin && !isCanary(rule))!.effect;
    // With invalid client certificate settings the whole host refuses clients. A 503 on these routes alone would leave the paths of
    // other Ingresses unprotected.
    const refusesAll = outcomes.some(
      (outcome) => outcome.closes && /^(?:clientCertificates$|auth-tls-)/.test(tables.featureOf(outcome)),
    );
    const { passthrough, ...options } = model.tls ?? {};
    if (!passthrough && !refusesAll && Object.keys(options).length === 0) return [];
    const to = targets[0]?.to;
    return Object.freeze({
      object: origin.object,
      hosts: [host],
      ...(age !== undefined && { age }),
      ...options,
      ...(refusesAll && { clientCertificates: { ca: '', verify: 'required' as const } }),
      ...(passthrough && {
        passthrough:
          to?.kind === 'backend'
            ? { backend: forConnections(to.backend), ...(model.rules?.plainPort && { servesPlain: true }) }
            : {},
      }),
    });
  });
}

/** Sends plain HTTP requests for a TLS passthrough host to the port in `ssl-passthrough-http-port`. */
export function onPlainPort(route: Route, port: number): Route {
  const targets = route.targets.map(({ to, weight }): Target => {
    if (to.kind !== 'backend') return { to, weight };
    return { to: { kind: 'backend', backend: { ...forConnections(to.backend), port } }, weight };
  });
  return Object.freeze({
    ...route,
    targets,
    features: { ...route.features, httpsRedirect: { when: 'never' as const } },
  });
}

/** The backend for TLS passthrough: without HTTP features, and without a second layer of TLS. */
function forConnections({ features, ...backend }: BackendRef): BackendRef {
  return features?.proxyProtocol
    ? { ...backend, features: { proxyProtocol: features.proxyProtocol } }
    : backend;
}
