import { mergeJson, type JsonObject } from '@haptic/core/contract';
import type { Candidate } from './candidates.ts';

const unique = (names: readonly string[]): string[] => [...new Set(names)].toSorted();

const classesOf = (some: readonly Candidate[]): string[] =>
  unique(some.flatMap(({ className, defaultClass = className }) => [className, defaultClass]));

export function controllersOf(candidates: readonly Candidate[]): string[] {
  return unique(candidates.map(({ controller }) => controller));
}

/** Helm values with which HAPTIC serves the unchanged Ingresses in parallel with their current controllers. */
export function sideBySideValues(candidates: readonly Candidate[], settings: JsonObject): JsonObject {
  const byController = Map.groupBy(candidates, ({ controller }) => controller);
  const annotations = {
    whenOff: 'close',
    // Ingresses of HAPTIC's own class, such as those of TCP ports, get no defaults of a dialect.
    assume: '',
    dialects: Object.fromEntries([...byController].map(([name, own]) => [name, { classes: classesOf(own) }])),
  };
  return {
    libraries: { annotations: controllersOf(candidates) },
    ingressClass: { shadow: classesOf(candidates) },
    config: { settings: mergeJson({ annotations }, settings) },
  };
}

/** The values that make HAPTIC the controller of these classes. */
export function adoptingValues(candidates: readonly Candidate[]): JsonObject {
  return { ingressClass: { shadow: [], adopt: classesOf(candidates) } };
}
