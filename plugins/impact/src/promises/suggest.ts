import { compareText } from '@haptic/collections';
import type { KubeObject } from '@haptic/core/contract';
import type { Served } from '@haptic/inspect/why';
import type { Route } from '@haptic/routing';
import { waysOf, type Checker } from './checker.ts';
import { namesItsHost } from './hosts.ts';
import { MOST_REQUESTS, PROMISE_KIND, promiseSpec, type Expectation, type WrittenRequest } from './kind.ts';
import { promised, type Promised } from './promised.ts';
import { keepsOut, type Walked } from './walk.ts';

/** A request that clients have sent. */
export interface SeenRequest {
  readonly scheme: string;
  readonly host: string;
  readonly method: string;
  readonly path: string;
  readonly headers: readonly (readonly [string, string])[];
}

export interface SuggestOptions {
  readonly namespace?: string | undefined;
  /** The requests of a namespace, the most frequent first. */
  readonly trafficOf: (namespace: string) => Promise<readonly SeenRequest[]>;
  readonly signal: AbortSignal;
}

type Asked = Omit<WrittenRequest, 'expect'>;

/** The most requests of a host that come from its traffic. */
const MOST_SEEN = 10;

/** One promise for each host of a namespace, with requests that hold now. */
export async function suggest(
  checker: Checker,
  served: Served,
  options: SuggestOptions,
): Promise<readonly KubeObject[]> {
  const routes = [...new Set(served.tables.flatMap((table) => table.routes.map(({ route }) => route)))];
  const written = new Map<Promised, WrittenRequest>();
  for (const [namespace, own] of Map.groupBy(routes, ({ origin }) => origin.object.namespace)) {
    if (namespace !== (options.namespace ?? namespace)) continue;
    const ofRoutes = Map.groupBy(own.filter(namesItsHost), ({ host }) =>
      host.kind === 'exact' ? host.name : '',
    );
    const seen = Map.groupBy(await options.trafficOf(namespace), ({ host }) => host);
    for (const [host, ofHost] of [...ofRoutes].toSorted(([a], [b]) => compareText(a, b))) {
      const asked = [
        // The sample has one name for all unusual methods.
        ...(seen.get(host) ?? [])
          .filter(({ method }) => method !== 'OTHER')
          .slice(0, MOST_SEEN)
          .map((one) => askedOfSeen(served, ofHost, one)),
        ...ofHost.flatMap((route) => askedOfRoute(served, host, route)),
      ];
      const { apiVersion, kind } = PROMISE_KIND;
      const object = { apiVersion, kind, metadata: { name: host.replaceAll('_', '-'), namespace } };
      for (const request of await withExpectations(served, object, asked))
        written.set(promised(object, request), request);
    }
  }
  const results = await checker.check(served, await waysOf(served, written.keys()), {
    signal: options.signal,
    queue: 'suggest',
  });
  const holding = [...written].filter(([one]) => results.get(one)!.state === 'Holds');
  return Array.from(
    Map.groupBy(holding, ([{ object }]) => object),
    ([object, requests]) => ({
      ...object,
      spec: { requests: requests.slice(0, MOST_REQUESTS).map(([, request]) => request) },
    }),
  ).toSorted((a, b) => compareText(a.metadata.namespace ?? '', b.metadata.namespace ?? ''));
}

/** `https://shop.test`, for each scheme that the listener of a route has for the host. */
function originsOf(served: Served, host: string, { listener }: Route): readonly string[] {
  const source = served.ports.find(({ portKey }) => portKey === listener.portKey);
  if (source !== undefined)
    return [new URL(`${source.crtList ? 'https' : 'http'}://${host}:${source.numbers[0]}`).origin];
  const isSecure = [host, host.replace(/^[^.]+/, '*')].some(
    (name) => served.lookup('secure-hosts', name)?.value === 'yes',
  );
  return isSecure ? [`https://${host}`, `http://${host}`] : [`http://${host}`];
}

function askedOfRoute(served: Served, host: string, route: Route): readonly Asked[] {
  const { path, conditions } = route;
  if (path.kind === 'regex' || conditions.some((one) => one.kind !== 'method' && one.match !== 'exact'))
    return [];
  // The value of a condition may be a secret.
  if (
    conditions.some(
      (one) => one.kind !== 'method' && /auth|cookie|token|secret|password|key$/i.test(one.name),
    )
  )
    return [];
  const pairs = (kind: string) =>
    conditions.flatMap((one): [string, string][] =>
      one.kind === kind && 'name' in one ? [[one.name, one.value]] : [],
    );
  const query = new URLSearchParams(pairs('query')).toString();
  const target =
    path.value.toWellFormed().replaceAll(/[^!-~]/gu, encodeURIComponent) + (query && `?${query}`);
  const method = conditions.find(({ kind }) => kind === 'method')?.value;
  return originsOf(served, host, route).map((origin) => asked(origin + target, method, pairs('header')));
}

function askedOfSeen(
  served: Served,
  routes: readonly Route[],
  { scheme, host, method, path, headers }: SeenRequest,
): Asked {
  const origin = routes
    .flatMap((route) => originsOf(served, host, route))
    .find((one) => one.startsWith(`${scheme}:`));
  // The sample shows a path only as far as its rule names it.
  const target = path.replace(/(?<=.)\/…$|…$/, '');
  return asked((origin ?? `${scheme}://${host}`) + target, method, headers);
}

function asked(url: string, method = 'GET', headers: readonly (readonly string[])[]): Asked {
  return {
    url,
    ...(method !== 'GET' && { method }),
    ...(headers.length > 0 && { headers: Object.fromEntries(headers) as Record<string, string> }),
  };
}

/** The requests with the answers of the walk, refusals first. One request shows that http redirects. */
async function withExpectations(
  served: Served,
  object: KubeObject,
  all: readonly Asked[],
): Promise<readonly WrittenRequest[]> {
  const distinct = [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
  const trials = distinct.map((one) => ({ ...one, expect: { refused: true as const } })).filter(isValid);
  const ways = [
    ...(
      await waysOf(
        served,
        trials.map((one) => promised(object, one)),
      )
    ).values(),
  ];
  const requests = trials.flatMap((one, index) => {
    const expect = ways[index] && expectationOf(ways[index], object.metadata.namespace);
    return expect ? [{ ...one, expect }].filter(isValid) : [];
  });
  const isUpgrade = ({ url, expect }: WrittenRequest): boolean =>
    url.startsWith('http:') && expect.redirect?.startsWith(`https://${new URL(url).hostname}`) === true;
  const upgrade = requests
    .filter(isUpgrade)
    .toSorted((a, b) => a.url.length - b.url.length)
    .slice(0, 1);
  const { refusals = [], others = [] } = Object.groupBy(
    requests.filter((one) => !isUpgrade(one)),
    ({ expect }) => (expect.refused ? 'refusals' : 'others'),
  );
  return [...refusals, ...upgrade, ...others];
}

function isValid(request: WrittenRequest): boolean {
  return promiseSpec.safeParse({ requests: [request] }).success;
}

function expectationOf(walked: Walked, namespace = ''): Expectation | undefined {
  const { answers, isClosed } = walked;
  const [first] = answers;
  if (first === undefined || isClosed) return undefined;
  if (first.location !== undefined) return { redirect: first.location };
  if (keepsOut(walked) || answers.every(({ isRefusal }) => isRefusal)) return { refused: true };
  const services = answers.flatMap(({ service }) => service?.replace(new RegExp(`^${namespace}/`), '') ?? []);
  const [service, ...alternatives] = new Set(services);
  return service === undefined ? undefined : { service, ...(alternatives.length > 0 && { alternatives }) };
}
