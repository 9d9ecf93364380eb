import { sameItems } from '@haptic/collections';
import type { PreparedRoute } from './prepared-route.ts';
import { compileTable, type Table } from './table.ts';
import { visibleRoutes } from './tenancy.ts';

/** Compiles and caches copies of routing tables that are filtered by namespace. */
export class TableCache {
  readonly #known = new Map<string, { readonly routes: readonly PreparedRoute[]; readonly table: Table }>();

  /**
   * Reduces a wildcard host's routing table to the routes that may serve unmatched requests of a more specific host, whose own routes
   * come from `namespaces`. Undefined if none remain.
   */
  visible(table: Table, namespaces: ReadonlySet<string> | undefined, section?: string): Table | undefined {
    const { name, routes } = visibleRoutes(table, namespaces, section);
    if (routes.length === 0) return undefined;
    if (name === table.name) return table;
    if (!sameItems(this.#known.get(name)?.routes ?? [], routes)) {
      this.#known.set(name, { routes, table: compileTable(name, routes) });
    }
    return this.#known.get(name)!.table;
  }

  keepOnly(tables: readonly Table[]): void {
    if (tables.length === this.#known.size) return;
    const used = new Set(tables);
    for (const [name, { table }] of this.#known) if (!used.has(table)) this.#known.delete(name);
  }
}
