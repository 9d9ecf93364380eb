import { mergeJson, type JsonObject } from '@haptic/core/contract';
import type { Candidate } from './candidates.ts';

const unique = (names: readonly string[]): string[] => [...new Set(names)].toSorted();

export function controllersOf(candidates: readonly Candidate[]): string[] {
  return unique(candidates.map(({ controller }) => controller));
}

/** Helm values with which HAPTIC serves the unchanged Ingresses in parallel with their current controllers. */
export function sideBySideValues(candidates: readonly Candidate[], settings: JsonObject): object {
  const classesOf = (some: readonly Candidate[]): string[] => unique(some.map(({ className }) => className));
  const byController = Map.groupBy(
    candidates.filter(({ className }) => className !== ''),
    ({ controller }) => controller,
  );
  const annotations = {
    assume: candidates.find(({ className }) => className === '')?.controller ?? '',
    dialects: Object.fromEntries([...byController].map(([name, own]) => [name, { classes: classesOf(own) }])),
  };
  return {
    libraries: { annotations: controllersOf(candidates) },
    ingressClass: { shadow: classesOf(candidates) },
    config: { settings: mergeJson(settings, { annotations }) },
  };
}
