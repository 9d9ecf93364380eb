import type { Listeners } from './listeners.ts';
import type { MapEntry } from './map-entry.ts';
import { sameItems } from './same-items.ts';
import type { TableCache } from './table-cache.ts';
import type { Table } from './table.ts';

/** The TLS context of hosts whose listener has none of its own. */
const sharedContext = '-';
/** Follows the TLS context of hosts that refuse ambiguous paths. */
const securityMark = '!';

/** An entry of `hosts.map`: the tables to search for a request, from most to least specific. */
interface HostTable {
  readonly tables: readonly Table[];
  readonly context: string;
  readonly entry: MapEntry;
}

/** Builds the entries of `hosts.map`, and reuses those whose tables did not change. */
export class HostTables {
  #before = new Map<string, HostTable>();

  /** One entry for each host with routes, and one for the host of each listener. */
  build(own: ReadonlyMap<string, Table>, listeners: Listeners, cache: TableCache): readonly MapEntry[] {
    const now = new Map<string, HostTable>();
    const known = { own, listeners, cache, widest: widestOf(own) };
    for (const [key, table] of own) {
      if (!key.includes('^')) now.set(key, this.#line(key, table.covering, table, known));
    }
    for (const [key, covering] of listeners.all) {
      if (!own.has(key)) now.set(key, this.#line(key, covering, undefined, known));
    }
    this.#before = now;
    const entries: MapEntry[] = [];
    for (const { entry } of now.values()) entries.push(entry);
    return entries;
  }

  #line(key: string, covering: readonly string[], mine: Table | undefined, known: Known): HostTable {
    const tables = tablesOf(covering, mine, known);
    const context = known.listeners.contextOf(covering) ?? sharedContext;
    const kept = this.#before.get(key);
    if (kept?.context === context && sameItems(kept.tables, tables)) return kept;
    return { tables, context, entry: entryOf(key, context, tables) };
  }
}

interface Known {
  readonly own: ReadonlyMap<string, Table>;
  readonly listeners: Listeners;
  readonly cache: TableCache;
  /** Names of the tables of wildcard hosts and of the default host. */
  readonly widest: ReadonlySet<string>;
}

function widestOf(own: ReadonlyMap<string, Table>): ReadonlySet<string> {
  const wide = new Set<string>();
  for (const name of own.keys()) if (name.includes('*') || name.includes('/~')) wide.add(name);
  return wide;
}

/** The host's own table, then the less specific tables of its listener with rules that tenancy lets the host fall to. */
function tablesOf(covering: readonly string[], mine: Table | undefined, known: Known): readonly Table[] {
  const { own, listeners, cache, widest } = known;
  const tables = mine === undefined ? [] : [mine];
  if (widest.size === 0) return tables;
  const owner = listeners.ownerOf(covering);
  if (owner === undefined) return tables;
  const border = covering.indexOf(owner);
  for (let index = 1; index < covering.length; index += 1) {
    const wider = covering[index]!;
    // Hosts that are less specific than the listener's own belong to other listeners, but its routes may have declared them.
    const key = index <= border ? wider : `${owner}^${wider.slice(wider.indexOf('/') + 1)}`;
    const table = widest.has(key) ? own.get(key) : undefined;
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
  return { key, value, objects: [...new Set(objects)] };
}
