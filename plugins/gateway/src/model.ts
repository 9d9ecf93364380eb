import type { RenderInput, StoreView } from '@haptic/core/contract';
import { joined, perStore } from '@haptic/collections';
import type { Listener, RouteSet, RouteWarning } from '@haptic/routing';
import { isFault } from './api/common.ts';
import { reachabilityOf, type Reachability } from './gateways/addresses.ts';
import type { Gateway } from './gateways/gateway.ts';
import { TopologyReader, type Topology } from './gateways/topology.ts';
import { routeListener } from './routes/http-rule.ts';
import { RouteLists, type TranslatedRoutes } from './routes/route-lists.ts';
import { withinBudget } from './routes/stream-budget.ts';
import type { Stream } from './routes/stream-rule.ts';
import { warningsOf, type TranslatedRoute } from './routes/translate.ts';
import { readSettings } from './settings.ts';

/** The translation of all Gateway API objects in one snapshot of the store. */
export interface Model extends RouteSet {
  readonly topology: Topology;
  readonly translated: readonly TranslatedRoute[];
  readonly streams: readonly Stream[];
  readonly reachability: ReadonlyMap<Gateway, Reachability>;
}

type Input = Pick<RenderInput, 'view' | 'config'>;

export class ModelReader {
  readonly #topology: TopologyReader;
  readonly #routesOf = perStore(() => new RouteLists());
  readonly #models = new WeakMap<StoreView, { readonly config: object; readonly model: Model | undefined }>();

  /** @param impliedClass A class that is served without a GatewayClass. */
  constructor(impliedClass?: string) {
    this.#topology = new TopologyReader(impliedClass);
  }

  /**
   * This controller's Gateways and their ports; undefined without the template library "gateway". The library is detected by its watch
   * `gatewayNamespaces`, because operators may have their own watch named `gateways`.
   */
  topology({ view, config }: Input): Topology | undefined {
    if (!view.watches.includes('gatewayNamespaces')) return undefined;
    return this.#topology.read({ view, settings: readSettings(config.settings) });
  }

  read(input: Input): Model | undefined {
    const { view, config } = input;
    if (this.#models.get(view)?.config !== config) {
      const topology = this.topology(input);
      const budget = Number(config.controller.budgets['routes'] ?? Infinity);
      this.#models.set(view, {
        config,
        model: topology && modelOf(topology, this.#routesOf(view).read(topology), budget),
      });
    }
    return this.#models.get(view)!.model;
  }
}

function modelOf(topology: Topology, lists: TranslatedRoutes, budget: number): Model {
  const { gateways, sockets, ignored } = topology;
  const { translated, routes, streams } = lists;
  const warnings = [
    ...[...ignored].flatMap(([object, fault]) => warningsOf(object, [fault])),
    ...gateways.flatMap((gateway) => gatewayWarnings(gateway, topology)),
  ];
  // Only statuses need the addresses of Gateways. Reading them during the render makes it depend on each Gateway's Service, so that a
  // change of that Service triggers a new render.
  const reachability = new Map(
    gateways.map((gateway) => [gateway, reachabilityOf(gateway, sockets, topology)]),
  );
  const allowed = withinBudget(streams, budget);
  return {
    topology,
    translated,
    routes,
    streams: allowed.streams,
    warnings: joined([warnings, lists.warnings, allowed.warnings]),
    reachability,
    listeners: listenersOf(topology),
  };
}

function listenersOf({ sockets }: Topology): readonly Listener[] {
  return [...sockets].flatMap(([{ transport, listeners }, socket]) => {
    if (isFault(socket) || transport === 'tcp' || transport === 'udp') return [];
    return Array.from(listeners.values(), (listener) => routeListener(listener, socket.key, socket.isShared));
  });
}

function gatewayWarnings(gateway: Gateway, { sockets }: Topology): readonly RouteWarning[] {
  return [
    ...warningsOf(gateway.object, [
      gateway.clientCertificate,
      ...gateway.ports.map((port) => sockets.get(port)),
    ]),
    ...[gateway, ...gateway.sets].flatMap(({ object, refusal, listeners }) => [
      ...warningsOf(object, [refusal]),
      ...listeners.flatMap((one) =>
        warningsOf(object, [one.refusal, one.unresolved], `listener ${one.name}: `),
      ),
    ]),
  ];
}
