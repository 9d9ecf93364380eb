import type { CrtListLine, RenderPlan } from '@haptic/core/contract';
import { hasDistinctFilters } from '../crt-index.ts';

type CrtLists = RenderPlan['crtLists'];

/** The certificate that later crt-list lines use for a server name; null if they use several. */
type Owner = string | null;

/** Tracks which certificates the later lines of a crt-list use for each SNI filter. */
class Behind {
  readonly #byFilter = new Map<string, Owner>();
  /** The certificate used by the later lines, whatever their SNI filters. */
  #any: Owner | undefined;
  /** Certificate of later lines without filters. They answer for the names in the certificate, which are not known here. */
  #unclear: Owner | undefined;

  add(line: CrtListLine, isFirst: boolean): void {
    const { certificate } = line;
    this.#any = joined(this.#any, certificate);
    if (line.sni.length === 0) this.#unclear = joined(this.#unclear, certificate);
    for (const filter of filtersOf(line, isFirst))
      this.#byFilter.set(filter, joined(this.#byFilter.get(filter), certificate));
  }

  /** Certificates of later lines that may answer for the same names. */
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

/** A line that may answer for the same name as a later line. */
export interface LineBeforeEqual {
  readonly line: CrtListLine;
  /** Whether one of the later lines has another certificate. */
  readonly ofAnother: boolean;
}

/**
 * Finds crt-list lines that take precedence over a later line with the same SNI filter. Updating their certificate or
 * CA at run time moves them to the end, so the other line would win, unlike after a reload.
 */
export function linesBeforeEquals(lists: CrtLists): readonly LineBeforeEqual[] {
  return Object.values(lists).flatMap(({ lines }) => {
    if (hasDistinctFilters(lines)) return [];
    if (!known.has(lines)) known.set(lines, beforeEqualsIn(lines));
    return known.get(lines)!;
  });
}

/** Cached per array of lines, which stays the same object when a certificate is renewed. */
const known = new WeakMap<readonly CrtListLine[], readonly LineBeforeEqual[]>();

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
