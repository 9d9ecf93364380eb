import { digest } from '../model/digest.ts';
import type { BackendRef } from '../model/route.ts';
import type { Callee, Text, Variable } from './model.ts';

/** The destination of a request that HAProxy itself sends, such as an auth request. */
export interface Call {
  readonly backend?: BackendRef;
  /** The namespace in a URL such as `http://auth.team.svc`. Absent for a backend reference, which the route's plugin has checked. */
  readonly namespace?: string;
  /** A server outside the cluster. */
  readonly external?: { readonly scheme: Text; readonly name: Text; readonly port?: number };
  /** Tells the calls to one host apart, if HAPTIC may serve that host itself: a digest of the path, and of `byOperator`. */
  readonly served?: string;
  readonly byOperator?: true;
  /** See `Callee.hosts`. */
  readonly hosts?: string;
  readonly host: Text;
  readonly uri: Text;
}

const requestHost: Exclude<Text, string> = [{ from: 'host' }];
/** Placeholders for variables while a URL is parsed. Users' text cannot contain these control characters. */
const marks = { scheme: '\x01', host: '\x02', path: '\x03', other: '\x04' };
const origin =
  /^(https?|\x01):\/\/([a-z0-9.-]{1,253}|\[[0-9a-f:]+\]|\x02)(?::([1-9]\d{0,4}))?(?=[/?\x03]|$)/i;
const serviceHost = /^([a-z0-9](?:[a-z0-9-]*[a-z0-9])?)\.([a-z0-9](?:[a-z0-9-]*[a-z0-9])?)\.svc(?:\.|$)/;

/** Resolves the destination of a subrequest, e.g. for auth. Undefined for a URL that is invalid, or whose server a client could choose. */
export function callOf(callee: Callee): Call | undefined {
  if ('backend' in callee) {
    const { backend, host = [{ from: 'header', name: 'host' }], uri = [{ from: 'uri' }] } = callee;
    return { backend, host, uri };
  }
  const parts = typeof callee.url === 'string' ? [callee.url] : callee.url;
  const [start, scheme = '', name = '', port] = origin.exec(parts.map(marked).join('')) ?? [];
  if (start === undefined || Number(port) > 65_535) return undefined;
  const host = [...(name === marks.host ? requestHost : [name]), port === undefined ? '' : `:${port}`];
  const server = serverOf(
    scheme.toLowerCase(),
    name.toLowerCase(),
    port === undefined ? undefined : Number(port),
  );
  const uri = partsAfter(parts, start.length);
  const { byOperator } = callee;
  const mayBeServed = server.external && !callee.direct && [undefined, '80', '443'].includes(port);
  return {
    ...server,
    ...(mayBeServed && {
      served: digest(`${byOperator ?? false} ${hasVariablePath(uri)} ${fixedPath(uri)}`),
    }),
    ...(mayBeServed && name === marks.host && callee.hosts !== undefined && { hosts: callee.hosts }),
    ...(byOperator && { byOperator }),
    host: callee.host ?? joined(host),
    uri: joined(uri),
  };
}

/** The name by which Lua looks up the route of a call. That of a pattern is reserved in DNS, since older copies of calls.lua resolve it. */
export function serverName({ external, hosts }: Call): Text | undefined {
  return hosts === undefined ? external?.name : `${hosts}.invalid`;
}

/** Parts without a variable as one text, which Lua need not put together for each call. */
function joined(text: Text): Text {
  return typeof text !== 'string' && text.every((part) => typeof part === 'string') ? text.join('') : text;
}

export function hasVariablePath(uri: Text): boolean {
  return /^[^?]*[\x01-\x04]/.test([uri].flat().map(marked).join(''));
}

/** The whole segments at the start of a URI that no client can change. */
export function fixedPath(uri: Text): string {
  const [, path = '', next] = /^([^?\x01-\x04]*)(.?)/.exec([uri].flat().map(marked).join(''))!;
  const isWhole = next === '' || next === '?' || next === marks.path;
  return (isWhole ? path : path.replace(/[^/]*$/, '')) || '/';
}

function serverOf(scheme: string, name: string, port: number | undefined): Omit<Call, 'host' | 'uri'> {
  const [, service, namespace] = serviceHost.exec(name) ?? [];
  if (service !== undefined && namespace !== undefined) {
    const tls = scheme === 'https' && { features: { tls: { sni: name } } };
    return { namespace, backend: { namespace, service, port: port ?? (tls ? 443 : 80), ...tls } };
  }
  return {
    external: {
      scheme: scheme === marks.scheme ? [{ from: 'scheme' }] : scheme,
      name: name === marks.host ? requestHost : name.replace(/[[\]]|(?<=.)\.$/g, ''),
      ...(port !== undefined && { port }),
    },
  };
}

function marked(part: string | Variable): string {
  if (typeof part === 'string') return part;
  if (part.from === 'scheme' || part.from === 'host') return marks[part.from];
  if (part.from === 'search') return '?';
  if (part.from === 'header' && part.name.toLowerCase() === 'host') return marks.host;
  return part.from === 'uri' || part.from === 'path' ? marks.path : marks.other;
}

function partsAfter(parts: Exclude<Text, string>, length: number): Text {
  let offset = 0;
  return parts.flatMap((part) => {
    const skipped = Math.max(0, length - offset);
    offset += marked(part).length;
    if (offset <= length) return [];
    return typeof part === 'string' ? part.slice(skipped) : part;
  });
}
