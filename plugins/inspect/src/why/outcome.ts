import { perObject } from '@haptic/collections';
import type { ObjectRef } from '@haptic/core/contract';
import { featuresOf, guardsOf, type Guard, type Route } from '@haptic/routing';
import { targetsOf } from '../routes.ts';
import type { Served } from '../served.ts';
import { ownRules } from './own-rules.ts';
import { Regexes } from './regex.ts';
import type { HttpRequest } from './request.ts';
import { tlsEntry } from './tls.ts';
import { Trace, type Ending } from './trace.ts';
import { walk } from './walk.ts';

/** What a render does with a request. */
export interface Outcome {
  /** One for each target of the route. An ending without a status reaches its Service, or closes the connection. */
  readonly endings: readonly Ending[];
  /** The guards that the request passes, whichever target it gets. */
  readonly guards: readonly Pick<Guard, 'name' | 'kind'>[];
  readonly route: Route | undefined;
  /** The object of the route. */
  readonly object: ObjectRef | undefined;
  /** The client gets a certificate that lacks the server name. The other fields are about one that goes on. */
  readonly isCertificateWrong?: boolean;
  /** Why the walk cannot tell the route. The other fields are then a guess. */
  readonly cannotTell: string | undefined;
  /** All reasons why HAProxy may answer differently, such as a guard or a snippet of the operator. */
  readonly doubts: readonly string[];
}

export interface OutcomeOptions {
  /** Takes the request as one with valid credentials. */
  readonly isSignedIn?: boolean;
  /** Walks that share it share one limit of time for their patterns. */
  readonly regexes?: Pick<Regexes, 'test'>;
  /** Takes the request as one that a trusted proxy got over https. */
  readonly isProxiedTls?: boolean;
}

const doubtsOf = perObject(ownRules);

/** Walks a request as `haptic why` does, without its steps and hints. @throws Refused for an unknown listener */
export function outcomeOf(served: Served, request: HttpRequest, options: OutcomeOptions = {}): Outcome {
  const { isSignedIn = false, regexes = new Regexes() } = options;
  const trace = new Trace(served, isSignedIn ? { ...request, clientCertificate: true } : request, regexes);
  trace.isSignedIn = isSignedIn;
  trace.isProxiedTls = options.isProxiedTls ?? false;
  const hasMaps = served.map('hosts') !== undefined;
  if (!hasMaps) trace.doubtRoute('this configuration does not route by the maps of the library "base"');
  const endings = hasMaps ? walk(trace) : [];
  const { route } = trace;
  return {
    endings,
    guards: route === undefined ? [] : [...hostGuards(trace, route), ...routeGuards(route)],
    route,
    object: route?.origin.object,
    isCertificateWrong: trace.isCertificateWrong,
    cannotTell: trace.routeDoubt,
    doubts: [...trace.doubts, ...doubtsOf(served)],
  };
}

function hostGuards(trace: Trace, { listener: { portKey } }: Route): Outcome['guards'] {
  const isRequired =
    trace.served.ports.find((port) => port.portKey === portKey)?.needsClientCertificate ??
    tlsEntry(trace, portKey, trace.host)?.value.startsWith('required|');
  return isRequired ? [{ name: 'clientCertificate', kind: 'identity' }] : [];
}

const routeGuards = perObject((route: Route): Outcome['guards'] => {
  const [first = [], ...others] = targetsOf(route).map((target) => guardsOf(featuresOf(route, target) ?? {}));
  return first
    .filter(({ name }) => others.every((guards) => guards.some((guard) => guard.name === name)))
    .map(({ name, kind }) => ({ name, kind }));
});
