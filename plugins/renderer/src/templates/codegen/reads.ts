import { didYouMean } from '@haptic/core/contract';
import type { Problems } from '../problems.ts';
import type { TemplateSource } from '../source.ts';
import type { MemoNode } from '../syntax/nodes.ts';

/** The names that a part of a template reads. */
export interface Reads {
  /** Variables from outside of it. */
  readonly variables: Set<string>;
  /** Globals with the place of their first use. */
  readonly globals: Map<string, string>;
  /** Called units by their names in the compiled code. */
  readonly units: Set<string>;
  /** Whether a unit calls a helper of a plugin, which may have state. */
  callsPlugin?: boolean;
}

export function noReads(): Reads {
  return { variables: new Set(), globals: new Map(), units: new Set() };
}

/** The body of a memo with the names that it reads directly. */
export interface MemoBody {
  readonly node: MemoNode;
  readonly source: TemplateSource;
  readonly reads: Reads;
}

/** Globals that are constant for one configuration and fleet. */
const constants: ReadonlySet<string> = new Set(['settings', 'haproxy', 'files']);

/**
 * Refuses memos that could return outdated results. Everything that the body reads, also through macros and includes, must be a
 * key or a constant.
 */
export function checkMemos(
  memos: readonly MemoBody[],
  units: ReadonlyMap<string, Reads>,
  problems: Problems,
): void {
  for (const { node, source, reads } of memos) {
    const keys = new Set(node.keys.map(({ name }) => name));
    for (const name of reads.variables) {
      if (keys.has(name)) continue;
      const hint = name === 'loop' ? 'set a variable to what it says' : missingKey(node, name);
      problems.add(source, node.start, `the memo reads "${name}", which is no key of it: ${hint}`);
    }
    for (const [name, where] of globalsOf(reads, units)) {
      if (keys.has(name) || constants.has(name)) continue;
      problems.add(
        source,
        node.start,
        `the memo reads "${name}" (${where}), which is neither a key nor a constant: hand over what it needs as a key`,
      );
    }
  }
}

function missingKey(node: MemoNode, name: string): string {
  const names = node.keys.map((key) => key.name);
  return `write {% memo ${[...names, name].join(', ')} %}${didYouMean(name, names)}`;
}

/** A part and all units that it calls, at any depth. */
function withCalled(
  part: Reads,
  units: ReadonlyMap<string, Reads>,
  seen = new Set<Reads>(),
): ReadonlySet<Reads> {
  seen.add(part);
  for (const unit of part.units) {
    const called = units.get(unit);
    if (called !== undefined && !seen.has(called)) withCalled(called, units, seen);
  }
  return seen;
}

/** All globals that are read, also by called units. */
function globalsOf(reads: Reads, units: ReadonlyMap<string, Reads>): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const { globals } of withCalled(reads, units))
    for (const [name, where] of globals) if (!found.has(name)) found.set(name, where);
  return found;
}

/** Whether a unit without parameters has the same result in all renders for one fleet. */
export function isConstant(unit: string, units: ReadonlyMap<string, Reads>): boolean {
  return withCalled(units.get(unit)!, units)
    .values()
    .every(
      ({ globals, callsPlugin }) =>
        callsPlugin !== true && globals.keys().every((name) => constants.has(name)),
    );
}
