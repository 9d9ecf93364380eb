import type { KubeObject } from '@haptic/core/contract';
import { joined, orBefore } from '@haptic/collections';
import { objectRef, type Route, type RouteWarning } from '@haptic/routing';
import { Fault, GROUP, hostProblem, isFault, namespaceOf, withoutFaults } from '../api/common.ts';
import { readParents, readRoute, type ParentRef, type RouteSpec } from '../api/route.ts';
import type { Gateway, Parent } from '../gateways/gateway.ts';
import type { GatewayListener } from '../gateways/listener.ts';
import { parentKey, type Topology } from '../gateways/topology.ts';
import type { TlsPolicy } from '../policies/backend-tls.ts';
import type { Lookups } from '../reading/lookups.ts';
import { attach, hostsOf, placesOn } from './attachment.ts';
import { httpRule } from './http-rule.ts';
import { isHttp, References } from './references.ts';
import { streamsOf, type Stream } from './stream-rule.ts';

/** The outcome for one parentRef. */
export interface Attachment {
  readonly ref: ParentRef;
  readonly gateway: Gateway;
  readonly refusal: Fault | undefined;
  readonly unresolved?: Fault | undefined;
  /** Set if some rules are invalid, for the `PartiallyInvalid` condition. */
  readonly partial?: Fault | undefined;
  readonly tlsPolicies: readonly TlsPolicy[];
}

export interface TranslatedRoute {
  readonly object: KubeObject;
  /** The result for each parentRef that points to one of this controller's Gateways. */
  readonly attachments: readonly Attachment[];
  /** The listeners whose `attachedRoutes` include this route. */
  readonly listeners: readonly GatewayListener[];
  readonly routes: readonly Route[];
  readonly streams: readonly Stream[];
  readonly warnings: readonly RouteWarning[];
}

interface OwnParent {
  readonly ref: ParentRef;
  readonly gateway: Gateway;
  readonly parent: Parent;
}

type Part = Omit<TranslatedRoute, 'object' | 'warnings'>;

/** Matches × hostnames × listeners of one route. The API allows millions, which would exhaust the controller's memory. */
const MOST_COMBINATIONS = 10_000;
const TOO_LARGE = new Fault(
  'UnsupportedValue',
  `its matches, hostnames and listeners give more than ${MOST_COMBINATIONS} combinations; split the route, or set sectionName`,
);

export function translateRoute(object: KubeObject, lookups: Lookups<Topology>): TranslatedRoute {
  const byGateway = Map.groupBy(ownParents(object, lookups), ({ gateway }) => gateway);
  let room = MOST_COMBINATIONS;
  const parts = Array.from(byGateway.values(), (parents) => {
    const spec = readRoute(object);
    const part = isFault(spec) ? refused(parents, spec) : onGateway({ object, spec, room }, parents, lookups);
    room -= part.routes.length + part.streams.length;
    return part;
  });
  const attachments = orBefore(joined(parts.map((part) => part.attachments)));
  return {
    object,
    attachments,
    listeners: orBefore(joined(parts.map(({ listeners }) => listeners))),
    routes: orBefore(joined(parts.map(({ routes }) => routes))),
    streams: orBefore(joined(parts.map(({ streams }) => streams))),
    warnings: attachments.flatMap(({ refusal, unresolved, partial, tlsPolicies }) => [
      ...warningsOf(object, [refusal, unresolved, partial]),
      ...tlsPolicies.flatMap((policy) => warningsOf(policy.object, [policy.unresolved ?? policy.tls])),
    ]),
  };
}

/** A route in quarantine keeps its hosts and paths, and answers 503. */
export function translateUnavailable(object: KubeObject, lookups: Lookups<Topology>): TranslatedRoute {
  const { routes, streams, attachments } = translateRoute(object, lookups);
  const refusal = new Fault('UnsupportedValue', 'the route is in quarantine; its Events have the reason');
  const targets = [{ to: { kind: 'status', status: 503, cause: 'quarantined' }, weight: 1 }] as const;
  return {
    object,
    ...refused(attachments, refusal),
    routes: routes.map(({ features: _features, ...route }) => ({ ...route, targets })),
    streams: streams.map((stream) => ({ ...stream, targets: [] })),
    warnings: [],
  };
}

export function warningsOf(
  object: KubeObject,
  outcomes: readonly unknown[],
  prefix = '',
): readonly RouteWarning[] {
  return outcomes
    .filter(isFault)
    .map(({ reason, message }) => ({ object: objectRef(object), reason, message: prefix + message }));
}

function ownParents(object: KubeObject, lookups: Lookups<Topology>): readonly OwnParent[] {
  const spec = readParents(object);
  return (isFault(spec) ? [] : spec.parentRefs).flatMap((ref) => {
    const key = parentKey(ref.kind, ref.namespace ?? namespaceOf(object), ref.name);
    const found = ref.group === GROUP ? lookups.ask(({ parents }) => parents.get(key)) : undefined;
    return found ? [{ ref, gateway: found[0], parent: found[1] }] : [];
  });
}

function refused(parents: readonly Omit<OwnParent, 'parent'>[], { message }: Fault): Part {
  const refusal = new Fault('UnsupportedValue', message);
  const attachments = parents.map(({ ref, gateway }) => ({ ref, gateway, refusal, tlsPolicies: [] }));
  return { attachments, listeners: [], routes: [], streams: [] };
}

function onGateway(
  { object, spec, room }: { readonly object: KubeObject; readonly spec: RouteSpec; readonly room: number },
  parents: readonly OwnParent[],
  lookups: Lookups<Topology>,
): Part {
  const { gateway } = parents[0]!;
  const hosts = hostsOf(spec);
  const outcomes = parents.map(({ ref, parent }) => attach(object, hosts, ref, parent, lookups));
  const listeners = [...new Set(withoutFaults(outcomes).flat())];
  const places = listeners.flatMap((listener) => placesOn(gateway, listener, hosts, lookups));
  if (places.length * spec.rules.flatMap(({ matches }) => matches).length > room)
    return refused(parents, TOO_LARGE);
  const references = new References(object, gateway, lookups);
  const rules = isHttp(object)
    ? spec.rules.map((rule, index) => httpRule(rule, index, places, references))
    : [];
  const streams = isHttp(object) ? [] : streamsOf(spec, places, references);
  const problems = rules.flatMap(({ problem }, index) =>
    problem === undefined ? [] : [`Dropped Rule ${index}: ${problem}`],
  );
  const message = [...problems, ...spec.hostnames.flatMap((host) => hostProblem(host) ?? [])].join('; ');
  const invalid = message === '' ? undefined : new Fault('UnsupportedValue', message);
  const unusable = rules.length > 0 && problems.length === rules.length ? invalid : undefined;
  const attachments = parents.map(({ ref }, index): Attachment => {
    const refusal = [outcomes[index], unusable].find(isFault);
    const common = { ref, gateway, refusal, unresolved: references.faults[0] };
    return refusal
      ? { ...common, tlsPolicies: [] }
      : { ...common, partial: invalid, tlsPolicies: references.tlsPolicies };
  });
  return {
    attachments,
    streams,
    listeners: unusable ? [] : listeners,
    routes: joined(rules.map(({ routes }) => routes)),
  };
}
