import { flatText } from '@haptic/collections';
import { hostKey } from '../model/host.ts';
import { quoted } from '../model/quoted.ts';
import type { Route, RouteOrigin } from '../model/route.ts';

export type ShadowReason =
  /** An older route has the same host, path and conditions. */
  | 'RouteShadowed'
  /** `tenancy.hosts` is strict and another namespace had the host first. */
  | 'HostOwned'
  /** A more specific listener of the same port serves the host. */
  | 'OtherListener'
  /** Its host, path, conditions or targets are invalid. */
  | 'RouteInvalid'
  /** Older rules for the same host and path already reach the limit of rules that HAProxy searches per request. */
  | 'TooManyRules'
  /** The namespace has more than `controller.budgets` allows. */
  | 'BudgetExceeded';

/** A route that gets no traffic, the reason, and the route that wins instead. */
export interface Shadowed {
  readonly origin: RouteOrigin;
  readonly reason: ShadowReason;
  readonly message: string;
  readonly by?: RouteOrigin;
}

/** Reports a route that is not served. With `isClosed`, a stand-in keeps its place. */
export function dropped(route: Route, reason: ShadowReason, why: string, isClosed = false): Shadowed {
  const effect = isClosed ? 'answers 503, so that no request gets past a guard' : 'gets no traffic';
  return { origin: route.origin, reason, message: `${describeRoute(route)} ${effect}: ${why}` };
}

/** The name of a route in logs: `namespace/name/rule`. */
export function routeName({ object, rule }: RouteOrigin): string {
  return flatText(object.namespace, '/', object.name, '/', rule);
}

/** The name of a route in messages: `Ingress namespace/name rule 0 ("app.test/path")`. */
export function describeRoute({ origin, host, path }: Route): string {
  const { object, rule } = origin;
  const name = host.kind === 'any' ? '' : hostKey(host).replace('~.', '*.');
  return `${object.kind} ${object.namespace}/${object.name} rule ${rule} (${quoted(`${name}${path.value}`)})`;
}
