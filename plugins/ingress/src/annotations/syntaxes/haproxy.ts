import { quoted } from '@haptic/routing';
import { BadValue } from '../outcome.ts';
import { headersOf, itemsOf, parseAs } from '../value.ts';
import type { Syntax } from './syntax.ts';

const SAMPLES = new Map(
  Object.entries({
    src: 'remote_addr',
    ci: 'remote_addr',
    dst_port: 'server_port',
    fp: 'server_port',
    method: 'request_method',
    HM: 'request_method',
    path: 'uri',
    pathq: 'request_uri',
    url: 'request_uri',
    'capture.req.uri': 'request_uri',
    'pathq,url_enc': 'escaped_request_uri',
    query: 'args',
    'unique-id': 'request_id',
    ID: 'request_id',
    'uuid()': 'request_id',
    'ssl_fc,iif(https,http)': 'scheme',
    'var(req.host)': 'host',
    'var(req.path)': 'uri',
    service: 'service_name',
    namespace: 'namespace',
  }),
);

const NAMED_SAMPLES = [
  [/^(?:req\.)?f?hdr\(([\w-]+)\)$/, 'http'],
  [/^(?:req\.)?cook\(([\w.-]+)\)$/, 'cookie'],
  [/^(?:urlp|url_param)\(([\w.-]+)\)$/, 'arg'],
] as const;

/** Maps a HAProxy sample fetch to a variable. Only known fetches are allowed: others could read the proxy's secrets. */
function variableOf(sample: string): string {
  if (SAMPLES.has(sample)) return `\${${SAMPLES.get(sample)}}`;
  for (const [pattern, kind] of NAMED_SAMPLES) {
    const name = pattern.exec(sample)?.[1];
    if (name !== undefined) return `\${${kind}_${name}}`;
  }
  throw new BadValue(
    `expected an expression of hdr(NAME), cook(NAME), urlp(NAME), src, method, path, pathq, query or unique-id, got ${quoted(sample)}`,
    'unsupported',
  );
}

/** Translates a HAProxy log-format string into HAPTIC's `$variable` syntax. */
export function fromLogFormat(text: string): string {
  return text.replace(
    /\$|%%|%\[([^\]]{0,200})\]|%(ci|fp|HM|ID)\b/g,
    (found, sample?: string, alias?: string) => {
      if (found === '$') return '$$';
      return found === '%%' ? '%' : variableOf(sample ?? alias!);
    },
  );
}

/** Like `fromLogFormat`, and also translates the groups `\1` to `\9`. */
export function fromReplacement(text: string): string {
  return fromLogFormat(text).replace(/\\(\d)/g, '$$$1');
}

/** Converts a HAProxy time value, in which a number without a unit means milliseconds. */
export function fromTime(text: string): string {
  return parseAs('duration', /^\d+$/.test(text) ? `${text}ms` : text).text;
}

const HASHED = new Map([
  ['source', 'src'],
  ['uri', 'path'],
  ['uri path-only', 'path'],
  ['uri whole', 'pathq'],
]);

/** Parsers for HAProxy's own syntax, which haproxy-ingress and haproxytech accept in annotations. */
export const haproxySyntaxes: Readonly<Record<string, Syntax>> = {
  'haproxy-time': ({ text }) => fromTime(text),
  'haproxy-time-in-seconds': ({ text }) =>
    String(Math.floor(Number(parseAs('duration', fromTime(text)).parsed) / 1000)),
  'haproxy-samples': (value) => itemsOf(value).map(variableOf).join('\n'),
  'haproxy-format': ({ text }) => fromLogFormat(text),
  'haproxy-headers': (headers) =>
    headersOf(headers)
      .map(({ name, value }) => `${name}: ${fromLogFormat(value.replace(/^(["'])(.*)\1$/, '$2'))}`)
      .join('\n'),
  'haproxy-balance'({ text }) {
    const plain = text.replace('static-rr', 'roundrobin').replace(/^random\(\d+\)$/, 'random');
    if (/^(?:roundrobin|leastconn|first|random)$|^uri .*\d/.test(plain)) return plain;
    const sample = HASHED.get(text) ?? text.replace(/^url_param (\S+)$/, 'urlp($1)').replace(/^hash /, '');
    return { 'balance-hash': variableOf(sample) };
  },
};
