import type { KubeObject } from '@haptic/core/contract';
import type { BackendRef, RouteOrigin } from '@haptic/routing';
import { Fault } from '../api/common.ts';
import type { RouteSpec } from '../api/route.ts';
import type { Place } from './attachment.ts';
import { originOf } from './origin.ts';
import type { References } from './references.ts';

/** A TCPRoute, TLSRoute or UDPRoute attached to one listener. */
export interface Stream extends Place {
  readonly object: KubeObject;
  readonly origin: RouteOrigin;
  /** The weighted backends. Traffic that falls to a target without a backend is dropped. */
  readonly targets: readonly { readonly backend: BackendRef | undefined; readonly weight: number }[];
}

/** The rules of TLSRoutes, TCPRoutes and UDPRoutes have no matches, so all their backends share the traffic. */
export function streamsOf(
  { rules }: RouteSpec,
  places: readonly Place[],
  references: References,
): readonly Stream[] {
  const refs = rules.flatMap(({ backendRefs }) => backendRefs);
  const resolve = (mayEncrypt: boolean): Stream['targets'] =>
    refs
      .map((ref) => ({
        backend: verifiable(references.backend(ref, {}, mayEncrypt), references),
        weight: ref.weight,
      }))
      .filter(({ weight }) => weight > 0);
  const untouched = resolve(false);
  const mayEncrypt = ({ listener }: Place): boolean => listener.protocol === 'TCP' || listener.terminatesTls;
  const encrypted = places.some(mayEncrypt) ? resolve(true) : [];
  return places.map((place) => ({
    ...place,
    object: references.route,
    origin: originOf(references.route),
    targets: mayEncrypt(place) ? encrypted : untouched,
  }));
}

/** Refuses a backend whose subjectAltNames lack the SNI name: in TCP mode HAProxy can verify only that name. */
function verifiable(backend: BackendRef | undefined, references: References): BackendRef | undefined {
  const { subjectAltNames: names, sni } = backend?.features?.tls ?? {};
  if (names === undefined || names.some(({ kind, value }) => kind === 'dns' && value === sni)) return backend;
  references.faults.push(
    new Fault(
      'UnsupportedProtocol',
      `for a ${references.route.kind}, the subjectAltNames of a BackendTLSPolicy must include its hostname`,
    ),
  );
  return undefined;
}
