import type { GlobalInput, MergedConfig } from '@haptic/core/contract';
import { Input, lastResult, ListInput, orEqual, perObject } from '@haptic/collections';
import type { Listener, Route } from '../model/route.ts';
import type { Features, Scope } from './model.ts';
import { featuresProblem } from './registry.ts';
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
    const ofScope = perObject((own: Scope) => scoping(config, scope, own));
    const withoutOwn = scope && scoping(config, scope, {});
    return (listener: Listener) => (listener.scope ? ofScope(listener.scope) : withoutOwn);
  });
  #operators: Scope | undefined;

  /** @param listeners All listeners of the routes. @throws Refused for mistakes in the settings */
  apply(
    routes: readonly Route[],
    listeners: readonly Listener[],
    { config, settings }: GlobalInput,
  ): readonly Route[] {
    this.#operators = orEqual(this.#read(config, settings), this.#operators);
    if (this.#operators === undefined && !listeners.some(({ scope }) => scope)) return routes;
    this.#scoping.set(this.#scopingOf(config, this.#operators));
    this.#routes.set(routes);
    return this.#scoped.toArray();
  }
}

type Scoping = (own: Features) => Features;

/** Routes that share their features share the result, too, which is then compiled once. */
function scoping(config: MergedConfig, operators: Scope = {}, { enforced, defaults }: Scope): Scoping {
  const problem =
    (enforced && (featuresProblem(enforced) ?? enforcementObstacle(config, enforced))) ??
    (defaults && featuresProblem(defaults));
  if (problem !== undefined) return () => ({ closed: `the features of its listener: ${problem}` });
  // Invalid features stay as they are, and close the route.
  return perObject((own) =>
    featuresProblem(own) === undefined ? withinScopes(own, [operators, { enforced, defaults }]) : own,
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
function servesRequests({ targets }: Route): boolean {
  return targets.some(
    ({ to }) => to.kind === 'redirect' || (to.kind === 'backend' && !to.backend.features?.tcp),
  );
}
