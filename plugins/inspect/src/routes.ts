import { describeRef } from '@haptic/core/contract';
import { backendName, servedRoute, type Condition, type Route, type Target } from '@haptic/routing';
import type { Served } from './served.ts';
import { compareText } from './wording.ts';

export interface TargetRow {
  /** `default/shop:80`, `503` or `301 redirect`. */
  readonly to: string;
  readonly percent: number;
  /** Its name in HAProxy. */
  readonly backend?: string;
  /** The number of endpoints that take new requests. Absent if the target needs none. */
  readonly ready?: number;
}

export interface RouteRow {
  readonly listener: string;
  readonly host: string;
  readonly path: string;
  readonly conditions: readonly string[];
  readonly targets: readonly TargetRow[];
  /** Only names: `why` has the values. */
  readonly features: readonly string[];
  readonly object: string;
  readonly rule: number;
}

/** The routes that can get traffic, by host and path. `search` is a part of a host with its path, of a Service or of an object. */
export function routes(served: Served, search: string): { readonly routes: readonly RouteRow[] } {
  const wanted = search.toLowerCase();
  const rows = routesInForce(served)
    .map((route) => routeRow(served, route))
    .filter(({ host, path, object, targets }) =>
      [host + path, object, ...targets.map(({ to }) => to)].some((text) =>
        text.toLowerCase().includes(wanted),
      ),
    );
  return { routes: rows.sort((a, b) => compareText(a.host, b.host) || compareText(a.path, b.path)) };
}

/** A route of a wildcard host is in several tables. */
export function routesInForce({ tables }: Served): readonly Route[] {
  return [...new Set(tables.flatMap((table) => table.routes.map(({ route }) => route)))];
}

export function routeRow(served: Served, route: Route): RouteRow {
  const { host, path } = servedRoute(route);
  return {
    listener: route.listener.portKey,
    host,
    path,
    conditions: route.conditions.map(conditionText),
    targets: targetsOf(route).map((target) => targetRow(served, route, target)),
    features: Object.entries(route.features ?? {}).flatMap(([name, value]) =>
      value === undefined ? [] : name,
    ),
    object: describeRef(route.origin.object),
    rule: route.origin.rule,
  };
}

/** The targets that get traffic. */
export function targetsOf({ targets }: Route): readonly Target[] {
  const used = targets.filter(({ weight }) => weight > 0);
  return used.length > 0 ? used : [{ to: { kind: 'status', status: 500 }, weight: 1 }];
}

export function targetRow(served: Served, route: Route, target: Target): TargetRow {
  const total = targetsOf(route).reduce((sum, { weight }) => sum + weight, 0);
  const row = {
    to: servedRoute({ ...route, targets: [target] }).to,
    percent: Math.round((1000 * target.weight) / total) / 10,
  };
  if (target.to.kind !== 'backend') return row;
  const name = backendName(target.to.backend);
  const backend = served.backend(name);
  if (backend === undefined && served.isExternal(name)) return { ...row, backend: name };
  const ready = backend?.servers.filter(({ state }) => state === 'ready').length ?? 0;
  return { ...row, backend: backend?.name ?? name, ready };
}

/** `shop.test/cart* if method GET`. */
export function matchText(route: Route): string {
  const { host, path } = servedRoute(route);
  const conditions = route.conditions.map(conditionText).join(' and ');
  return `${host}${path.startsWith('/') ? '' : ' '}${path}${conditions && ` if ${conditions}`}`;
}

function conditionText(condition: Condition): string {
  if (condition.kind === 'method') return `method ${condition.value}`;
  const { kind, name, match, value } = condition;
  const shown = /auth|token|secret|password|key$/i.test(name) ? '[redacted]' : JSON.stringify(value);
  return `${kind} ${name} ${match === 'exact' ? '=' : '~'} ${shown}`;
}
