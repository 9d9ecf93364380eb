import { once } from 'node:events';
import { createServer, request, type IncomingHttpHeaders, type RequestListener } from 'node:http';
import { request as secureRequest } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { anyHost, type BackendFeatures, type BackendRef, type Features, type Route } from '@haptic/routing';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import type { Haproxy } from '../haproxy/versions.ts';
import { serviceObject, sliceObject } from '../routing/rules.ts';
import { startSite, type Site, type SiteOptions } from '../support/proxy.ts';

export const namespace = 'shop';
const listener = { portKey: 'i80', host: anyHost, fallThrough: 'namespace' } as const;

export function backend(service: string, features?: BackendFeatures): BackendRef {
  return { namespace, service, port: 80, ...(features && { features }) };
}

export function to(service: string, features?: BackendFeatures): Pick<Route, 'targets'> {
  return { targets: [{ to: { kind: 'backend', backend: backend(service, features) }, weight: 1 }] };
}

/** A route from `NAME.test` to the Service `app`. */
export function route(name: string, features: Features, rest: Partial<Route> = {}): Route {
  return {
    origin: { object: { apiVersion: 'v1', kind: 'Route', namespace, name }, rule: 0, index: 0 },
    listener,
    host: { kind: 'exact', name: `${name}.test` },
    path: { kind: 'prefix', value: '/' },
    conditions: [],
    features,
    ...to('app'),
    ...rest,
  };
}

export interface Seen {
  readonly server: string;
  readonly method: string | undefined;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Describes each request in its answer. The parameters `status`, `sleep`, `bytes` and `h.NAME` steer it. */
export function echo(server: string, log: Seen[] = []): RequestListener {
  return (incoming, response) => {
    const answer = async (): Promise<void> => {
      const { method, url = '', headers } = incoming;
      const seen = { server, method, url, headers, body: await text(incoming) };
      log.push(seen);
      const query = new URLSearchParams(url.split('?')[1]);
      if (query.has('sleep')) await delay(Number(query.get('sleep')));
      for (const [name, value] of query)
        if (name.startsWith('h.')) response.appendHeader(name.slice(2), value);
      response.writeHead(Number(query.get('status') ?? 200), { 'content-type': 'application/json' });
      response.end(JSON.stringify(seen).padEnd(Number(query.get('bytes'))));
    };
    answer().catch(() => response.destroy());
  };
}

export async function listening(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onCleanup(() => void server.close());
  return (server.address() as AddressInfo).port;
}

export const echoPort = (name: string, log?: Seen[]): Promise<number> =>
  listening(createServer(echo(name, log)));

export interface Question {
  readonly method?: string;
  readonly path?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly tls?: boolean;
}

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  readonly seen?: Seen;
}

export interface FeatureSite extends Site {
  ask(name: string, question?: Question): Promise<Answer>;
}

/** The ports of the pods of each Service. Pods are named `SERVICE-INDEX-pod`. */
export type Services = Readonly<Record<string, readonly number[]>>;

export function siteOptions(routes: readonly Route[], services: Services): SiteOptions {
  const slices = Object.entries(services).flatMap(([name, ports]) =>
    ports.map((port, index) => {
      const slice = sliceObject({ namespace, name: `${name}-${index}` }, port);
      return { ...slice, metadata: { ...slice.metadata, labels: { 'kubernetes.io/service-name': name } } };
    }),
  );
  return {
    sources: [{ name: 'features', routes: () => ({ routes, listeners: [listener], warnings: [] }) }],
    objects: {
      services: Object.keys(services).map((name) => serviceObject({ namespace, name })),
      endpointslices: slices,
    },
  };
}

/** The test is a trusted proxy, so X-Forwarded-For chooses the client's address. */
export async function featureSite(
  haproxy: Haproxy,
  options: SiteOptions,
  settings: object = {},
  ofSsl: object = {},
): Promise<FeatureSite> {
  const tlsPort = await freePort();
  const ssl = { listeners: { 'i80-tls': { bind: `127.0.0.1:${tlsPort}` } }, hsts: 'max-age=1', ...ofSsl };
  const config = { ...options.config, settings: { trustedProxies: ['127.0.0.1'], ssl, ...settings } };
  const site = await startSite(haproxy, { ...options, config });
  return { ...site, ask: (name, question = {}) => ask(question.tls ? tlsPort : site.port, name, question) };
}

export function ask(port: number, name: string, { body, tls, ...question }: Question = {}): Promise<Answer> {
  const headers = { host: `${name}.test`, ...question.headers };
  const options = {
    ...question,
    host: '127.0.0.1',
    port,
    headers,
    agent: false,
    rejectUnauthorized: false,
    maxHeaderSize: 65_536,
  };
  return new Promise((resolve, reject) => {
    const sent = (tls ? secureRequest : request)(options, (response) => {
      const answerOf = (body: string): Answer => {
        const seen = body.startsWith('{') && { seen: JSON.parse(body) as Seen };
        return { status: response.statusCode ?? 0, headers: response.headers, body, ...seen };
      };
      resolve(text(response).then(answerOf));
    });
    sent.on('error', reject);
    if ('expect' in headers) sent.on('continue', () => sent.end(body));
    else sent.end(body);
  });
}
