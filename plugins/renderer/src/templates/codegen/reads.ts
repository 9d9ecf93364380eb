import { didYouMean } from '@haptic/core/contract';
import type { Problems } from '../problems.ts';
import type { TemplateSource } from '../source.ts';
import type { MemoNode } from '../syntax/nodes.ts';

/** The names that a part of a template reads. */
export interface Reads {
  /** Variables that this part of the template reads but does not declare. */
  readonly variables: Set<string>;
  /** The template globals that are read, such as `resources`, each with the template position of its first use. */
  readonly globals: Map<string, string>;
  /** The generated function names of the macros and includes that are called. */
  readonly units: Set<string>;
  /** Whether the template calls a plugin's helper, which may have state. */
  callsPlugin?: boolean;
}

export function noReads(): Reads {
  return { variables: new Set(), globals: new Map(), units: new Set() };
}

/** The body of a `{% memo %}` block, with the names that it reads directly. */
export interface MemoBody {
  readonly node: MemoNode;
  readonly source: TemplateSource;
  readonly reads: Reads;
}

/** Template globals whose values depend only on the configuration and on the pods' HAProxy version and paths. */
const constants: ReadonlySet<string> = new Set(['settings', 'haproxy', 'files']);

/**
 * Refuses `{% memo %}` blocks whose cached output could become stale. Everything that a block reads, also through macros and includes,
 * must be one of its cache keys or a constant such as `settings`.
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

/** The reads of a template part and of all macros and includes that it calls, transitively. */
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

/** All globals that are read, including through macros and includes. */
function globalsOf(reads: Reads, units: ReadonlyMap<string, Reads>): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  for (const { globals } of withCalled(reads, units))
    for (const [name, where] of globals) if (!found.has(name)) found.set(name, where);
  return found;
}

/** Whether a snippet without parameters reads only constants, such as the settings and the HAProxy version. */
export function isConstant(unit: string, units: ReadonlyMap<string, Reads>): boolean {
  return withCalled(units.get(unit)!, units)
    .values()
    .every(
      ({ globals, callsPlugin }) =>
        callsPlugin !== true && globals.keys().every((name) => constants.has(name)),
    );
}
