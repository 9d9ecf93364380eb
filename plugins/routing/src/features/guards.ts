import { perObject } from '@haptic/collections';
import type { FeatureDefinition, GuardKind } from './definition.ts';
import type { Features } from './model.ts';
import { registeredFeatures } from './registry.ts';

/** A feature of a route that keeps requests from its server. */
export interface Guard {
  readonly name: string;
  readonly kind: GuardKind;
  /** Equal for guards with equal values. It may contain secrets, so it belongs in no file, not even as a digest. */
  readonly key: string;
}

/** The guards among valid features, enforced ones included. Everything that asks whether a route is protected asks here. */
export const guardsOf: (features: Features) => readonly Guard[] = perObject((features) => {
  const entries = registeredFeatures().entriesOf(features);
  const guards = entries.filter(([definition, value]) => kindOf(definition, value));
  const altering = entries.filter(([{ altersGuards }, value]) => altersGuards?.(value));
  // Altered guards may stand in for each other, so they are equal only as a whole.
  const context = altering.length > 0 ? [...altering, ...guards].map(keyOf).join() : '';
  const own = guards.map((entry) => ({
    name: entry[0].name,
    kind: kindOf(...entry) as GuardKind,
    key: keyOf(entry) + context,
  }));
  return [...(features.enforced ?? []).flatMap(guardsOf), ...own];
});

export function protects(features: Features): boolean {
  const isGuard = ([definition, value]: readonly [FeatureDefinition, unknown]) => kindOf(definition, value);
  return registeredFeatures().entriesOf(features).some(isGuard) || features.enforced?.some(protects) === true;
}

/** Whether some value of the feature with this name is a guard. */
export function mayGuard(name: string): boolean {
  return Boolean(registeredFeatures().get(name)?.guards);
}

function keyOf([{ name }, value]: readonly [FeatureDefinition, unknown]): string {
  return JSON.stringify([name, value]);
}

function kindOf({ guards }: FeatureDefinition, value: unknown): GuardKind | false {
  return typeof guards === 'function' ? guards(value) : guards;
}
