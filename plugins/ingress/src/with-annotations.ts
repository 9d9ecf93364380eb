import type { KubeObject } from '@haptic/core/contract';
import type { CertificateClaim, Route, RouteWarning } from '@haptic/routing';
import type { Annotated } from './annotations/annotator.ts';
import { hostName } from './annotations/routes/hosts.ts';
import { certificateClaims } from './certificate-claims.ts';
import type { IngressSpec } from './ingress-object.ts';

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

const combined = new WeakMap<Annotated, ServedIngress>();

/** Combines the translation of a spec with the effect of annotations, or returns the result of the last call. */
export function withAnnotations(
  plain: ServedIngress,
  spec: IngressSpec,
  annotated: Annotated,
): ServedIngress {
  if (!combined.has(annotated)) combined.set(annotated, combine(plain, spec, annotated));
  return combined.get(annotated)!;
}

function combine(plain: ServedIngress, spec: IngressSpec, { routes, warnings }: Annotated): ServedIngress {
  const { model } = plain;
  const further = routes
    .map(({ host }) => hostName(host))
    .filter((host) => host !== '*' && !model.hosts.includes(host));
  const rules = [...(spec.rules ?? []), ...further.map((host) => ({ host }))];
  // A canary has no routes of its own, and its paths are those of its main Ingress.
  const isLiteral = routes.length > 0 && routes.every(({ path }) => path.kind !== 'regex');
  return {
    model: { ...model, routes },
    certificates:
      further.length === 0 ? plain.certificates : certificateClaims(model.object, { ...spec, rules }),
    warnings: [
      ...plain.warnings.filter(({ reason }) => isLiteral || reason !== 'PathIsLiteral'),
      ...warnings,
    ],
  };
}
