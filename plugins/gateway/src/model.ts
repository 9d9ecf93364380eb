import type { RenderInput, StoreView } from '@haptic/core/contract';
import type { Listener, Route, RouteSet, RouteWarning } from '@haptic/routing';
import { isFault } from './api/common.ts';
import { ROUTE_WATCHES } from './api/route.ts';
import { reachabilityOf, type Reachability } from './gateways/addresses.ts';
import type { Gateway } from './gateways/gateway.ts';
import { TopologyReader, type Topology } from './gateways/topology.ts';
import { watchOf } from './reading/cluster.ts';
import { Stamps, Translations } from './reading/lookups.ts';
import { routeListener } from './routes/http-rule.ts';
import { withinBudget } from './routes/stream-budget.ts';
import type { Stream } from './routes/stream-rule.ts';
import {
  translateRoute,
  translateUnavailable,
  warningsOf,
  type TranslatedRoute,
} from './routes/translate.ts';
import { readSettings } from './settings.ts';

/** All objects of Gateway API in one view, translated. */
export interface Model extends RouteSet {
  readonly topology: Topology;
  readonly translated: readonly TranslatedRoute[];
  readonly streams: readonly Stream[];
  readonly reachability: ReadonlyMap<Gateway, Reachability>;
}

/** The watches in which translations of routes look up objects. */
const REFERENCED = [
  'services',
  'referencegrants',
  'backendtlspolicies',
  'haproxyroutepolicies',
  'gatewayNamespaces',
  'gatewaySecrets',
  'gatewayConfigMaps',
  'gatewaySlices',
];

type Input = Pick<RenderInput, 'view' | 'config'>;

export class ModelReader {
  readonly #topology: TopologyReader;
  readonly #routes = new Translations(translateRoute);
  readonly #unavailable = new Translations(translateUnavailable);
  readonly #stamps = new Stamps();
  readonly #models = new WeakMap<StoreView, { readonly config: object; readonly model: Model | undefined }>();

  /** @param impliedClass A class that is served without a GatewayClass. */
  constructor(impliedClass?: string) {
    this.#topology = new TopologyReader(impliedClass);
  }

  /** Undefined without the library "gateway". Operators may have watches of their own that are named `gateways`. */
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
        model: topology && modelOf(topology, this.#translate(topology), budget),
      });
    }
    return this.#models.get(view)!.model;
  }

  #translate(topology: Topology): readonly TranslatedRoute[] {
    const { settings, gateways, sockets } = topology;
    const watches = REFERENCED.map((name) => watchOf(topology, name));
    // A dummy lookup: in a watch without any recorded lookup, every change would start a render.
    for (const watch of watches) watch.get('', '');
    const keys = Array.from(sockets.values(), (socket) => (isFault(socket) ? '' : socket.key));
    const stamp = this.#stamps.of([settings, ...watches, ...gateways, ...keys]);
    const translated: TranslatedRoute[] = [];
    for (const name of Object.values(ROUTE_WATCHES)) {
      const watch = watchOf(topology, name);
      for (const object of watch.list()) translated.push(this.#routes.of(object, topology, stamp));
      for (const object of watch.unavailable())
        translated.push(this.#unavailable.of(object, topology, stamp));
    }
    return translated;
  }
}

function modelOf(topology: Topology, translated: readonly TranslatedRoute[], budget: number): Model {
  const { gateways, sockets, ignored } = topology;
  const routes: Route[] = [];
  const streams: Stream[] = [];
  const warnings = [
    ...[...ignored].flatMap(([object, fault]) => warningsOf(object, [fault])),
    ...gateways.flatMap((gateway) => gatewayWarnings(gateway, topology)),
  ];
  for (const one of translated) {
    for (const route of one.routes) routes.push(route);
    for (const stream of one.streams) streams.push(stream);
    for (const warning of one.warnings) warnings.push(warning);
  }
  // Only the status needs it. It is read here because a change of a Service starts a render only if renders look it up.
  const reachability = new Map(
    gateways.map((gateway) => [gateway, reachabilityOf(gateway, sockets, topology)]),
  );
  const allowed = withinBudget(streams, budget);
  return {
    topology,
    translated,
    routes,
    streams: allowed.streams,
    warnings: warnings.concat(allowed.warnings),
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
