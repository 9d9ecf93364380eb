import { isWord, MASK, type HostRules, type Shape } from '@haptic/agent/protocol';
import { perObject } from '@haptic/collections';
import { Refused } from '@haptic/core/contract';
import { outcomeOf, type HttpRequest, type Outcome, type Regexes, type Served } from '@haptic/inspect/why';
import type { Route } from '@haptic/routing';
import { segmentsOf } from '../sample/rules.ts';

/** Begins a made-up value of a header or parameter. It matches the pattern that follows it, and no other. */
const MADE_UP = '\u0001';
const MOST_REQUESTS = 32;

/** The routes of a host before and after a change. */
export interface HostRoutes {
  readonly routes: readonly Route[];
  /** The changed routes that `judgesIds`. */
  readonly picky: readonly Route[];
  /** What the deployed rules name, and so what the agents have kept. */
  readonly named: HostRules;
}

/** Classes that take all ids of a kind, or none. */
const OF_KINDS = /\[(?:\^\/|0-9|0-9a-f|a-f0-9)\]|\{[\d,]+\}/g;

/** Whether a pattern may tell two ids with the same mask apart, as `[2-8]` and `[A-Z]+` do. */
export function judgesIds({ path }: Route): boolean {
  return path.kind === 'regex' && /\[|[(|]\d|\\w/.test(path.value.replaceAll(OF_KINDS, ''));
}

/** Two ids for each mask that have little in common. */
function standIn(mask: string, isSecond: boolean): string {
  const length = Number(mask.slice(2, -1));
  if (mask === '{x}') return isSecond ? 'Q9_z-7~K' : 'q9z7kq9z7k';
  if (mask === '{uuid}')
    return isSecond ? 'fedcba98-7654-4321-8fed-cba987654321' : '1a2b3c4d-1a2b-4c4d-9a2b-1a2b3c4d5e6f';
  const [first, second] = mask[1] === 'n' ? ['17', '90'] : ['1a', 'f9'];
  return (isSecond ? second : first).repeat(length).slice(0, length);
}

const filled = (text: string, isSecond = false): string =>
  text.includes('{') ? text.replaceAll(MASK, (mask) => standIn(mask, isSecond)) : text;

/** A request of this shape whose unknown parts match no rule. */
export function plainRequest({ listener, scheme, host, method, path, headers }: Shape): HttpRequest {
  return {
    listener,
    scheme: scheme === 'https' ? 'https' : 'http',
    port: scheme === 'https' ? 443 : 80,
    host: filled(host),
    sni: filled(host),
    method,
    target: filled(path),
    headers: headers.flatMap(([name, value]) =>
      value === false ? [] : [[name, value === true ? MADE_UP : value]],
    ),
  };
}

/**
 * Requests that a shape may stand for: the plain one, and one for each route that depends on something that the sample lacks, such as a
 * query, a cookie or an id. `isWhole` is false if these do not cover all cases.
 */
export function requestsOf(shape: Shape, { routes, picky, named }: HostRoutes) {
  const plain = plainRequest(shape);
  const hasMasks = plain.target !== shape.path;
  const others = routes.flatMap((route) => {
    if (route.conditions.length === 0 && !hasMasks) return [];
    const target = hasMasks ? pathFor(route, shape.path, named) : plain.target;
    if (route.path.kind !== 'regex' && !target.startsWith(segmentsOf(route).join('/').replace(/\/$/, '')))
      return [];
    const request = meeting(route, shape, { ...plain, target }, named);
    return route.path.kind === 'regex' && hasMasks
      ? [request, { ...request, target: request.target.replace(target, () => filled(shape.path, true)) }]
      : [request];
  });
  const distinct = [
    ...new Map([plain, ...others].map((one) => [JSON.stringify([one.target, one.headers]), one])).values(),
  ];
  const first = plain.target.split('/')[1]!.toLowerCase();
  const hingesOnIds =
    hasMasks && picky.some((route) => first.startsWith(segmentsOf(route)[1]?.toLowerCase() ?? ''));
  return {
    requests: distinct.slice(0, MOST_REQUESTS),
    isWhole: distinct.length <= MOST_REQUESTS && !hingesOnIds,
  };
}

/** The path with the ids that a new route names. */
function pathFor(route: Route, path: string, named: HostRules): string {
  const wanted = segmentsOf(route);
  const isOpen = route.path.kind === 'regex' || route.path.partial === true;
  const segments = path.split('/').map((segment, at) => {
    const [own, id] = [filled(segment), wanted[at]];
    if (own === segment || !id || named.segments.includes(id)) return own;
    if (segment.includes('{x}')) return isOpen || !isWord(id) ? id : own;
    const fits = isOpen ? id.length <= own.length : id.length === own.length;
    const digits = segment.includes('{n') ? /^\d+(?:\.\w+)?$/ : /^[\da-f-]+(?:\.\w+)?$/;
    return fits && digits.test(id) ? id + own.slice(id.length) : own;
  });
  return segments.join('/');
}

/** The request with all conditions of the route met that the shape leaves open. */
function meeting({ conditions }: Route, shape: Shape, request: HttpRequest, named: HostRules): HttpRequest {
  const headers = new Map(request.headers);
  const query: string[] = [];
  for (const condition of conditions) {
    if (condition.kind === 'method') continue;
    const isExact = condition.match === 'exact';
    const value = isExact ? condition.value : MADE_UP + condition.value;
    if (condition.kind === 'query') {
      query.push(`${condition.name}=${encodeURIComponent(value)}`);
      continue;
    }
    const name = condition.name.toLowerCase();
    const seen = shape.headers.find(([own]) => own === name)?.[1];
    const wouldBeKept =
      isExact && named.headers.some(([own, values]) => own === name && values.includes(value));
    if (name !== 'host' && (seen === undefined || (seen === true && !wouldBeKept))) headers.set(name, value);
  }
  return {
    ...request,
    headers: [...headers],
    target: request.target + (query.length > 0 ? `?${query.join('&')}` : ''),
  };
}

/** Without escapes, a query, or segments that are empty or begin with a dot, such as `.well-known`. */
const SIMPLE_PATH = /^(?:\/[\w~-][\w.~-]*)*\/?$/;

const pathOf = perObject((route: Route): string => segmentsOf(route).join('/'));

/**
 * A text that is equal for requests of one host that get the same status, Service and guards: the path counts only a little further than
 * the rules follow it. Undefined if the whole path may matter.
 */
export function likenessOf(shape: Shape, request: HttpRequest, { routes }: HostRoutes): string | undefined {
  const { target, method, headers } = request;
  if (!SIMPLE_PATH.test(target)) return undefined;
  let followed = 0;
  for (const route of routes) {
    if (route.path.kind === 'regex') return undefined;
    const path = pathOf(route);
    if (path.startsWith(target.slice(0, followed)))
      while (followed < path.length && path[followed] === target[followed]) followed++;
  }
  return JSON.stringify([shape.scheme, method, target.slice(0, followed + 2), headers]);
}

const NO_LISTENER: Outcome = {
  endings: [{ percent: 100, text: 'there is no such listener' }],
  guards: [],
  route: undefined,
  object: undefined,
  cannotTell: undefined,
  doubts: [],
};

/** The sample has no credentials, so each request counts as one that its guards let pass. */
export function walkRequest(served: Served, shape: Shape, request: HttpRequest, regexes: Regexes): Outcome {
  const test = (pattern: string, text: string): boolean | undefined =>
    text.startsWith(MADE_UP) ? pattern.endsWith(`^(?:${text.slice(1)})$`) : regexes.test(pattern, text);
  try {
    return outcomeOf(served, request, {
      isSignedIn: true,
      isProxiedTls: shape.scheme === 'proxied',
      regexes: { test },
    });
  } catch (error) {
    if (error instanceof Refused) return NO_LISTENER;
    throw error;
  }
}
