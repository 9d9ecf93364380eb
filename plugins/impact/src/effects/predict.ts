import type { Shape, Shapes } from '@haptic/agent/protocol';
import { perObject } from '@haptic/collections';
import { Regexes, type Outcome, type Served } from '@haptic/inspect/why';
import { coveringKeys, servedRoute, type Route, type Table } from '@haptic/routing';
import type { Comparison } from '../compare.ts';
import { rulesOf } from '../sample/rules.ts';
import { differencesOf, type Difference, type Result } from './differences.ts';
import { touchesGuards } from './readings.ts';
import { judgesIds, likenessOf, plainRequest, requestsOf, walkRequest, type HostRoutes } from './requests.ts';
import { ruleText } from './wording.ts';

const SLICE_MS = 5;

/** What a change does to some requests of a host. */
export interface Effect extends Omit<Difference, 'part'> {
  readonly shape: Shape;
  /** The estimated number of requests. */
  readonly requests: number;
  /** False if it depends on something that the sample lacks. `requests` is then the most. */
  readonly isCertain: boolean;
  /** The namespaces of the route before and after. */
  readonly from: string | undefined;
  readonly to: string | undefined;
  /** The method and the rule, such as `GET /cart/…`. No other text of a request is ever shown. */
  readonly example: string;
}

export interface HostImpact {
  /** A host, or the pattern of the rules that serve hosts without their own. */
  readonly host: string;
  /** The namespaces with rules for the host, before or after. */
  readonly namespaces: ReadonlySet<string>;
  readonly requests: number;
  readonly sampled: number;
  /** The requests that are certain to be harmed. */
  readonly harmed: number;
  /** The sampled requests behind that estimate. */
  readonly harmedSampled: number;
  readonly effects: readonly Effect[];
}

export interface Impact {
  readonly minutes: number;
  /** The touched hosts that have a sample, the busiest first. */
  readonly hosts: readonly HostImpact[];
  /** False if an agent did not answer, or if rare requests were left out for time or size. */
  readonly isWhole: boolean;
}

/** The tables that may serve a host, those of the most specific pattern first. */
function tablesAt(served: Served, listener: string, host: string): readonly Table[] {
  return coveringKeys({ kind: 'exact', name: host })
    .flatMap((key) => served.tablesOf(key))
    .filter(({ name }) => name.startsWith(`${listener}/`));
}

const routesOf = (tables: readonly Table[]): readonly Route[] =>
  tables.flatMap(({ routes }) => routes.map(({ route }) => route));

interface Site extends HostRoutes {
  readonly label: string;
  readonly namespaces: readonly string[];
  /** Whether the host may refuse a path with several readings, before or after. */
  readonly comparesReadings: boolean;
  /** Whether the change may alter which paths with several readings get 400. */
  readonly altersReadings: () => boolean;
  /** The outcomes before and after, by `likenessOf`. */
  readonly walked: Map<string, readonly [Outcome, Outcome]>;
}

function siteOf({ before, after }: Comparison, listener: string, host: string): Site {
  const [oldTables, nextTables] = [tablesAt(before, listener, host), tablesAt(after, listener, host)];
  const [old, next] = [routesOf(oldTables), routesOf(nextTables)];
  const routes = [...new Set([...old, ...next])];
  const label = [next[0], old[0]]
    .flatMap((route) => (route ? servedRoute(route).host : []))
    .reduce((best, one) => (best !== host && (one === host || one.length > best.length) ? one : best), '*');
  const namespaces = routes
    .filter((route) => servedRoute(route).host === label)
    .map(({ origin }) => origin.object.namespace);
  const [had, has] = [old, next].map((side) => new Set(side.filter(judgesIds).map(contentOf)));
  const picky = routes.filter(
    (route) => judgesIds(route) && had!.has(contentOf(route)) !== has!.has(contentOf(route)),
  );
  let alters: boolean | undefined;
  const altersReadings = () =>
    (alters ??= before.input.config !== after.input.config || touchesGuards(oldTables, nextTables));
  const comparesReadings = [...oldTables, ...nextTables].some(({ security }) => security);
  return {
    routes,
    picky,
    named: rulesOf(old),
    label,
    namespaces,
    comparesReadings,
    altersReadings,
    walked: new Map(),
  };
}

const contentOf = perObject(({ path, conditions, targets, features }: Route) =>
  JSON.stringify([path, conditions, targets, features]),
);

/** Walks the shapes of the touched hosts through both renders. */
export async function predict(comparison: Comparison, sample: Shapes, limitMs: number): Promise<Impact> {
  const sites = new Map<string, Site>();
  const placed = sample.shapes.flatMap((shape) => {
    const { host } = plainRequest(shape);
    const key = `${shape.listener}/${host}`;
    if (!sites.has(key)) sites.set(key, siteOf(comparison, shape.listener, host));
    return { shape, site: sites.get(key)!, isTouched: comparison.touched.has(host) };
  });
  const groups = Array.from(
    Map.groupBy(placed, ({ site }) => site.label),
    ([host, all]) => ({
      host,
      all,
      requests: all.reduce((sum, { shape }) => sum + shape.requests, 0),
    }),
  )
    .filter(({ all }) => all.some(({ isTouched }) => isTouched))
    .sort((a, b) => b.requests - a.requests);
  const hosts: HostImpact[] = [];
  let [spentMs, since] = [0, performance.now()];
  for (const { host, all, requests } of groups) {
    if (spentMs > limitMs) break;
    // Each host has its own time for patterns, so that a slow one does not blind the others.
    const regexes = new Regexes();
    const ofShapes: (readonly Effect[])[] = [];
    for (const { shape, site } of all
      .filter(({ isTouched }) => isTouched)
      .sort((a, b) => b.shape.requests - a.shape.requests)) {
      if (spentMs > limitMs) break;
      ofShapes.push(effectsOf(comparison, shape, site, regexes));
      if (performance.now() - since < SLICE_MS) continue;
      spentMs += performance.now() - since;
      await new Promise((resume) => setImmediate(resume));
      since = performance.now();
    }
    hosts.push({
      host,
      namespaces: new Set(all.flatMap(({ site }) => site.namespaces)),
      requests,
      sampled: all.reduce((sum, { shape }) => sum + shape.sampled, 0),
      harmed: ofShapes.reduce((sum, effects) => sum + Math.max(0, ...effects.map(harmOf)), 0),
      harmedSampled: ofShapes.reduce(
        (sum, effects) => sum + (effects.find((one) => harmOf(one) > 0)?.shape.sampled ?? 0),
        0,
      ),
      effects: ofShapes.flat(),
    });
  }
  return { minutes: sample.minutes, hosts, isWhole: sample.isWhole && spentMs <= limitMs };
}

const harmOf = ({ tone, isCertain, requests }: Effect): number =>
  tone === 'harm' && isCertain ? requests : 0;

const UNKNOWN: Result = { kind: 'unknown' };

function unknown(shape: Shape): Effect {
  const { requests } = shape;
  return {
    shape,
    result: UNKNOWN,
    tone: 'change',
    requests,
    isCertain: false,
    from: undefined,
    to: undefined,
    example: '',
  };
}

/** An effect is certain if all requests that the shape may stand for have it. */
function effectsOf(
  { before, after }: Comparison,
  shape: Shape,
  site: Site,
  regexes: Regexes,
): readonly Effect[] {
  const { requests, isWhole } = requestsOf(shape, site);
  // Beside guards such a path may get 400, by a spelling that the sample lacks.
  const mayBeRefused = shape.isAmbiguous === true && site.comparesReadings;
  let isKnown = isWhole;
  let isMoved = false;
  let from: string | undefined;
  const found = requests.flatMap((request) => {
    const likeness = likenessOf(shape, request, site);
    const [old, next] = site.walked.get(likeness ?? '') ?? [
      walkRequest(before, shape, request, regexes),
      walkRequest(after, shape, request, regexes),
    ];
    if (likeness !== undefined) site.walked.set(likeness, [old, next]);
    isKnown &&= old.cannotTell === undefined && next.cannotTell === undefined;
    isMoved ||= old.object?.namespace !== next.object?.namespace;
    from ??= old.object?.namespace;
    const about = {
      from: old.object?.namespace,
      to: next.object?.namespace,
      example: exampleOf(shape, old.route, next.route),
    };
    return differencesOf(old, next).map((difference) => ({ ...difference, ...about }));
  });
  const mayDiffer = !isKnown || (mayBeRefused && (isMoved || site.altersReadings()));
  if (found.length === 0) return mayDiffer ? [{ ...unknown(shape), from }] : [];
  const byResult = Map.groupBy(found, ({ result }) => JSON.stringify(result));
  const effects = Array.from(byResult.values(), (alike) => {
    const { part: _, ...first } = alike[0]!;
    const isCertain = isKnown && !mayBeRefused && alike.length === requests.length;
    const parts = alike.map(({ part }) => part);
    return {
      ...first,
      shape,
      isCertain,
      requests: shape.requests * (isCertain ? Math.min(...parts) : Math.max(...parts)),
    };
  });
  return mayBeRefused ? [...effects, { ...unknown(shape), from }] : effects;
}

/** Names the narrower of the two rules, but never one of another namespace. */
function exampleOf({ method }: Shape, old: Route | undefined, next: Route | undefined): string {
  const isNarrower =
    old === undefined ||
    (next?.origin.object.namespace === old.origin.object.namespace &&
      next.path.value.length > old.path.value.length);
  const route = isNarrower ? next : old;
  return route === undefined ? '' : `${method} ${ruleText(route).replace(/(?<=^.{39}).{2,}/, '…')}`;
}
