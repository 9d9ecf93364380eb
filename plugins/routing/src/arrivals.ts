import type { HostLine } from './host-tables.ts';
import { listenerKey, type Listeners } from './listeners.ts';
import { prepareRoute, type PreparedRoute } from './prepared-route.ts';
import type { Route } from './route.ts';
import { sameItems } from './same-items.ts';
import { describeRoute, type Shadowed } from './shadow.ts';
import { compileTable, type Table } from './table.ts';
import { ownedRoutes, type Tenancy } from './tenancy.ts';

/** The routes of one table and what was compiled from them. It lives as long as the table has routes. */
export class Slot {
  readonly name: string;
  /** Whether requests for other hosts may fall to it. */
  readonly isWide: boolean;
  table!: Table;
  /** Whether the table has only paths that lead straight to backends, as most do. */
  isPlain = true;
  line: HostLine | undefined;
  /** The last compilation in which it had routes. */
  round = 0;
  /** Its new routes, while they are being collected. */
  arriving: PreparedRoute[] | undefined;
  #routes: readonly PreparedRoute[] = [];

  constructor(name: string) {
    this.name = name;
    this.isWide = name.includes('*') || name.includes('/~');
  }

  compile(routes: readonly PreparedRoute[], tenancy: Tenancy['hosts']): void {
    this.arriving = undefined;
    if (sameItems(this.#routes, routes)) return;
    const owned = ownedRoutes(routes, tenancy);
    const table = compileTable(this.name, owned.routes);
    this.table = { ...table, shadowed: [...owned.shadowed, ...table.shadowed] };
    this.#routes = routes;
    const { lists, weights, redirects, routeIds, shadowed } = this.table;
    this.isPlain =
      [lists, weights, redirects, routeIds, shadowed].every(({ length }) => length === 0) &&
      !table.routes.some(({ features }) => features);
  }
}

/**
 * Groups routes by the table of their host. The routes before the first and after the last difference from the former list keep their
 * slots without a lookup. Invalid routes, and routes whose host another listener serves, are shadowed.
 */
export class Arrivals {
  readonly tenancy: Tenancy['hosts'];
  readonly byName = new Map<string, Slot>();
  #routes: readonly Route[] = [];
  /** One for each route. */
  #places: readonly (Slot | Shadowed)[] = [];
  #listeners: Listeners | undefined;
  #round = 0;

  constructor(tenancy: Tenancy['hosts']) {
    this.tenancy = tenancy;
  }

  /** The slots are in the order of their first routes. */
  update(routes: readonly Route[], listeners: Listeners): { slots: Slot[]; shadowed: Shadowed[] } {
    const touched = this.#replace(routes, listeners);
    for (const slot of touched) slot.arriving = [];
    const round = ++this.#round;
    const slots: Slot[] = [];
    const shadowed: Shadowed[] = [];
    this.#places.forEach((place, index) => {
      if (!(place instanceof Slot)) return void shadowed.push(place);
      if (place.round !== round) slots.push(place);
      place.round = round;
      place.arriving?.push(prepareRoute(routes[index]!) as PreparedRoute);
    });
    for (const slot of touched) {
      if (slot.round === round) slot.compile(slot.arriving!, this.tenancy);
      else this.byName.delete(slot.name);
    }
    return { slots, shadowed };
  }

  /** Returns the slots that may have gained or lost routes. */
  #replace(routes: readonly Route[], listeners: Listeners): ReadonlySet<Slot> {
    const [before, places] = [this.#routes, this.#places];
    const most = listeners === this.#listeners ? Math.min(before.length, routes.length) : 0;
    let [head, tail] = [0, 0];
    while (head < most && before[head] === routes[head]) head += 1;
    while (head + tail < most && before.at(-1 - tail) === routes.at(-1 - tail)) tail += 1;
    const added = routes.slice(head, routes.length - tail).map((route) => this.#placeOf(route, listeners));
    const end = places.length - tail;
    this.#routes = routes.slice();
    this.#listeners = listeners;
    this.#places = places.slice(0, head).concat(added, places.slice(end));
    return new Set(added.concat(places.slice(head, end)).filter((place) => place instanceof Slot));
  }

  #placeOf(route: Route, listeners: Listeners): Slot | Shadowed {
    const prepared = prepareRoute(route);
    if ('problem' in prepared) return unserved(route, 'RouteInvalid', prepared.problem);
    if (listeners.ownerOf(prepared.covering) !== listenerKey(route.listener)) {
      return unserved(route, 'OtherListener', 'a more specific listener of its port serves the host');
    }
    if (!this.byName.has(prepared.table)) this.byName.set(prepared.table, new Slot(prepared.table));
    return this.byName.get(prepared.table)!;
  }
}

function unserved(route: Route, reason: Shadowed['reason'], why: string): Shadowed {
  return { origin: route.origin, reason, message: `${describeRoute(route)} gets no traffic: ${why}` };
}
