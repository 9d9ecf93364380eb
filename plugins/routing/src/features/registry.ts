import { didYouMean } from '@haptic/core/contract';
import { z } from 'zod';
import type { FeatureDefinition } from './definition.ts';
import { definitionProblem } from './definition-check.ts';
import type { Features } from './model.ts';
import { ordered } from './order.ts';
import { shippedFeatures } from './shipped/index.ts';
import { fieldsCheck } from './value-schemas.ts';

/** A set of feature definitions. It never changes; adding a feature makes a new one. */
export class FeatureSet {
  /** In the order in which HAProxy applies them. */
  readonly all: readonly FeatureDefinition[];
  readonly schema: z.ZodObject;
  readonly #byName: ReadonlyMap<string, FeatureDefinition>;
  readonly #check: (features: object) => string | undefined;

  constructor(definitions: readonly FeatureDefinition[]) {
    this.#byName = new Map(definitions.map((one) => [one.name, one]));
    this.all = ordered([...this.#byName.values()]);
    this.schema = z
      .strictObject(Object.fromEntries(this.all.map(({ name, schema }) => [name, schema])))
      .partial();
    this.#check = fieldsCheck(this.schema);
  }

  get(name: string): FeatureDefinition | undefined {
    return this.#byName.get(name);
  }

  /** The registered features that are set, with their values, in order. */
  entriesOf(features: Features): readonly (readonly [FeatureDefinition, unknown])[] {
    const values = features as Readonly<Record<string, unknown>>;
    return this.all.filter(({ name }) => values[name] !== undefined).map((one) => [one, values[one.name]]);
  }

  problemOf(features: Features): string | undefined {
    const unknown = Object.keys(features).find((name) => !this.#byName.has(name));
    if (unknown === undefined) return this.#check(features);
    return `there is no feature ${JSON.stringify(unknown)}${didYouMean(unknown, [...this.#byName.keys()])}`;
  }
}

const added: FeatureDefinition[] = [];
let current: FeatureSet | undefined;

/**
 * The shipped features and those of plugins. The set belongs to the process, so that the functions which check and compile routes need no
 * context. Plugins add to it during `setup`, before any route is read.
 */
export function registeredFeatures(): FeatureSet {
  return (current ??= new FeatureSet([...shippedFeatures, ...added]));
}

/** Adds a feature, and returns the function that removes it. @throws Error if the definition is invalid. */
export function registerFeature(definition: FeatureDefinition): () => void {
  const problem = definitionProblem(definition, registeredFeatures().all, shippedFeatures);
  if (problem !== undefined) throw new Error(`the feature ${JSON.stringify(definition.name)}: ${problem}`);
  added.push(definition);
  current = undefined;
  return () => {
    added.splice(added.indexOf(definition), 1);
    current = undefined;
  };
}

/** Whether a plugin has added the feature with this name. */
export function isFromPlugin(name: string): boolean {
  return added.some((one) => one.name === name);
}

/** Why features are invalid, or undefined. */
export function featuresProblem(features: Features): string | undefined {
  return registeredFeatures().problemOf(features);
}
