import type { JsonObject } from '@haptic/core/contract';
import { Arrivals } from './arrivals.ts';
import { withinBudgets } from './budgets.ts';
import { HostTables } from './host-tables.ts';
import { Listeners } from './listeners.ts';
import { joinEntries, uniqueEntries, type MapEntry } from './map-entry.ts';
import type { Listener, Route } from './route.ts';
import { sameItems } from './same-items.ts';
import type { Shadowed } from './shadow.ts';
import type { Table } from './table.ts';
import type { Tenancy } from './tenancy.ts';
import { BackendUses, type UsedBackend } from './used-backend.ts';

export interface RoutesToCompile {
  readonly routes: readonly Route[];
  readonly listeners: readonly Listener[];
  readonly tenancy: Tenancy['hosts'];
  /** `controller.budgets`; none when absent. */
  readonly budgets?: JsonObject;
}

/** Map entries and backends. Unchanged parts are the same objects as in the last compilation. */
export interface CompiledRoutes {
  readonly hosts: readonly MapEntry[];
  readonly paths: readonly MapEntry[];
  readonly lists: readonly MapEntry[];
  readonly weights: readonly MapEntry[];
  readonly redirects: readonly MapEntry[];
  readonly ids: readonly MapEntry[];
  readonly backends: readonly UsedBackend[];
  readonly shadowed: readonly Shadowed[];
  readonly tables: readonly Table[];
  /** The tables of hosts with conditions, weights, redirects, features or shadowed routes. */
  readonly elaborate: readonly Table[];
}

/**
 * Compiles routes to map entries. Tables with unchanged routes are reused from the last call; the result is the same as without
 * that cache.
 */
export class RouteCompiler {
  readonly #hosts = new HostTables();
  readonly #backends = new BackendUses();
  #arrivals: Arrivals | undefined;
  #listeners = { list: [] as readonly Listener[], served: new Listeners([]) };

  compile({ routes, listeners, tenancy, budgets = {} }: RoutesToCompile): CompiledRoutes {
    const served = this.#served(listeners, routes);
    const allowed = withinBudgets(routes, budgets);
    const arrivals = this.#arrivals?.tenancy === tenancy ? this.#arrivals : new Arrivals(tenancy);
    // An update that throws must not leave half of its work to the next one.
    this.#arrivals = undefined;
    const { slots, shadowed } = arrivals.update(allowed.routes, served);
    this.#arrivals = arrivals;
    const { entries: hosts, partial } = this.#hosts.build(slots, arrivals.byName, served);
    const hostTables = slots.map(({ table }) => table);
    const tables = hostTables.concat([...partial]);
    const elaborate = slots.filter(({ isPlain }) => !isPlain).map(({ table }) => table);
    const entriesOf = (map: 'lists' | 'weights' | 'redirects' | 'routeIds'): readonly MapEntry[] =>
      uniqueEntries([...elaborate, ...partial].map((table) => table[map]));
    return {
      hosts,
      paths: joinEntries(tables.map(({ paths }) => paths)),
      lists: entriesOf('lists'),
      weights: entriesOf('weights'),
      redirects: entriesOf('redirects'),
      ids: joinEntries([...tables.map(({ keyIds }) => keyIds), entriesOf('routeIds')]),
      backends: this.#backends.merge(hostTables.map(({ backends }) => backends)),
      shadowed: [...allowed.shadowed, ...shadowed, ...elaborate.flatMap((table) => table.shadowed)],
      tables,
      elaborate,
    };
  }

  /** Returns the same object for the same listeners. */
  #served(listeners: readonly Listener[], routes: readonly Route[]): Listeners {
    const all = new Set(listeners);
    let last: Listener | undefined;
    for (const { listener } of routes) if (listener !== last) all.add((last = listener));
    const list = [...all];
    if (!sameItems(this.#listeners.list, list)) this.#listeners = { list, served: new Listeners(list) };
    return this.#listeners.served;
  }
}
