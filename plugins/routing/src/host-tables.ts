import type { Listeners } from './listeners.ts';
import type { MapEntry } from './map-entry.ts';
import { sameItems } from './same-items.ts';
import { TableCache } from './table-cache.ts';
import type { Table } from './table.ts';

/** The TLS context of hosts whose listener has none of its own. */
const sharedContext = '-';
/** Follows the TLS context of hosts that refuse ambiguous paths. */
const securityMark = '!';

/** An entry of `hosts.map`: the tables to search for a request, from most to least specific. */
export interface HostLine {
  readonly tables: readonly Table[];
  /** Those of `tables` that are parts of other tables; undefined if there is none. */
  readonly partial: readonly Table[] | undefined;
  readonly context: string;
  readonly entry: MapEntry;
  /** The line holds while these two are the same. */
  readonly own: Table | undefined;
  readonly known: Known;
}

/** A table with a place for its line. */
interface Host {
  readonly name: string;
  readonly table: Table;
  readonly isWide: boolean;
  line: HostLine | undefined;
}

interface Known {
  readonly listeners: Listeners;
  readonly cache: TableCache;
  /** The tables of wildcard hosts and of the default host, by name. */
  readonly widest: ReadonlyMap<string, Table>;
}

/** Builds the entries of `hosts.map`, and reuses those whose tables did not change. */
export class HostTables {
  readonly #cache = new TableCache();
  #known: Known | undefined;
  #ofListeners = new Map<string, HostLine>();

  /** One entry for each host with routes, and one for the host of each listener. */
  build(
    hosts: readonly Host[],
    names: { has(name: string): boolean },
    listeners: Listeners,
  ): { readonly entries: readonly MapEntry[]; readonly partial: ReadonlySet<Table> } {
    const known = this.#knownOf(hosts, listeners);
    const entries: MapEntry[] = [];
    const partial = new Set<Table>();
    const add = (line: HostLine): HostLine => {
      entries.push(line.entry);
      if (line.partial) for (const table of line.partial) partial.add(table);
      return line;
    };
    for (const host of hosts) {
      const { name, table, line } = host;
      if (line?.own === table && line.known === known) add(line);
      else if (!name.includes('^')) host.line = add(lineOf(name, table.covering, table, known, line));
    }
    const bare = [...listeners.all].filter(([key]) => !names.has(key));
    this.#ofListeners = new Map(
      bare.map(([key, covering]) => [
        key,
        add(lineOf(key, covering, undefined, known, this.#ofListeners.get(key))),
      ]),
    );
    this.#cache.keepOnly(partial);
    return { entries, partial };
  }

  #knownOf(hosts: readonly Host[], listeners: Listeners): Known {
    const wide = hosts.filter(({ isWide }) => isWide).map(({ table }) => table);
    if (this.#known?.listeners !== listeners || !sameItems([...this.#known.widest.values()], wide)) {
      this.#known = {
        listeners,
        cache: this.#cache,
        widest: new Map(wide.map((table) => [table.name, table])),
      };
    }
    return this.#known;
  }
}

function lineOf(
  key: string,
  covering: readonly string[],
  own: Table | undefined,
  known: Known,
  before: HostLine | undefined,
): HostLine {
  const tables = tablesOf(covering, own, known);
  const context = known.listeners.contextOf(covering) ?? sharedContext;
  if (before?.context === context && sameItems(before.tables, tables)) return { ...before, known };
  const partial = tables.filter((table) => table !== own && !known.widest.has(table.name));
  return {
    tables,
    context,
    partial: partial.length > 0 ? partial : undefined,
    entry: entryOf(key, context, tables),
    own,
    known,
  };
}

/** The host's own table, then the less specific tables of its listener with rules that tenancy lets the host fall to. */
function tablesOf(covering: readonly string[], mine: Table | undefined, known: Known): readonly Table[] {
  const { listeners, cache, widest } = known;
  const tables = mine === undefined ? [] : [mine];
  if (widest.size === 0) return tables;
  const owner = listeners.ownerOf(covering);
  if (owner === undefined) return tables;
  const border = covering.indexOf(owner);
  for (let index = 1; index < covering.length; index += 1) {
    const wider = covering[index]!;
    // Hosts that are less specific than the listener's own belong to other listeners, but its routes may have declared them.
    const key = index <= border ? wider : `${owner}^${wider.slice(wider.indexOf('/') + 1)}`;
    const table = widest.get(key);
    const visible = table && cache.visible(table, mine?.namespaces ?? noNamespaces);
    if (visible !== undefined) tables.push(visible);
  }
  return tables;
}

const noNamespaces: ReadonlySet<string> = new Set();

function entryOf(key: string, context: string, tables: readonly Table[]): MapEntry {
  const mark = tables.some(({ security }) => security) ? securityMark : '';
  const value = [`${context}${mark}`, ...tables.map(({ name }) => name)].join('|');
  const objects = tables[0]?.name === key ? tables[0].routes.map(({ route }) => route.origin.object) : [];
  return Object.freeze({ key, value, objects: [...new Set(objects)] });
}
