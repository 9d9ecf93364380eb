import type { KubeObject } from '@haptic/core/contract';
import { joined, NONE, orBefore } from '@haptic/collections';
import { objectRef, type Route, type RouteWarning } from '@haptic/routing';
import { Fault, GROUP, hostProblem, isFault, namespaceOf, withoutFaults } from '../api/common.ts';
import { routeOutline } from '../api/outlines.ts';
import { readParents, readRoute, routeSpec, type ParentRef, type RouteSpec } from '../api/route.ts';
import { parentKey, type ParentListener } from '../gateways/route-parents.ts';
import type { Topology } from '../gateways/topology.ts';
import type { TlsPolicy } from '../policies/backend-tls.ts';
import type { Lookups } from '../reading/lookups.ts';
import { attach, hostsOf, placesOn } from './attachment.ts';
import { httpRule } from './http-rule.ts';
import { isHttp, References } from './references.ts';
import { streamsOf, type Stream } from './stream-rule.ts';

/** The outcome for one parentRef. */
export interface Attachment {
  readonly ref: ParentRef;
  /** Only its kind, namespace and name. */
  readonly gateway: KubeObject;
  readonly refusal: Fault | undefined;
  readonly unresolved?: Fault | undefined;
  /** Set if some rules are invalid, for the `PartiallyInvalid` condition. */
  readonly partial?: Fault | undefined;
  readonly tlsPolicies: readonly TlsPolicy[];
  /** Parts of the route that have no effect. */
  readonly notices?: readonly Fault[];
  /** The listeners whose `attachedRoutes` include the route while it is accepted. */
  readonly listeners: readonly ParentListener[];
  /** The routes or streams that the object has on this Gateway. */
  readonly served: readonly Pick<Route, 'origin'>[];
}

export interface TranslatedRoute {
  readonly object: KubeObject;
  /** The result for each parentRef that points to one of this controller's Gateways. */
  readonly attachments: readonly Attachment[];
  readonly routes: readonly Route[];
  readonly streams: readonly Stream[];
  readonly warnings: readonly RouteWarning[];
}

interface OwnParent {
  readonly ref: ParentRef;
  /** Its `parentKey`. */
  readonly key: string;
  readonly gateway: KubeObject;
}

type Part = Omit<TranslatedRoute, 'object' | 'warnings'>;

/** Matches × hostnames × listeners of one route. The API allows millions, which would exhaust the controller's memory. */
const MOST_COMBINATIONS = 10_000;
const TOO_LARGE = new Fault(
  'UnsupportedValue',
  `its matches, hostnames and listeners give more than ${MOST_COMBINATIONS} combinations; split the route, or set sectionName`,
);

/** What an API server gives to an HTTPRoute without rules. */
const USUAL_RULES = routeSpec.parse({ rules: [{}] }).rules;

export function translateRoute(object: KubeObject, lookups: Lookups<Topology>): TranslatedRoute {
  const byGateway = Map.groupBy(ownParents(object, lookups), ({ gateway }) => gateway);
  let room = MOST_COMBINATIONS;
  const parts = Array.from(byGateway.values(), (parents) => {
    const spec = readRoute(object);
    const part = isFault(spec)
      ? { ...inOutline(object, room, parents, lookups), attachments: refused(parents, spec).attachments }
      : onGateway({ object, spec, room }, parents, lookups);
    room -= part.routes.length + part.streams.length;
    return part;
  });
  const attachments = orBefore(joined(parts.map((part) => part.attachments)));
  return {
    object,
    attachments,
    routes: orBefore(joined(parts.map(({ routes }) => routes))),
    streams: orBefore(joined(parts.map(({ streams }) => streams))),
    warnings: orBefore(
      attachments.flatMap(({ refusal, unresolved, partial, tlsPolicies, notices = [] }) => [
        ...warningsOf(object, [refusal, unresolved, partial, ...notices]),
        ...tlsPolicies.flatMap((policy) =>
          warningsOf(policy.object, [policy.unresolved ?? policy.tls, policy.notice]),
        ),
      ]),
    ),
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
  const whole = readRoute(object);
  const spec = isFault(whole) ? readParents(object) : whole;
  return (isFault(spec) ? [] : spec.parentRefs).flatMap((ref) => {
    const key = parentKey(ref.kind, ref.namespace ?? namespaceOf(object), ref.name);
    const gateway = ref.group === GROUP ? lookups.ask(gatewayOf(key), key) : undefined;
    return gateway ? [{ ref, key, gateway }] : [];
  });
}

/** A function of its own, since a question keeps all variables of its scope in memory. */
function gatewayOf(key: string) {
  return ({ parents }: Topology): KubeObject | undefined => parents.get(key)?.gateway;
}

function refused(parents: readonly Omit<OwnParent, 'key'>[], { message }: Fault): Part {
  const refusal = new Fault('UnsupportedValue', message);
  const attachments = parents.map(({ ref, gateway }) => ({
    ref,
    gateway,
    refusal,
    tlsPolicies: [],
    listeners: [],
    served: [],
  }));
  return { attachments, routes: [], streams: [] };
}

/** A route that cannot be read, as with a value of newer definitions, keeps its hosts and paths. */
function inOutline(
  object: KubeObject,
  room: number,
  parents: readonly OwnParent[],
  lookups: Lookups<Topology>,
): Part {
  const spec = routeSpec.parse(routeOutline(object));
  if (spec.parentRefs.length === 0) return { attachments: [], routes: [], streams: [] };
  return onGateway({ object, spec, room }, parents, lookups);
}

function onGateway(
  { object, spec, room }: { readonly object: KubeObject; readonly spec: RouteSpec; readonly room: number },
  parents: readonly OwnParent[],
  lookups: Lookups<Topology>,
): Part {
  const { gateway } = parents[0]!;
  const hosts = hostsOf(spec);
  const outcomes = parents.map((parent) => attach(object, hosts, parent, lookups));
  const listeners = [...new Set(withoutFaults(outcomes).flat())];
  const places = listeners.flatMap((listener) => placesOn(listener, hosts, lookups));
  if (places.length * spec.rules.flatMap(({ matches }) => matches).length > room)
    return refused(parents, TOO_LARGE);
  const references = new References(object, gateway, lookups);
  const written = spec.rules.length === 0 && object.kind === 'HTTPRoute' ? USUAL_RULES : spec.rules;
  const rules = isHttp(object) ? written.map((rule, index) => httpRule(rule, index, places, references)) : [];
  const streams = isHttp(object) ? [] : streamsOf(spec, places, references);
  const problems = rules.flatMap(({ problem }, index) =>
    problem === undefined ? [] : [`Dropped Rule ${index}: ${problem}`],
  );
  const message = [...problems, ...spec.hostnames.flatMap((host) => hostProblem(host) ?? [])].join('; ');
  const invalid = message === '' ? undefined : new Fault('UnsupportedValue', message);
  const unusable = rules.length > 0 && problems.length === rules.length ? invalid : undefined;
  const routes = joined(rules.map((rule) => rule.routes));
  const served = isHttp(object) ? routes : streams;
  const attachments = parents.map(({ ref }, index): Attachment => {
    const outcome = outcomes[index]!;
    const refusal = [outcome, unusable].find(isFault);
    return {
      ref,
      gateway,
      refusal,
      served,
      unresolved: references.faults[0],
      partial: refusal ? undefined : invalid,
      tlsPolicies: refusal ? NONE : orBefore(references.tlsPolicies),
      notices: orBefore(references.notices),
      listeners: isFault(outcome) ? NONE : outcome,
    };
  });
  return { attachments, streams, routes };
}
