import type { JsonObject } from '@haptic/core/contract';
import { Input, listCopier, ListInput, type List } from '@haptic/collections';
import { withinBudgets } from './match/budgets.ts';
import {
  calledRoute,
  hostCallsOf,
  routeOfCall,
  type CalledRoute,
  type CallPolicy,
} from './features/called-routes.ts';
import { standInForInvalid } from './guards/stand-ins.ts';
import { HostTables } from './match/host-tables.ts';
import { Listeners } from './match/listeners.ts';
import type { MapEntry } from './model/map-entry.ts';
import { prepareRoute, type PreparedRoute } from './match/prepared-route.ts';
import type { Listener, Route } from './model/route.ts';
import { dropped, type Shadowed } from './match/shadow.ts';
import { compileTable, type Table } from './match/table.ts';
import { ownedRoutes, type Tenancy } from './match/tenancy.ts';
import { mergedUses, type UsedBackend } from './backends/used-backend.ts';

export interface RoutesToCompile {
  readonly routes: readonly Route[];
  readonly listeners: readonly Listener[];
  readonly tenancy: Tenancy['hosts'];
  /** `controller.budgets`; none when absent. */
  readonly budgets?: JsonObject;
  /** The backend for requests that match no route. It is included even if no route refers to it. */
  readonly defaultBackend?: UsedBackend | undefined;
  /** Absent: no call of a feature goes to a route. */
  readonly callPolicy?: CallPolicy | undefined;
}

/** Map entries and backends. Unchanged parts are the same objects as in the last compilation. */
export interface CompiledRoutes {
  readonly hosts: readonly MapEntry[];
  readonly wildcards: readonly MapEntry[];
  readonly paths: readonly MapEntry[];
  readonly lists: readonly MapEntry[];
  readonly fastLists: readonly MapEntry[];
  readonly weights: readonly MapEntry[];
  readonly redirects: readonly MapEntry[];
  readonly rewrites: readonly MapEntry[];
  readonly ids: readonly MapEntry[];
  readonly backends: readonly UsedBackend[];
  readonly shadowed: readonly Shadowed[];
  readonly tables: readonly Table[];
  /** The served routes that have features, such as authentication or rewrites. */
  readonly featured: readonly PreparedRoute[];
  /** The routes behind auth and mirror URLs whose hosts HAPTIC serves. */
  readonly called: readonly CalledRoute[];
}

type Long = 'hosts' | 'paths' | 'ids' | 'backends' | 'tables';
type CompiledLists = Omit<CompiledRoutes, Long> & { readonly [K in Long]: List<CompiledRoutes[K][number]> };

/** Compiles routes to map entries. Only the hosts whose routes differ from the last call are compiled again. */
export class RouteCompiler {
  readonly #routes = new ListInput<Route>();
  readonly #defaultBackend = new ListInput<UsedBackend>();
  readonly #given = new ListInput<Listener>();
  readonly #tenancy = new Input<Tenancy['hosts']>();
  readonly #budgets = new Input<JsonObject>();
  readonly #callPolicy = new Input<CallPolicy | undefined>();

  readonly #listeners = new Listeners(
    this.#given.concat(this.#routes.unique(({ listener }) => listener).map(({ listener }) => listener)),
  );
  readonly #prepared = this.#routes.map((route) => prepared(route));
  readonly #standIns = this.#prepared.map((outcome) => standIns.get(outcome));
  readonly #allowed = withinBudgets(this.#prepared.filter(isPrepared).concat(this.#standIns), this.#budgets);
  readonly #placed = this.#allowed.routes.map((route) => placed(route, this.#listeners));
  readonly #byTable = this.#placed.filter(isPrepared).groupBy(({ table }) => table);
  readonly #own = this.#byTable.map((routes) => hostTable(routes, this.#tenancy.value));
  readonly #hosts = new HostTables(this.#own, this.#byTable, this.#listeners);
  readonly #tables = this.#own.concat(this.#hosts.partial);
  readonly #elaborate = this.#tables.filter(isElaborate);

  readonly #paths = this.#tables
    .flatMap(({ paths }) => paths)
    .concat(this.#hosts.readings.flatMap(({ paths }) => paths));
  readonly #lists = this.#entries('lists').concat(
    this.#hosts.readings.flatMap(({ lists }) => lists).unique(({ key }) => key),
  );
  readonly #fastLists = this.#entries('fastLists');
  readonly #weights = this.#entries('weights');
  readonly #redirects = this.#entries('redirects');
  readonly #ids = this.#tables.flatMap(({ keyIds }) => keyIds).concat(this.#entries('routeIds'));
  readonly #inForce = this.#own.flatMap(({ routes }) => routes);
  readonly #featured = this.#inForce.filter(({ features }) => features !== undefined);
  readonly #called = this.#featured
    .when(() => this.#callPolicy.value !== undefined)
    .flatMap(hostCallsOf)
    .groupBy(({ key }) => key)
    .map((calls) => calledRoute(calls, (host) => this.#claimsOn(host), this.#callPolicy.value!));
  readonly #backends = this.#inForce
    // A called route may be one that clients do not reach, since a route of another namespace shadows it.
    .concat(this.#called.map(routeOfCall))
    .flatMap(({ backends }) => backends)
    .concat(this.#defaultBackend)
    .groupBy(({ name }) => name)
    .map(mergedUses);
  readonly #shadowed = this.#allowed.shadowed.concat(
    this.#prepared.filter(isShadowed),
    this.#placed.filter(isShadowed),
    this.#elaborate.flatMap(({ shadowed }) => shadowed),
  );

  readonly #asArrays = listCopier();

  compile(routes: RoutesToCompile): CompiledRoutes {
    return this.#asArrays(this.update(routes));
  }

  /** Like `compile`, but returns the long results (those named in `Long`) as immutable `List`s, which avoids copying them to arrays. */
  update({
    routes,
    listeners,
    tenancy,
    budgets = {},
    defaultBackend,
    callPolicy,
  }: RoutesToCompile): CompiledLists {
    this.#routes.set(routes);
    this.#defaultBackend.set(defaultBackend ? [defaultBackend] : []);
    this.#tenancy.set(tenancy);
    this.#callPolicy.setUnlessEqual(callPolicy);
    this.#budgets.setUnlessEqual(budgets);
    this.#given.set(listeners);
    return {
      hosts: this.#hosts.update(),
      wildcards: this.#hosts.wildcards.toArray(),
      paths: this.#paths.snapshot(),
      lists: this.#lists.toArray(),
      fastLists: this.#fastLists.toArray(),
      weights: this.#weights.toArray(),
      redirects: this.#redirects.toArray(),
      rewrites: this.#hosts.rewrites.toArray(),
      ids: this.#ids.snapshot(),
      backends: this.#backends.snapshot(),
      shadowed: this.#shadowed.toArray(),
      tables: this.#tables.snapshot(),
      featured: this.#featured.toArray(),
      called: this.#called.toArray(),
    };
  }

  /** The routes for a host pattern on all ports, as far as tenancy allows them. */
  #claimsOn(host: string): readonly PreparedRoute[] {
    return this.#listeners.portKeys.flatMap(
      (port) => ownedRoutes(this.#byTable.get(`${port}/${host}`), this.#tenancy.value).routes,
    );
  }

  /** The entries of one map for all hosts. Keys are digests of the content, so duplicate keys can be dropped. */
  #entries(map: 'lists' | 'fastLists' | 'weights' | 'redirects' | 'routeIds'): List<MapEntry> {
    return (map === 'routeIds' ? this.#tables : this.#elaborate)
      .flatMap((table) => table[map])
      .unique(({ key }) => key);
  }
}

type Preparation = PreparedRoute | Shadowed;
const isPrepared = (outcome: Preparation) => 'route' in outcome;
const isShadowed = (outcome: Preparation) => 'reason' in outcome;

/** The stand-ins of invalid routes, by their reports. */
const standIns = new WeakMap<Preparation, PreparedRoute | undefined>();

function prepared(route: Route): Preparation {
  const result = prepareRoute(route);
  if (!('problem' in result)) return result;
  const standIn = standInForInvalid(route);
  const report = dropped(route, 'RouteInvalid', result.problem, standIn !== undefined);
  standIns.set(report, standIn);
  return report;
}

function placed(one: PreparedRoute, listeners: Listeners): Preparation {
  if (listeners.serves(one.route.listener, one.covering)) return one;
  return dropped(one.route, 'OtherListener', 'a more specific listener of its port serves the host');
}

function hostTable(routes: readonly PreparedRoute[], tenancy: Tenancy['hosts']): Table {
  const owned = ownedRoutes(routes, tenancy);
  const table = compileTable(routes[0]!.table, owned.routes);
  return owned.shadowed.length === 0 ? table : { ...table, shadowed: [...owned.shadowed, ...table.shadowed] };
}

/**
 * Whether a host has conditional or weighted routes, redirects, or routes that get no traffic. Most hosts map paths straight to backends.
 */
function isElaborate({ lists, weights, redirects, shadowed }: Table): boolean {
  return lists.length + weights.length + redirects.length + shadowed.length > 0;
}
