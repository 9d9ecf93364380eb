import { perObject } from '@haptic/collections';
import type { CrtListLine, RenderPlan } from '@haptic/core/contract';
import { hasDistinctFilters } from '../crt-index.ts';

type CrtLists = RenderPlan['crtLists'];

/** The one certificate that a group of crt-list lines uses; null if they use several. */
type Owner = string | null;

/** Collects the crt-list lines below a given position, and tracks which certificate they use for each SNI filter. */
class Behind {
  readonly #byFilter = new Map<string, Owner>();
  /** The certificate that all crt-list lines added so far share; null if the lines use different certificates. */
  #any: Owner | undefined;
  /** The certificate of the added lines that have no SNI filter. Such lines match the certificate's names, which are unknown here. */
  #unclear: Owner | undefined;

  add(line: CrtListLine, isFirst: boolean): void {
    const { certificate } = line;
    this.#any = joined(this.#any, certificate);
    if (line.sni.length === 0) this.#unclear = joined(this.#unclear, certificate);
    for (const filter of filtersOf(line, isFirst))
      this.#byFilter.set(filter, joined(this.#byFilter.get(filter), certificate));
  }

  /** The certificates of the crt-list lines below `line` that may match one of its server names. */
  equalTo(line: CrtListLine, isFirst: boolean): readonly Owner[] {
    const found = line.sni.length === 0 ? [this.#any] : [this.#unclear];
    for (const filter of filtersOf(line, isFirst)) found.push(this.#byFilter.get(filter));
    return found.filter((owner) => owner !== undefined);
  }
}

function joined(owner: Owner | undefined, certificate: string): Owner {
  return owner === undefined || owner === certificate ? certificate : null;
}

/** The names that a crt-list line matches, ignoring negative filters. The first line is also the default for all names. */
function filtersOf({ sni }: CrtListLine, isFirst: boolean): readonly string[] {
  const names = sni.filter((filter) => !filter.startsWith('!')).map((filter) => filter.toLowerCase());
  return isFirst ? [...names, '*'] : names;
}

/** A crt-list line that may match the same SNI name as a later line. */
export interface LineBeforeEqual {
  readonly line: CrtListLine;
  /** Whether a later crt-list line that may match the same server name uses a different certificate. */
  readonly ofAnother: boolean;
}

/**
 * Finds crt-list lines that take precedence over a later line with the same SNI filter. Updating their certificate or
 * CA at run time moves them to the end, so the other line would win, unlike after a reload.
 */
export function linesBeforeEquals(lists: CrtLists): readonly LineBeforeEqual[] {
  return Object.values(lists).flatMap(({ lines }) => {
    if (hasDistinctFilters(lines)) return [];
    return knownBeforeEquals(lines);
  });
}

/** Cached per array of lines, which stays the same object when a certificate is renewed. */
const knownBeforeEquals = perObject(beforeEqualsIn);

function beforeEqualsIn(lines: readonly CrtListLine[]): readonly LineBeforeEqual[] {
  const found: LineBeforeEqual[] = [];
  const behind = new Behind();
  for (let at = lines.length - 1; at >= 0; at--) {
    const line = lines[at]!;
    const owners = behind.equalTo(line, at === 0);
    if (owners.length > 0)
      found.push({ line, ofAnother: owners.some((owner) => owner !== line.certificate) });
    behind.add(line, at === 0);
  }
  return found;
}
