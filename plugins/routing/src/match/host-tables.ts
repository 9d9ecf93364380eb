import { Input, NONE, orBefore, sameItems, type Groups, type List } from '@haptic/collections';
import { readingEntries } from '../guards/reading-tables.ts';
import { enteringRewrites } from '../guards/rewrites.ts';
import type { Listeners } from './listeners.ts';
import type { MapEntry } from '../model/map-entry.ts';
import { TableCache } from './table-cache.ts';
import { objectsOf, type Table } from './table.ts';

/**
 * A `hosts.map` value begins with the key of the host's listener if that listener answers 421 to requests whose SNI name belongs to another
 * listener. For all other listeners it begins with this placeholder.
 */
const sharedContext = '-';
/** Flag in a `hosts.map` value: the host compares the readings of ambiguous paths, such as those with `%2F`. */
const securityMark = '!';

/**
 * An entry of `hosts.map`: the routing tables to search for a host, such as those of `a.shop.test`, `*.shop.test` and `*`, in that order.
 */
interface HostLine {
  readonly tables: readonly Table[];
  /** The items of `tables` that are filtered copies of a wildcard host's table, with only the routes that may serve this host. */
  readonly partial: readonly Table[];
  readonly context: string;
  readonly entry: MapEntry;
}

/** Builds the entries of `hosts.map`: one for each host with routes, and one for the host of each listener. */
export class HostTables {
  /**
   * Copies of wildcard hosts' routing tables, reduced to the routes that a more specific host may fall through to. Valid after `update`.
   */
  readonly partial: List<Table>;
  /** The entries of `wildcards.map`. Valid after `update`. */
  readonly wildcards: List<MapEntry>;
  /** The entries for the readings of paths, of all tables that a host with guards searches. */
  readonly readings: List<Pick<Table, 'paths' | 'lists'>>;
  /** The entries of `rewrites.map`. */
  readonly rewrites: List<MapEntry>;
  readonly #entries: List<MapEntry>;
  readonly #listeners: Listeners;
  /** The tables of wildcard hosts and of the default host, by name. */
  readonly #wide: Groups<string, Table>;
  readonly #hasWide = new Input<boolean>();
  readonly #cache = new TableCache();

  constructor(tables: List<Table>, names: { has(name: string): boolean }, listeners: Listeners) {
    this.#listeners = listeners;
    this.#wide = tables
      .filter(({ name }) => name.includes('*') || name.includes('/~'))
      .groupBy(({ name }) => name);
    const ofRoutes = tables.map<HostLine>((table, before) =>
      table.name.includes('^') ? undefined : this.#line(table.name, table.covering, table, before),
    );
    const ofListeners = listeners.hosts.map<HostLine>((covering, before) =>
      names.has(covering[0]!) ? undefined : this.#line(covering[0]!, covering, undefined, before),
    );
    const lines = ofRoutes.concat(ofListeners);
    this.#entries = lines.map(({ entry }) => entry);
    this.wildcards = this.#entries.map(wildcardEntry);
    this.partial = lines.flatMap(({ partial }) => partial).unique(({ name }) => name);
    const guarded = lines.filter((line) => line.tables.some(({ security }) => security));
    this.readings = guarded
      .flatMap((line) => line.tables)
      .unique(({ name }) => name)
      .map((table) => readingEntries(table));
    this.rewrites = guarded
      .flatMap((line) =>
        line.tables.flatMap((from) => line.tables.map((into) => enteringRewrites(from)(into))),
      )
      .filter((entries) => entries.length > 0)
      .unique((entries) => entries)
      .flatMap((entries) => entries)
      .unique(({ key }) => key);
  }

  update(): List<MapEntry> {
    this.#hasWide.set(this.#wide.toArray().length > 0);
    this.#cache.keepOnly(this.partial.toArray());
    return this.#entries.snapshot();
  }

  #line(key: string, covering: readonly string[], own: Table | undefined, before?: HostLine): HostLine {
    const tables = this.#tablesOf(covering, own);
    const context = this.#listeners.contextOf(covering) ?? sharedContext;
    if (before?.context === context && sameItems(before.tables, tables)) return before;
    const partial = orBefore(tables.filter((table) => table !== own && !this.#wide.has(table.name)));
    const entry = entryOf(key, context, tables);
    return { tables, context, partial, entry: before?.entry.value === entry.value ? before.entry : entry };
  }

  /** The routing tables to search for a host: its own, then the listener's wildcard tables as far as tenancy allows. */
  #tablesOf(covering: readonly string[], mine: Table | undefined): readonly Table[] {
    const tables = mine === undefined ? [] : [mine];
    const owner = this.#hasWide.value ? this.#listeners.ownerOf(covering) : undefined;
    if (owner === undefined) return tables;
    const border = covering.indexOf(owner);
    const section = this.#listeners.sectionOf(covering);
    // A section alone takes nothing from other routes: without rules of its own, its host is served like the next wider one.
    let namespaces = mine || section === undefined ? new Set(mine?.namespaces) : undefined;
    for (let index = 1; index < covering.length; index += 1) {
      const wider = covering[index]!;
      // For a listener `*.shop.test`, the table of the wider `*.test` belongs to another listener. This listener's own routes for
      // `*.test` are in the table `<listener>^*.test`.
      const key = index <= border ? wider : `${owner}^${wider.slice(wider.indexOf('/') + 1)}`;
      const [table] = this.#wide.get(key);
      if (table === undefined) continue;
      const visible = this.#cache.visible(table, namespaces, section);
      if (visible === undefined) continue;
      tables.push(visible);
      namespaces ??= new Set(visible.namespaces);
    }
    return tables;
  }
}

const WILDCARD = /^([^/]+)\/([~*])(?:\.(.+))?$/;

/** A wildcard's entry with the parent domain first, because HAProxy can only append to a part of the request's host. */
function wildcardEntry(entry: MapEntry): MapEntry | undefined {
  const [, port, sign, parent] = WILDCARD.exec(entry.key) ?? [];
  return port === undefined
    ? undefined
    : Object.freeze({ ...entry, key: `${parent === undefined ? '' : `${parent}/`}${sign}${port}` });
}

function entryOf(key: string, context: string, tables: readonly Table[]): MapEntry {
  const mark = tables.some(({ security }) => security) ? securityMark : '';
  const value = [`${context}${mark}`, ...tables.map(({ name }) => name)].join('|');
  const objects = tables[0]?.name === key ? objectsOf(tables[0].routes) : NONE;
  return Object.freeze({ key, value, objects });
}
