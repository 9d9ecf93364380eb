import type { GlobalInput, MergedConfig } from '@haptic/core/contract';
import { Input, lastResult, ListInput, orEqual, perObject } from '@haptic/collections';
import type { Listener, Route } from '../model/route.ts';
import type { Features, Scope } from './model.ts';
import { featuresProblem, registeredFeatures } from './registry.ts';
import { featuresOf } from './route-features.ts';
import { enforcementObstacle, operatorsScope } from './scope-settings.ts';
import { withinScopes } from './scopes.ts';

const NO_FEATURES: Features = {};

/** Gives routes the features of the operator and of their listeners. Runs before compilation. */
export class ScopedRoutes {
  readonly #routes = new ListInput<Route>();
  readonly #scoping = new Input<(listener: Listener) => Scoping | undefined>();
  readonly #scoped = this.#routes.map((route) => scoped(route, this.#scoping.value(route.listener)));
  readonly #read = lastResult(operatorsScope);
  readonly #scopingOf = lastResult((config: MergedConfig, scope: Scope | undefined) => {
    const ofScope = perObject((own: Scope | readonly Scope[]) => scoping(config, scope, [own].flat()));
    const withoutOwn = scope && scoping(config, scope, []);
    return (listener: Listener) => (listener.scope ? ofScope(listener.scope) : withoutOwn);
  });
  #operators: Scope | undefined;

  /** @param hasScopes Whether a listener of the routes may have a scope. @throws Refused for mistakes in the settings */
  apply(routes: readonly Route[], hasScopes: boolean, { config, settings }: GlobalInput): readonly Route[] {
    this.#operators = orEqual(this.#read(config, settings), this.#operators);
    if (this.#operators === undefined && !hasScopes) return routes;
    this.#scoping.set(this.#scopingOf(config, this.#operators));
    this.#routes.set(routes);
    return this.#scoped.toArray();
  }
}

type Scoping = (own: Features) => Features;

/** Routes that share their features share the result, too, which is then compiled once. */
function scoping(config: MergedConfig, operators: Scope = {}, scopes: readonly Scope[]): Scoping {
  const problemOf = ({ enforced, defaults }: Scope): string | undefined =>
    (enforced && (featuresProblem(enforced) ?? enforcementObstacle(config, enforced))) ??
    (defaults && featuresProblem(defaults));
  const problem =
    scopes.filter(({ enforced }) => enforced?.limits).length > 1
      ? 'only one scope can enforce limits'
      : scopes.map(problemOf).find((one) => one !== undefined);
  if (problem !== undefined) return () => ({ closed: `the features of its listener: ${problem}` });
  // Invalid features stay as they are, and close the route.
  return perObject((own) =>
    featuresProblem(own) === undefined ? withinScopes(own, [operators, ...scopes]) : own,
  );
}

function scoped(route: Route, within: Scoping | undefined): Route {
  if (within === undefined || !servesRequests(route)) return route;
  const { features = NO_FEATURES, ...rest } = route;
  if (route.targets.every((target) => target.features === undefined))
    return Object.freeze({ ...rest, features: within(features) });
  const targets = route.targets.map((target) => ({
    ...target,
    features: within(featuresOf(route, target) ?? NO_FEATURES),
  }));
  return Object.freeze({ ...rest, targets });
}

/** False for a route that only answers with an error, and for a TCP port. */
function servesRequests({ targets, features }: Route): boolean {
  return targets.some(({ to, features: own }) =>
    to.kind === 'status'
      ? callsServers(features) || callsServers(own)
      : to.kind === 'redirect' || !to.backend.features?.tcp,
  );
}

/** Features such as `fallback` reach a server although the target is none. */
function callsServers(features = NO_FEATURES): boolean {
  return Object.keys(features).some((name) => registeredFeatures().get(name)?.calls);
}
