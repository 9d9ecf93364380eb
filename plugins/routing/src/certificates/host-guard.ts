import type { GlobalInput, JsonObject, MergedConfig } from '@haptic/core/contract';
import { lastResult, ListInput, NONE } from '@haptic/collections';
import { isIncluded, passthroughObstacle } from '../templates/replaced-snippets.ts';
import type { Route } from '../model/route.ts';
import type { RouteWarning } from '../service.ts';
import { guardedRoutes } from './guarded-routes.ts';
import { hostPolicies, type HostPolicies } from './host-policies.ts';
import type { HostTls } from './host-tls.ts';
import { guardFinder } from './passthrough-guards.ts';
import { hostName } from './rule-hosts.ts';
import { tlsSettings } from './settings.ts';

/** The map with each host's TLS policy, declared by the template library `ssl`. */
const POLICY_MAP = 'tls-hosts';
const NO_POLICIES: HostPolicies = new Map();

interface Guarded {
  readonly policies: HostPolicies;
  readonly routes: readonly Route[];
  readonly warnings: readonly RouteWarning[];
}

/** Decides each host's TLS policy, and blocks routes whose client certificate check cannot be enforced. Runs before compilation. */
export class HostGuard {
  readonly #wanted = new ListInput<HostTls>();
  readonly #routes = new ListInput<Route>();
  readonly #hosts = this.#wanted.flatMap(({ hosts }) => hosts).groupBy((host) => host);
  readonly #names = this.#wanted.groupBy(({ object }) => object.name);
  readonly #concerned = this.#routes.filter(
    ({ host, origin }) => this.#hosts.has(hostName(host)) || this.#names.has(origin.object.name),
  );
  readonly #decide = lastResult(decide);

  readonly #replacements = new ListInput<{ readonly from: Route; readonly to: Route }>();
  readonly #replaced = this.#replacements.groupBy(({ from }) => from);
  readonly #guarded = this.#routes.map((route) => this.#replaced.get(route)[0]?.to ?? route);

  apply(wanted: readonly HostTls[], routes: readonly Route[], { config, settings }: GlobalInput): Guarded {
    if (wanted.length === 0) return { policies: NO_POLICIES, routes, warnings: NONE };
    this.#wanted.set(wanted);
    this.#routes.set(routes);
    const { replacements, ...decided } = this.#decide(
      this.#wanted.toArray(),
      this.#concerned.toArray(),
      config,
      settings,
    );
    this.#replacements.set(replacements);
    return { ...decided, routes: replacements.length === 0 ? routes : this.#guarded.toArray() };
  }
}

function decide(
  wanted: readonly HostTls[],
  routes: readonly Route[],
  config: MergedConfig,
  settings: JsonObject,
) {
  const warnings: RouteWarning[] = [];
  const options = tlsSettings(settings);
  const isOn = options.isOn && Object.hasOwn(config.maps, POLICY_MAP);
  const notIncluded = isIncluded(config, 'frontend-before-')
    ? undefined
    : 'the frontend does not include "frontend-before-*"';
  const noOptions = isOn ? notIncluded : 'no listener speaks TLS (settings.ssl.listeners)';
  const noPassthrough = options.passthrough
    ? passthroughObstacle(config)
    : 'settings.ssl.passthrough is false';
  const bypassedGuard = guardFinder(routes);
  const allowed = wanted.filter((one) => {
    const { object, passthrough } = one;
    const why = noOptions ?? (passthrough && (noPassthrough ?? bypassedGuard(one)));
    if (why === undefined) return true;
    warnings.push({ object, reason: 'TlsOptionIgnored', message: `TLS options are ignored: ${why}` });
    return false;
  });
  const policies = hostPolicies(allowed, routes, warnings);
  const replacements = guardedRoutes(routes, wanted, policies, warnings)
    .map((to, index) => ({ from: routes[index]!, to }))
    .filter(({ from, to }) => from !== to);
  return { policies, replacements, warnings };
}
