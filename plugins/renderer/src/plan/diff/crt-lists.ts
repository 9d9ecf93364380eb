import type { CrtList, CrtListLine } from '@haptic/core/contract';
import { changesIn, splices } from '@haptic/collections';
import { CRT_LINES, hasDistinctFilters, keyOfLine, sameLine } from '../crt-index.ts';
import type { Steps } from './steps.ts';

/** Collects the SNI filters of the crt-list lines that follow a given position. */
class LinesBehind {
  readonly #filters = new Set<string>();
  #count = 0;
  #isUnclear = false;

  add({ sni }: CrtListLine): void {
    this.#count++;
    // Assume an overlap if a line has a negative filter, or has no filter and so matches its certificate's unknown
    // names.
    this.#isUnclear ||= sni.length === 0 || sni.some((filter) => filter.startsWith('!'));
    for (const filter of sni) this.#filters.add(filter.toLowerCase());
  }

  /** Whether a line's SNI filters may overlap those of later lines, so that moving it to the end would change its effect. */
  overlaps({ sni }: CrtListLine): boolean {
    if (this.#count === 0) return false;
    if (this.#isUnclear || sni.length === 0) return true;
    return sni.some((filter) => filter.startsWith('!') || this.#filters.has(filter.toLowerCase()));
  }
}

/**
 * Whether an added line may share an SNI filter with an existing line below it. The added line should then win, but would lose at run
 * time: HAProxy appends new lines to the crt-list, and uses the first of two equal filters.
 */
function placeMatters({ lines }: CrtList, added: readonly CrtListLine[]): boolean {
  if (added.length === 0 || hasDistinctFilters(lines)) return false;
  const fresh = new Set(added);
  const behind = new LinesBehind();
  for (const line of lines.slice(lines.indexOf(added[0]!)).reverse()) {
    if (!fresh.has(line)) behind.add(line);
    else if (behind.overlaps(line)) return true;
  }
  return false;
}

/** Whether the first line, which is the default certificate, has changed. */
function hasOtherDefault(next: CrtList, before: CrtList): boolean {
  const [a] = next.lines;
  const [b] = before.lines;
  return a === undefined || b === undefined || !sameLine(a, b);
}

/** Whether a changed line occurs more than once in the crt-list. A runtime command could not tell the copies apart. */
function occursTwice({ lines }: CrtList, changed: readonly CrtListLine[]): boolean {
  if (changed.length === 0 || hasDistinctFilters(lines)) return false;
  const certificates = new Set(changed.map(({ certificate }) => certificate));
  const equals = Map.groupBy(
    lines.filter(({ certificate }) => certificates.has(certificate)),
    keyOfLine,
  );
  return changed.some((line) => equals.get(keyOfLine(line))!.length > 1);
}

export function compareCrtList(list: string, next: CrtList, before: CrtList, steps: Steps): void {
  const reason = `crt-list_changed:${list}`;
  const { removed, added } = changesIn(splices(before.lines, next.lines, CRT_LINES));
  const isMoved = !new Set(added.map(keyOfLine)).isDisjointFrom(new Set(removed.map(keyOfLine)));
  const isTwice = occursTwice(next, added) || occursTwice(before, removed);
  if (isMoved || isTwice || hasOtherDefault(next, before) || placeMatters(next, added))
    return steps.reload(reason);
  for (const line of added) steps.run('crt-lines', reason, { op: 'crtlist.add', list, line });
  for (const line of removed) steps.run('crt-lines-gone', reason, { op: 'crtlist.del', list, line });
}
