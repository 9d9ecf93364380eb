import { isDeepStrictEqual } from 'node:util';
import { compareText } from '@haptic/collections';
import { describeRef, redactText } from '@haptic/core/contract';
import { backendName, explainFeatures, servedRoute, type Route } from '@haptic/routing';
import { matchText, routesInForce, targetsOf } from '../routes.ts';
import type { Served } from '../served.ts';
import { streamRows } from '../streams.ts';
import { listed } from '../wording.ts';
import { hostTlsChanges } from './host-tls.ts';
import { changeOf, type FileChange } from './text.ts';

export interface RouteChange {
  readonly change: FileChange['change'];
  readonly listener: string;
  /** Host, path and conditions. */
  readonly match: string;
  readonly object: string;
  readonly details: readonly string[];
}

/** The routes whose requests would be served differently. */
export function routeChanges(before: Served, after: Served): readonly RouteChange[] {
  const [old, next] = [byMatch(before), byMatch(after)];
  const ofHostTls = hostTlsChanges(before, after);
  const changes = [...new Set([...old.keys(), ...next.keys()])].flatMap((key) => {
    const [from, to] = [old.get(key), next.get(key)];
    const route = (to ?? from)!;
    const details =
      from && to
        ? [...ofRoute(from, to), ...ofBackends(to, before, after), ...ofHostTls(to)]
        : [`to ${servedRoute(route).to}`];
    if (details.length === 0) return [];
    const object = describeRef(route.origin.object);
    return {
      change: changeOf(from, to),
      listener: route.listener.portKey,
      match: matchText(route),
      object,
      details,
    };
  });
  return [...changes, ...streamChanges(before, after)].sort((a, b) => compareText(a.match, b.match));
}

function byMatch(served: Served): ReadonlyMap<string, Route> {
  return new Map(
    routesInForce(served).map((route) => [
      JSON.stringify([route.listener.portKey, route.host, route.path, route.conditions]),
      route,
    ]),
  );
}

function* ofRoute(from: Route, to: Route): Generator<string> {
  if (from === to) return;
  const [old, next] = [servedRoute(from), servedRoute(to)];
  if (old.to !== next.to) yield `${old.to} → ${next.to}`;
  else if (!isDeepStrictEqual(from.targets, to.targets)) yield `the options of ${next.to} change`;
  if (old.from !== next.from) yield `taken over from ${old.from}`;
  const [had, has] = [featuresOf(from), featuresOf(to)];
  for (const name of new Set([...had.keys(), ...has.keys()])) {
    const [before, after] = [had.get(name), has.get(name)];
    if (isDeepStrictEqual(before?.values, after?.values)) continue;
    const words = new Set([before?.words, after?.words].filter((text) => text !== undefined));
    yield `${name} is ${changeOf(before, after)}: ${redactText([...words].join(' → '))}`;
  }
}

/** A route's features by name: their values, which may hold secrets, and their explanations, which do not. */
function featuresOf({ features = {} }: Route) {
  const byName = Map.groupBy(explainFeatures(features), ({ feature }) => feature.name);
  return new Map(
    [...byName].map(([name, all]) => [
      name,
      { values: all.map(({ value }) => value), words: all.map(({ feature }) => feature.value).join('; ') },
    ]),
  );
}

function* ofBackends(route: Route, before: Served, after: Served): Generator<string> {
  for (const { to } of targetsOf(route)) {
    if (to.kind !== 'backend') continue;
    const name = backendName(to.backend);
    const [old, next] = [before, after].map(
      (served) => served.plan.backends[served.backend(name)?.name ?? name],
    );
    if (old === undefined || next === undefined || old.digest === next.digest) continue;
    const [had = [], has = []] = [old, next].map(({ servers }) =>
      servers.filter(({ state }) => state === 'ready').map(({ address, port }) => `${address}:${port}`),
    );
    const moved = [
      ...has.filter((at) => !had.includes(at)).map((at) => `+${at}`),
      ...had.filter((at) => !has.includes(at)).map((at) => `-${at}`),
    ];
    if (moved.length > 0) yield `endpoints of ${to.backend.service}: ${listed(moved)}`;
    if (old.profile !== next.profile || old.directives !== next.directives)
      yield `the directives of ${to.backend.service} change`;
  }
}

function streamChanges(before: Served, after: Served): readonly RouteChange[] {
  const [old, next] = [streamsByMatch(before), streamsByMatch(after)];
  return [...new Map([...old, ...next])].flatMap(([key, { to: _to, ...route }]) => {
    const [from, to] = [old.get(key)?.to, next.get(key)?.to];
    return from === to
      ? []
      : {
          ...route,
          change: changeOf(from, to),
          details: [from && to ? `${from} → ${to}` : `to ${from ?? to}`],
        };
  });
}

function streamsByMatch(served: Served) {
  return new Map(
    streamRows(served).map(({ listener, host, path, object, targets }) => {
      const to = targets.map((target) => `${target.to} (${target.percent} %)`).join(', ');
      return [`${listener} ${host} ${path}`, { listener, match: `${host} ${path}`, object, to }];
    }),
  );
}
