import { didYouMean } from '@haptic/core/contract';
import { quoted, type Text, type Variable } from '@haptic/routing';
import type { Context } from '../context.ts';
import { BadValue } from '../outcome.ts';

/** The names are those of nginx, which most users know. */
const VARIABLES = new Map<string, Variable | ((context: Context) => string)>([
  ['scheme', { from: 'scheme' }],
  ['pass_access_scheme', { from: 'scheme' }],
  ['host', { from: 'host' }],
  ['server_name', { from: 'host' }],
  ['best_http_host', { from: 'header', name: 'host' }],
  ['server_port', { from: 'port' }],
  ['request_method', { from: 'method' }],
  ['request_uri', { from: 'uri' }],
  ['escaped_request_uri', { from: 'uri', escape: true }],
  ['uri', { from: 'path' }],
  ['fastcgi_script_name', { from: 'path' }],
  ['args', { from: 'query' }],
  ['query_string', { from: 'query' }],
  ['is_args$args', { from: 'search' }],
  ['remote_addr', { from: 'source' }],
  ['binary_remote_addr', { from: 'source' }],
  ['request_id', { from: 'requestId' }],
  ['req_id', { from: 'requestId' }],
  ['namespace', ({ namespace }) => namespace],
  ['ingress_name', ({ subject }) => subject.ingress.metadata.name],
  ['service_name', ({ subject }) => subject.service?.metadata.name ?? ''],
]);

/** Parses text with `$name`, `${name}` and groups `$0` to `$9`. `$$` is a dollar sign. @throws BadValue */
export function withVariables(text: string, context: Context): Text {
  if (!text.includes('$')) return text;
  const parts = text
    .split(/\$(\$|\d|is_args\$args|[A-Za-z_]\w*|\{[\w.-]+\})/)
    .map((part, index) =>
      index % 2 === 0 || part === '$' ? part : variable(part.replace(/[{}]/g, ''), context),
    )
    .filter((part) => part !== '');
  return parts.every((part) => typeof part === 'string') ? parts.join('') : parts;
}

function variable(word: string, context: Context): string | Variable {
  const known = VARIABLES.get(word);
  if (known !== undefined) return typeof known === 'function' ? known(context) : known;
  if (/^\d$/.test(word)) return { from: 'group', index: Number(word) };
  const [, kind, name = ''] = /^(http|cookie|arg)_(.+)$/.exec(word) ?? [];
  if (kind === 'http') return { from: 'header', name: name.replaceAll('_', '-').toLowerCase() };
  if (kind !== undefined) return { from: kind === 'arg' ? 'parameter' : 'cookie', name };
  throw new BadValue(
    `expected a variable such as $host, $request_uri or $http_NAME, got ${quoted(`$${word}`)}${didYouMean(word, VARIABLES.keys())}`,
  );
}
