import { compareText } from '@haptic/collections';
import { serviceKey, type GlobalInput, type ServiceKey } from '@haptic/core/contract';
import type { HostPattern } from './model/host.ts';
import type { Destination, PathPattern, Route, Target } from './model/route.ts';
import type { RouteSource } from './service.ts';

/** A human-readable description of a route. */
export interface ServedRoute {
  /** `*` for every host. */
  readonly host: string;
  /** `/cart` for an exact path, `/cart*` for a prefix, `~ /v[0-9]+` for a regular expression. */
  readonly path: string;
  /** `default/shop:80`, `503`, or several targets with their weights. */
  readonly to: string;
  /** `Ingress default/shop`. */
  readonly from: string;
}

/** Lists the routes of all sources, for `haptic up`. */
export interface ServedRoutes {
  list(input: GlobalInput): readonly ServedRoute[];
}
export const SERVED_ROUTES: ServiceKey<ServedRoutes> = serviceKey('served-routes');

/** Lists routes by host and path. A route on several listeners is listed once. */
export function servedRoutes(sources: ReadonlyMap<string, RouteSource>): ServedRoutes {
  return {
    list(input) {
      const routes = [...sources.values()].flatMap((source) => source.routes(input).routes);
      const lines = new Map(routes.map((route) => [lineKey(route), servedRoute(route)]));
      return [...lines.values()].toSorted(
        (a, b) => compareText(a.host, b.host) || compareText(a.path, b.path),
      );
    },
  };
}

function lineKey({ origin, host, path }: Route): string {
  return JSON.stringify([origin.object, origin.rule, origin.index, host, path]);
}

export function servedRoute({ host, path, targets, origin }: Route): ServedRoute {
  return {
    host: hostText(host),
    path: pathText(path),
    to: targetsText(targets),
    from: `${origin.object.kind} ${origin.object.namespace}/${origin.object.name}`,
  };
}

function hostText(host: HostPattern): string {
  if (host.kind === 'any') return '*';
  return host.kind === 'exact' ? host.name : `*.${host.parent}`;
}

function pathText({ kind, value }: PathPattern): string {
  if (kind === 'regex') return `~ ${value}`;
  return kind === 'exact' ? value : `${value}*`;
}

function targetsText(targets: readonly Target[]): string {
  if (targets.length === 0) return '500';
  if (targets.length === 1) return destinationText(targets[0]!.to);
  return targets.map(({ to, weight }) => `${destinationText(to)} (${weight})`).join(', ');
}

function destinationText(to: Destination): string {
  if (to.kind === 'status') return String(to.status);
  if (to.kind === 'redirect') return `${to.redirect.code} redirect`;
  const { namespace, service, port } = to.backend;
  return `${namespace}/${service}:${port}`;
}
