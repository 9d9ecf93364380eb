import type { HostPattern, Networks, PathPattern, Route } from '@haptic/routing';
import { clientsIn, type Client } from './sources.ts';

/** A request that is sent through the Ingresses and through the objects of Gateway API. */
export interface Sample {
  /** The Ingress whose route it was made for, as `namespace/name`. */
  readonly ingress: string;
  readonly route: Route;
  readonly tls: boolean;
  readonly method: string;
  readonly host: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The client's address. Each sample has its own unless a source list needs another, so that few meet a rate limit. */
  readonly from: string;
  /** True for a path that the route may not match. */
  readonly isBeside?: boolean;
  /** What sets it apart, for the report. */
  readonly remark?: string;
}

export const USER = { name: 'sample', password: 'sample' };
export const SESSION = 'session=sample';
const CREDENTIALS = { authorization: `Basic ${btoa(`${USER.name}:${USER.password}`)}`, cookie: SESSION };

type Variant = Partial<Pick<Sample, 'method' | 'path' | 'headers' | 'from' | 'remark' | 'isBeside'>>;

/** Requests for each route, over http and https: its path, the paths beside it, and clients that its features treat differently. */
export function samplesOf(routes: ReadonlyMap<string, readonly Route[]>): readonly Sample[] {
  const samples = new Map<string, Omit<Sample, 'from'> & Variant>();
  for (const [ingress, own] of routes) {
    for (const route of own.filter(({ listener }) => !listener.portKey.startsWith('tcp'))) {
      const paths = pathsOf(route.path);
      const first = { ingress, route, method: 'GET', host: hostOf(route.host), path: paths[0]!, headers: {} };
      for (const variant of variantsOf(route, paths)) {
        for (const tls of [false, true]) {
          const sample = { ...first, ...variant, tls };
          const key = JSON.stringify({ ...sample, route: undefined });
          if (!samples.has(key)) samples.set(key, sample);
        }
      }
    }
  }
  // 198.18.0.0/15 is reserved for tests.
  const address = (at: number): string => `198.${18 + ((at >> 16) & 1)}.${(at >> 8) & 255}.${at & 255}`;
  return Array.from(samples.values(), (sample, at) => ({ ...sample, from: sample.from ?? address(at) }));
}

function variantsOf({ features = {}, conditions }: Route, paths: readonly string[]): readonly Variant[] {
  const { allow, deny, allowSources, denySources, basicAuth, externalAuth, cors, maxBody } = features;
  const matching = conditions.flatMap((one) =>
    one.kind === 'header' && one.match === 'exact' ? [[one.name, one.value]] : [],
  );
  const signsIn = (basicAuth ?? externalAuth) !== undefined;
  const allowed = [...clientIn(allow), ...clientsIn(allowSources)];
  const [inside, listed] = [allowed[0], [...allowed.slice(1), ...clientIn(deny), ...clientsIn(denySources)]];
  const headers: Record<string, string> = { ...Object.fromEntries(matching), ...(signsIn && CREDENTIALS) };
  const remark = [inside?.remark, signsIn && 'signed in', ...matching.map((one) => one.join(': '))];
  const welcome = {
    headers,
    ...(inside && { from: inside.from }),
    remark: remark.filter(Boolean).join(', '),
  };
  const origin = cors?.origins[0]?.replace(/^\*$/, 'https://a.test').replace(/\*+/, 'a') ?? 'https://a.test';
  const everywhere = (variant: Variant): Variant[] =>
    paths.map((path, index) => ({ ...variant, path, isBeside: index > 0 }));
  return [
    ...everywhere(welcome),
    ...(signsIn ? everywhere({ ...welcome, headers: {}, remark: 'not signed in' }) : []),
    ...((allow ?? allowSources) ? everywhere({ headers, remark: 'from outside' }) : []),
    ...listed.map((client) => ({ headers, ...client })),
    ...(cors ? [{ method: 'OPTIONS', headers: { origin, 'access-control-request-method': 'PUT' } }] : []),
    ...(cors ? [{ ...welcome, headers: { ...headers, origin }, remark: `for ${origin}` }] : []),
    ...(maxBody?.bytes
      ? [
          {
            ...welcome,
            method: 'POST',
            headers: { ...headers, 'content-length': `${maxBody.bytes + 1}` },
            remark: 'too large',
          },
        ]
      : []),
  ];
}

function clientIn(networks: Networks = []): readonly Client[] {
  return clientsIn({ networks: networks.filter((network) => !network.startsWith('!')) });
}

function hostOf(host: HostPattern): string {
  if (host.kind === 'any') return 'any.invalid';
  return host.kind === 'exact' ? host.name : `sample.${host.parent}`;
}

function pathsOf({ kind, value }: PathPattern): readonly string[] {
  // Of a regular expression, the literal start after a lookahead, flags and groups.
  const start =
    kind === 'regex'
      ? (/^(?:\(\?!.*?\(\?:\/\|\$\)\))?(?:\(\?i\)|\(\?:|\^)*(\/[\w/-]*)?/.exec(value)?.[1] ?? '/')
      : value;
  const path = encodeURI(start.toWellFormed()).replace(/%25(?=[\da-f]{2})/gi, '%') || '/';
  const stem = path.replace(/\/$/, '');
  return [
    ...new Set([
      path,
      `${stem}/x/?q=1`,
      `${path}x`,
      ...(kind === 'regex' ? [`${stem.toUpperCase()}/x`] : []),
    ]),
  ];
}
