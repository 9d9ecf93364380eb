import { perObject } from '@haptic/collections';
import { backendOf, Refused, type Server } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import {
  outcomeOf,
  Served,
  type Ending,
  type HttpRequest,
  type Outcome,
  type Regexes,
} from '@haptic/inspect/why';
import { canonicalPath, describeFeatures, type Route } from '@haptic/routing';
import type { Answer } from './answers.ts';
import { tablesOf } from './hosts.ts';
import { doubtsAboutOperator, rulesKey } from './own-rules.ts';
import type { Promised } from './promised.ts';

/** The way of a request that a route of its namespace serves. */
export interface Walked extends Pick<Outcome, 'guards' | 'cannotTell'> {
  readonly route: Route;
  /** One for each target of the route. */
  readonly answers: readonly Answer[];
  /** The Services among the targets of the route. */
  readonly services: readonly string[];
  readonly isClosed: boolean;
  /** Whether the features of the route leave no doubt about the answers. Templates of the operator still may. */
  readonly isSure: boolean;
  /** Whether the operator has templates that the walk does not follow. */
  readonly hasOwnRules: boolean;
  /** Equal for ways that one configuration answers alike. */
  readonly key: string;
}

const READY: Server = { name: 'any', address: '127.0.0.1', port: 1, state: 'ready', keywords: [], guid: '' };

/** A promise is about routes, so it holds while a Service has no endpoints, too. */
class WithEndpoints extends Served {
  override backend(wanted: string): ReturnType<Served['backend']> {
    const backend = super.backend(wanted);
    return backend && { name: backend.name, servers: [READY] };
  }
}

const withEndpoints = perObject(
  ({ input, rendered, tables, ports }: Served) =>
    new WithEndpoints({ input, rendered, compiled: { tables, ports } }),
);

/** Undefined unless a route of the promise's namespace serves the request. */
export function walk(
  live: Served,
  { namespace, host, request }: Promised,
  regexes: Regexes,
): Walked | undefined {
  const own = tablesOf(live, host).filter(({ namespaces }) => namespaces.includes(namespace));
  const served = withEndpoints(live);
  // DNS chooses among the listeners of one port, so those of the namespace count.
  const listeners = [...new Set(own.map(({ routes }) => routes[0]!.route.listener.portKey))];
  const numbersOf = (key: string) => served.ports.find(({ portKey }) => portKey === key)?.numbers;
  const onPort = listeners.filter((key) => numbersOf(key)?.includes(request.port) ?? true);
  // Any port may be forwarded to a listener of the settings, but an unusual one means the Gateway that has it.
  if (![80, 443].includes(request.port)) onPort.sort((a, b) => Number(!numbersOf(a)) - Number(!numbersOf(b)));
  let plainOnly: Walked | undefined;
  for (const listener of onPort) {
    const outcome = outcomeAt(served, { ...request, listener }, regexes);
    if (outcome?.route?.origin.object.namespace !== namespace) continue;
    const way = walked(served, outcome, outcome.route);
    // A Gateway's port for http may share its routes with the TLS listener of Ingresses, where they answer 404.
    if (request.scheme === 'http' || !isPlainOnly(outcome.route)) return way;
    plainOnly ??= way;
  }
  return plainOnly;
}

const isPlainOnly = (route: Route): boolean =>
  factsOf(route).features.some(({ name }) => name === 'plainOnly');

function outcomeAt(served: Served, request: HttpRequest, regexes: Regexes): Outcome | undefined {
  const attempt = (asked: HttpRequest, isSignedIn: boolean): Outcome | undefined => {
    try {
      return outcomeOf(served, asked, { regexes, isSignedIn });
    } catch (error) {
      // The listener does not speak the scheme.
      if (error instanceof Refused) return undefined;
      throw error;
    }
  };
  const outcome = attempt(request, false);
  if (outcome === undefined || outcome.route !== undefined || outcome.endings[0]?.status === undefined)
    return outcome;
  // HAProxy answers before it chooses a route, as with the redirect to https. The request is about the route that would follow.
  const plain = {
    ...request,
    target: request.target.replace(/^[^?]*/, (path) => canonicalPath(path).replaceAll(/[^\w./~-]/g, '_')),
  };
  for (const asked of [
    { ...request, scheme: 'https' as const },
    plain,
    { ...plain, scheme: 'https' as const },
  ]) {
    const { route, guards = [] } = attempt(asked, true) ?? {};
    if (route !== undefined) return { ...outcome, route, guards };
  }
  return outcome;
}

const CREDENTIALS = /^(?:basicAuth|apiKey|jwt|oidc)$/;
/** A single request stays within limits, a test HAProxy has no firewall to ask, and the cache changes no route. */
const NEVER_TRIED = /^(?:enforced\.)?(?:limits|waf|cache)$/;

/** Many requests share a route, whose features may be large. */
const factsOf = perObject((route: Route) => {
  const ofTargets = route.targets.map((target) => describeFeatures(route, target));
  return {
    features: ofTargets.flat().map(({ name, doubt }) => ({ name, doubt })),
    isClosed: route.targets.every(
      ({ to }, index) => (to.kind === 'status' && to.cause) || ofTargets[index]![0]?.name === 'closed',
    ),
    digest: sha256(JSON.stringify([route.features, route.targets])),
  };
});

function walked(served: Served, { endings, guards, doubts, cannotTell }: Outcome, route: Route): Walked {
  const { features, isClosed, digest } = factsOf(route);
  const isAnswered = endings.every(({ status }) => status !== undefined);
  const harmless = features.filter(
    ({ name }) => NEVER_TRIED.test(name) || (isAnswered && CREDENTIALS.test(name)),
  );
  const ofOperator = doubtsAboutOperator(served);
  const isOpen = (doubt: string): boolean =>
    !ofOperator.includes(doubt) && !harmless.some((one) => one.doubt === doubt);
  const asksIdentity = guards.some(({ kind }) => kind === 'identity');
  const profiles = endings
    .map(({ backend = '' }) => backendOf(served.plan, backend))
    .map((one) => [one?.profile, one?.directives]);
  const answers = endings.map((ending) => answerOf(ending, isClosed, asksIdentity));
  return {
    route,
    guards,
    cannotTell,
    answers,
    services: route.targets.flatMap(({ to }) =>
      to.kind === 'backend' ? `${to.backend.namespace}/${to.backend.service}` : [],
    ),
    isClosed,
    isSure: !doubts.some(isOpen) && !answers.some(({ location }) => location?.includes('{')),
    hasOwnRules: rulesKey(served) !== undefined,
    key: JSON.stringify([answers, doubts, guards, digest, rulesKey(served), profiles]),
  };
}

function answerOf({ status, service, location }: Ending, isClosed: boolean, asksIdentity: boolean): Answer {
  if (status === undefined) return { service: service?.replace(/:\d+$/, ''), isRefusal: false };
  const isSignIn = asksIdentity && status === 302 && location === undefined;
  return {
    status,
    location,
    isRefusal: (status >= 400 && status < 500) || (status === 503 && isClosed) || isSignIn,
  };
}

/** These guards of the source let a client pass unless they name it. */
const DENY_LISTS = ['deny', 'denySources'];

/** Whether a guard of the route is meant to refuse an unknown client. */
export function keepsOut({ guards }: Walked): boolean {
  return guards.some(
    ({ kind, name }) => kind === 'identity' || (kind === 'source' && !DENY_LISTS.includes(name)),
  );
}
