import { compareText } from '@haptic/collections';
import type { ObjectRef } from '@haptic/core/contract';
import type { RouteWarning } from '../service.ts';
import type { Shadowed } from './shadow.ts';

const MOST_NAMED = 3;

/** Warnings about route conflicts, for both the losing and the winning objects. */
export function conflictWarnings(shadowed: readonly Shadowed[]): readonly RouteWarning[] {
  const conflicts = shadowed.filter(({ origin, by }) => by && nameOf(by.object) !== nameOf(origin.object));
  const byWinner = Map.groupBy(conflicts, ({ by }) => `${nameOf(by!.object)} rule ${by!.rule}`);
  return [
    ...shadowed.map(({ origin, reason, message }) => ({ object: origin.object, reason, message })),
    ...[...byWinner].map(([rule, losers]) => contested(rule, losers)),
  ];
}

/** A single warning for the winning rule, however many conflict with it, so that a tenant cannot flood another's Events. */
function contested(rule: string, losers: readonly Shadowed[]): RouteWarning {
  const names = [...new Set(losers.map(({ origin }) => nameOf(origin.object)))].toSorted(compareText);
  const others = names.slice(0, MOST_NAMED).join(', ') + (names.length > MOST_NAMED ? ' and others' : '');
  const message = `${rule} is served; younger rules for its host get no traffic because of it: ${others}`;
  return { object: losers[0]!.by!.object, reason: 'RouteContested', message };
}

function nameOf({ kind, namespace, name }: ObjectRef): string {
  return `${kind} ${namespace}/${name}`;
}
