import { compareVersions } from '@haptic/core/tools';
import { flatText, Input, lastResult, ListInput, NONE, perObject } from '@haptic/collections';
import type { MapEntry } from '../../model/map-entry.ts';
import type { PreparedRoute } from '../../match/prepared-route.ts';
import type { CompiledFeatures } from '../compile.ts';
import { registeredFeatures, type FeatureSet } from '../registry.ts';
import { ROUTE_FIELDS, type RouteFields } from '../route-value.ts';
import { shippedFeatures } from '../shipped/index.ts';
import type { FastFeature } from './contract.ts';
import { ruleText, type FastRuleText } from './rule-text.ts';
import { asksForStep, valuesText } from './values.ts';

/** The members of `routing` for the fast tier of features. */
export interface FastFeatureMembers {
  readonly fastFeatures: readonly MapEntry[];
  /** Apart from the others, since older libraries lack the rule that calls the step, and would let all requests pass. */
  readonly fastSteps: readonly MapEntry[];
  readonly fastRules: FastRuleText;
}

function fieldsOf(routeValue: string): RouteFields {
  const parts = routeValue.split('|');
  return Object.fromEntries(ROUTE_FIELDS.map((name, at) => [name, parts[at] || undefined]));
}

/** Whether a route's value says just what these features say. It has further flags if it needs more, such as a second pass. */
function isValueOf({ flags, fields: own }: CompiledFeatures, fields: RouteFields): boolean {
  return (
    fields.flags === `F${flags}` &&
    Object.entries(own).every(
      ([name, value]) => `${value ?? ''}` === (fields[name as keyof RouteFields] ?? ''),
    )
  );
}

/** The rules that this version of HAProxy can run, and a function that gives the entries of a route for them. */
function tierOf(set: FeatureSet, version: string) {
  const usable = set.all.flatMap((one): readonly FastFeature[] => {
    const { name, rules, secrets } = one;
    if (!rules || compareVersions(version, rules.since ?? '0') < 0) return NONE;
    return [{ name, rules, hasSecrets: secrets !== undefined, isShipped: shippedFeatures.includes(one) }];
  });
  const shared = perObject((compiled: CompiledFeatures) => valuesText(compiled, compiled.fields, usable));
  const entriesOf = ({ features, tagged, weights, objects }: PreparedRoute): readonly MapEntry[] =>
    [tagged, ...weights.map(({ value }) => value)].flatMap((key) => {
      const fields = fieldsOf(key);
      const one = features?.compiled.find((compiled) => compiled && isValueOf(compiled, fields));
      const text = one?.replacesPrefix
        ? valuesText(one, { ...one.fields, segments: fields.segments }, usable)
        : one && shared(one);
      if (text === undefined) return NONE;
      return Object.freeze({ key, value: flatText(`${fields.backend}`, '|', text), objects });
    });
  return { rules: ruleText(usable), entriesOf };
}

/** Collects the entries of `fast-features.map`. The key is the whole value of a route, so an entry never outlives a change of it. */
export class FastFeatures {
  readonly #routes = new ListInput<PreparedRoute>();
  readonly #tier = new Input<ReturnType<typeof tierOf>>();
  readonly #tierOf = lastResult(tierOf);
  readonly #entries = this.#routes
    .flatMap((route) => this.#tier.value.entriesOf(route))
    .unique(({ key }) => key);
  readonly #ofRules = this.#entries.filter(({ value }) => !asksForStep(value));
  readonly #ofSteps = this.#entries.filter(({ value }) => asksForStep(value));

  /** @param routes The routes with features; none if the tier is off. */
  resolve(routes: readonly PreparedRoute[], haproxyVersion: string) {
    const tier = this.#tierOf(registeredFeatures(), haproxyVersion);
    this.#routes.set(routes);
    this.#tier.set(tier);
    return {
      fastFeatures: this.#ofRules.snapshot(),
      fastSteps: this.#ofSteps.snapshot(),
      fastRules: tier.rules,
    };
  }
}
