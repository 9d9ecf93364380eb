import type { Proposal } from '../contract/index.ts';
import type { Footprint } from './footprint.ts';

export interface Change {
  readonly proposal: Proposal;
  readonly footprint: Footprint;
}

/** Divides changes into groups in which no two touch each other. The largest group comes first. */
export function disjointGroups<T extends Change>(changes: readonly T[]): readonly (readonly T[])[] {
  const groups: T[][] = [];
  for (const change of changes) {
    const group = groups.find((members) => members.every((member) => areDisjoint(member, change)));
    if (group === undefined) groups.push([change]);
    else group.push(change);
  }
  return groups.sort((one, other) => other.length - one.length);
}

/** A part that both change in the same way does not separate them, such as the backend of a Service that both begin to use. */
function areDisjoint(one: Change, other: Change): boolean {
  const [a, b] = [one.footprint, other.footprint];
  return (
    a.frame === b.frame &&
    objectOf(one.proposal) !== objectOf(other.proposal) &&
    a.parts.entries().every(([key, value]) => !b.parts.has(key) || b.parts.get(key) === value) &&
    !refersTo(a, b) &&
    !refersTo(b, a)
  );
}

function refersTo({ words, names }: Footprint, other: Footprint): boolean {
  return other.names.values().some((name) => words.has(name) && !names.has(name));
}

function objectOf(proposal: Proposal): string {
  const { namespace = '', name } = 'object' in proposal ? proposal.object.metadata : proposal.delete;
  return `${proposal.watch}\0${namespace}\0${name}`;
}
