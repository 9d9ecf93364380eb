import { perObject } from '@haptic/collections';
import type { KubeObject } from '@haptic/core/contract';
import type { BackendRef, RouteOrigin } from '@haptic/routing';
import { Fault } from '../api/common.ts';
import type { RouteSpec } from '../api/route.ts';
import { admittedClients, closesConnections, connectionBackend } from '../policies/connections.ts';
import { NO_POLICIES, type Effective } from '../policies/precedence.ts';
import type { Place } from './attachment.ts';
import { originOf } from './origin.ts';
import type { References } from './references.ts';

/** A TCPRoute, TLSRoute or UDPRoute attached to one listener. */
export interface Stream extends Place {
  readonly object: KubeObject;
  readonly origin: RouteOrigin;
  /** The weighted backends. Traffic that falls to a target without a backend is dropped. */
  readonly targets: readonly { readonly backend: BackendRef | undefined; readonly weight: number }[];
  /** The clients that may connect, as ranges of addresses. Undefined if all may. */
  readonly clients?: string | undefined;
}

/** The rules of TLSRoutes, TCPRoutes and UDPRoutes have no matches, so all their backends share the traffic. */
export function streamsOf(
  { rules }: RouteSpec,
  places: readonly Place[],
  references: References,
): readonly Stream[] {
  const { policies, route: object } = references;
  const resolve = (mayEncrypt: boolean, ofRules: readonly Effective[] = []): Stream['targets'] =>
    rules
      .flatMap(({ backendRefs }, index) =>
        backendRefs.map((ref) => ({
          backend: verifiable(
            references.backend(ref, connectionBackend(ofRules[index] ?? NO_POLICIES), mayEncrypt),
            references,
          ),
          weight: ref.weight,
        })),
      )
      .filter(({ weight }) => weight > 0);
  // For the status of a route that is attached nowhere.
  if (places.length === 0) resolve(false);
  const streamOn = perObject((listener: Place['listener']): Pick<Stream, 'targets' | 'clients'> => {
    const ofRules = rules.map(({ name }) => policies.of(listener, name));
    const targets = resolve(listener.protocol === 'TCP' || listener.terminatesTls, ofRules);
    const isClosed = rules.some(({ name }, index) =>
      closesConnections(ofRules[index]!, policies.direct(listener, name)),
    );
    return { targets: isClosed ? [] : targets, clients: admittedClients(ofRules) };
  });
  return places.map((place) => ({ ...place, object, origin: originOf(object), ...streamOn(place.listener) }));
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
