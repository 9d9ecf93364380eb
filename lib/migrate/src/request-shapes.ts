import type { AnnotationTables } from '@haptic/ingress';
import { PREFIXES, shippedCases, type Case } from './cases/case-table.ts';
import type { Read } from './assess.ts';

/** Selects the built-in test cases whose annotations all occur on one of these Ingresses. */
export async function casesFor(ingresses: readonly Read[], tables: AnnotationTables): Promise<Case[]> {
  const uses = ingresses.map(({ controller, readings }) => ({
    controller,
    names: new Set(
      readings.values().flatMap(({ outcomes }) => outcomes.flatMap(({ declared }) => declared ?? [])),
    ),
  }));
  return (await shippedCases()).filter(({ controller, objects }) => {
    const names = objects
      .flatMap(({ annotations }) => Object.keys(annotations))
      .map((name) => tables.find(PREFIXES[controller] + name)?.name ?? '');
    return uses.some((use) => use.controller === controller && names.every((name) => use.names.has(name)));
  });
}
