import type { KubeObject } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import type { AnnotationTables, IngressSpec } from '@haptic/ingress';
import type { Candidate } from './candidates.ts';
import type { IngressReport } from './report.ts';

const DROPPED = new Set(['kubernetes.io/ingress.class', 'kubectl.kubernetes.io/last-applied-configuration']);

/** The name of an additional object generated from an Ingress. */
export function derivedName(name: string, part: string): string {
  return `${name.slice(0, 240).replace(/\W+$/, '')}-${sha256(`${name}/${part}`).slice(0, 6)}`;
}

/** Rewrites an Ingress with HAPTIC's annotations. It is split into several if its Services have different annotations. */
export function respell(
  { object, namespace, name }: Candidate,
  { spellings }: IngressReport,
  tables: AnnotationTables,
  ingressClassName: string,
): KubeObject[] {
  const {
    apiVersion,
    kind,
    metadata: { labels, annotations },
  } = object;
  const kept = Object.entries(annotations ?? {}).filter(
    ([key]) => !tables.concerns(key) && !DROPPED.has(key),
  );
  const groups = [
    ...Map.groupBy(Object.keys(spellings), (service) => JSON.stringify(spellings[service])).values(),
  ];
  const spec = object['spec'] as IngressSpec;
  return groups.map((services, index) => ({
    apiVersion,
    kind,
    metadata: {
      name: index === 0 ? name : derivedName(name, services[0]!),
      namespace,
      ...(labels && { labels }),
      // Only the first part of a split Ingress keeps foreign annotations, so that tools such as cert-manager act once.
      annotations: { ...(index === 0 && Object.fromEntries(kept)), ...spellings[services[0]!] },
    },
    spec: { ...(groups.length === 1 ? spec : onlyFor(services, spec)), ingressClassName },
  }));
}

function onlyFor(services: readonly string[], { rules, defaultBackend, ...spec }: IngressSpec): IngressSpec {
  const isOwn = (backend: IngressSpec['defaultBackend']): boolean =>
    Boolean(backend) && services.includes(backend?.service?.name ?? '');
  const own = (rules ?? []).flatMap(({ host, http }) => {
    const paths = (http?.paths ?? []).filter(({ backend }) => isOwn(backend));
    if (paths.length > 0) return [{ host, http: { paths } }];
    // Keep a rule without paths for this host, because a default backend only serves the hosts that its Ingress lists.
    return isOwn(defaultBackend) &&
      !http?.paths.some(({ path, pathType }) => path === '/' && pathType !== 'Exact')
      ? [{ host }]
      : [];
  });
  return { ...spec, rules: own, ...(isOwn(defaultBackend) && { defaultBackend }) };
}
