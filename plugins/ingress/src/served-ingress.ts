import type { KubeObject } from '@haptic/core/contract';
import { joined, NONE } from '@haptic/collections';
import type { CertificateClaim, Route, RouteWarning } from '@haptic/routing';
import type { Annotated } from './annotations/annotator.ts';
import type { PlainIngress } from './annotations/readings.ts';
import { hostName } from './annotations/routes/hosts.ts';
import { certificateClaims } from './certificate-claims.ts';

/** An Ingress of this controller in the template global `ingress`. */
export interface IngressModel {
  readonly namespace: string;
  readonly name: string;
  readonly object: KubeObject;
  readonly annotations: Readonly<Record<string, string>>;
  readonly hosts: readonly string[];
  readonly tls: readonly { readonly hosts: readonly string[]; readonly secretName: string }[];
  readonly routes: readonly Route[];
}

/** All that one Ingress adds to a render. */
export interface ServedIngress {
  readonly model: IngressModel;
  readonly certificates: readonly CertificateClaim[];
  readonly warnings: readonly RouteWarning[];
}

/** Caches the result for Ingresses that no annotation affects, so that it survives configuration changes. */
const known = new WeakMap<PlainIngress, ServedIngress>();

/** Combines the translation of a spec with the effect of annotations. */
export function servedIngress(annotated: Annotated): ServedIngress {
  const { plain, routes } = annotated;
  if (routes !== plain.routes) return combine(annotated);
  if (!known.has(plain)) known.set(plain, combine(annotated));
  return known.get(plain)!;
}

function combine({ plain, routes, warnings, httpsHosts }: Annotated): ServedIngress {
  const { object, spec } = plain;
  const { namespace = '', name, annotations = {} } = object.metadata;
  const hosts = [
    ...new Set((spec.rules ?? []).map(({ host }) => host).filter((host) => typeof host === 'string')),
  ];
  const tls = spec.tls?.map(({ hosts, secretName }) => ({
    hosts: hosts ?? [],
    secretName: secretName ?? '',
  }));
  // The warning `PathIsLiteral` is dropped if annotations made a path a regex, and for a canary, which has no routes of its own.
  const isLiteral =
    routes === plain.routes || (routes.length > 0 && routes.every(({ path }) => path.kind !== 'regex'));
  return {
    model: { namespace, name, object, annotations, hosts, tls: tls ?? NONE, routes },
    certificates: tls ? claimsOf(plain, routes, hosts, httpsHosts) : NONE,
    warnings: joined([
      plain.warnings.filter(({ reason }) => isLiteral || reason !== 'PathIsLiteral'),
      warnings,
    ]),
  };
}

/** The certificates that an Ingress requests, including for hosts that its annotations add. */
function claimsOf(
  { object, spec }: PlainIngress,
  routes: readonly Route[],
  hosts: readonly string[],
  httpsHosts: Annotated['httpsHosts'],
): readonly CertificateClaim[] {
  const further = new Set(routes.map(({ host }) => hostName(host))).difference(new Set(['*', ...hosts]));
  const rules = [...(spec.rules ?? []), ...Array.from(further, (host) => ({ host }))];
  return certificateClaims(object, { ...spec, rules }, routes, httpsHosts);
}
