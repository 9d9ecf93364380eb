import { didYouMean, type MapContent, type Provenance } from '@haptic/core/contract';
import { changesIn, ChunkedList, mapSplices, splices } from '@haptic/collections';
import type { EntryDeclaration } from '../output.ts';
import type { DeclarationLog } from './declaration-log.ts';
import { shown } from './escape.ts';
import { mapEntryRefusal } from './map-entry.ts';
import { objectRefs } from './object-ref.ts';
import { SiteError } from './site-error.ts';
import { kindOf, text } from './values.ts';

/** The result of an `{% entries %}` tag. */
export interface EntryList {
  /** The array passed to the tag, kept only if it and its items are frozen. The same array in the next render then means no change. */
  readonly frozen?: unknown;
  /** The input items, for comparison with the next render. One that is not frozen is stored as `MUTABLE`, so that it is read again. */
  readonly items: ChunkedList<unknown>;
  readonly entries: ChunkedList<EntryDeclaration>;
  /** Total length of all keys and values. */
  readonly length: number;
}

const MUTABLE = Symbol('mutable');
const NO_ENTRIES: EntryList = { items: ChunkedList.empty, entries: ChunkedList.empty, length: 0 };

function lengthOf(entries: readonly EntryDeclaration[]): number {
  return entries.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
}

/** Checks and declares the entries of one `{% entry %}` or `{% entries %}` tag. */
export class EntryTag {
  readonly #map: string;
  readonly #content: MapContent;
  readonly #log: DeclarationLog;
  readonly #site: number;

  constructor(maps: Readonly<Record<string, MapContent>>, map: unknown, log: DeclarationLog, site: number) {
    if (typeof map !== 'string') throw new SiteError(site, `no map is named ${kindOf(map)}`);
    if (!Object.hasOwn(maps, map))
      throw new SiteError(site, `no map is named ${shown(map)}${didYouMean(map, Object.keys(maps))}`);
    this.#map = map;
    this.#content = maps[map]!;
    this.#log = log;
    this.#site = site;
  }

  one(key: unknown, value: unknown, provenance: Provenance): void {
    this.#log.addToFile('entries', this.#map, [this.#checked(key, value, provenance)]);
  }

  /** Declares a list of map entries. Only items that are not in the previous result `known` are validated. */
  all(list: unknown, provenance: Provenance, known = NO_ENTRIES): EntryList {
    if (!Array.isArray(list)) {
      throw new SiteError(
        this.#site,
        `the entries are ${kindOf(list)}, expected a list of {key, value, objects?}`,
      );
    }
    const changed = list === known.frozen ? [] : splices<unknown>(known.items, list);
    const edits = mapSplices(changed, known.entries, (item) => this.#listed(item, provenance));
    const { removed, added } = changesIn(edits);
    const kept = known.length - lengthOf(removed);
    this.#log.count(kept, this.#site, list.length - added.length);
    const entries = known.entries.spliced(edits);
    this.#log.addToFile('entries', this.#map, entries);
    const areFrozen = changesIn(changed).added.every(Object.isFrozen);
    return {
      frozen: areFrozen && Object.isFrozen(list) ? list : undefined,
      items: known.items.spliced(
        mapSplices(changed, known.items, (item) => (Object.isFrozen(item) ? item : MUTABLE)),
      ),
      entries,
      length: kept + lengthOf(added),
    };
  }

  #listed(item: unknown, around: Provenance): EntryDeclaration {
    if (typeof item !== 'object' || item === null) {
      throw new SiteError(this.#site, `an entry is ${kindOf(item)}, expected {key, value, objects?}`);
    }
    const { key, value, objects } = item as Record<string, unknown>;
    if (objects === undefined) return this.#checked(key, value, around);
    const { snippet, source, line } = around;
    return this.#checked(key, value, { snippet, source, line, objects: objectRefs(objects, this.#site) });
  }

  #checked(givenKey: unknown, givenValue: unknown, provenance: Provenance): EntryDeclaration {
    const key = typeof givenKey === 'string' ? givenKey : text(givenKey, this.#site);
    const value = typeof givenValue === 'string' ? givenValue : text(givenValue, this.#site);
    const why = mapEntryRefusal(this.#content, key, value);
    if (why !== undefined) {
      const entry = this.#content.secret ? 'an entry' : `key ${shown(key)}, value ${shown(value)}`;
      throw new SiteError(this.#site, `map "${this.#map}", ${entry}: ${why}`);
    }
    this.#log.count(key.length + value.length, this.#site);
    return { map: this.#map, key, value, provenance };
  }
}
