import { didYouMean } from '@haptic/core/contract';
import { quoted, type Text, type Variable } from '@haptic/routing';
import { serviceNameOf, servicePortOf, type Context } from '../context.ts';
import { BadValue } from '../outcome.ts';

/** The variables allowed in annotation values. They have nginx's names, which most users know. */
const VARIABLES = new Map<string, Variable | ((context: Context) => string)>([
  ['scheme', { from: 'scheme' }],
  ['pass_access_scheme', { from: 'scheme' }],
  ['host', { from: 'host' }],
  ['server_name', { from: 'host' }],
  ['best_http_host', { from: 'header', name: 'host' }],
  ['server_port', { from: 'port' }],
  ['pass_port', { from: 'port' }],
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
  ['service_name', ({ subject }) => serviceNameOf(subject)],
  ['service_port', ({ subject }) => servicePortOf(subject) ?? ''],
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
  const known = VARIABLES.get(word) ?? requestVariable(word);
  if (known !== undefined) return typeof known === 'function' ? known(context) : known;
  throw new BadValue(
    `expected a variable such as $host, $request_uri or $http_NAME, got ${quoted(`$${word}`)}${didYouMean(word, VARIABLES.keys())}`,
  );
}

/** Resolves a variable name, given without `$`, to the part of the request that it reads. */
export function requestVariable(word: string): Variable | undefined {
  const known = VARIABLES.get(word);
  if (typeof known === 'object') return known;
  if (/^\d$/.test(word)) return { from: 'group', index: Number(word) };
  const [, kind, name = ''] = /^(http|cookie|arg|var)_(.+)$/.exec(word) ?? [];
  if (kind === 'http') return { from: 'header', name: name.replaceAll('_', '-').toLowerCase() };
  if (kind === 'var') return { from: 'variable', name };
  return kind === undefined ? undefined : { from: kind === 'arg' ? 'parameter' : 'cookie', name };
}

/** Formats parsed text as an annotation value: variables become `$name` or `${name}`, and a dollar sign becomes `$$`. */
export function writeVariables(text: Text): string {
  return [text].flat().reduceRight<string>((rest, part) => {
    if (typeof part === 'string') return part.replaceAll('$', () => '$$') + rest;
    const name = nameOf(part);
    const needsBraces = part.from !== 'search' && (/\W/.test(name) || /^\w/.test(rest));
    return `$${needsBraces ? `{${name}}` : name}${rest}`;
  }, '');
}

function nameOf(part: Variable): string {
  if (part.from === 'group') return String(part.index);
  if (part.from === 'header') return `http_${part.name.replaceAll('-', '_')}`;
  if ('name' in part)
    return `${{ cookie: 'cookie', parameter: 'arg', variable: 'var' }[part.from]}_${part.name}`;
  return VARIABLES.entries().find(
    ([, known]) => typeof known === 'object' && known.from === part.from && known.escape === part.escape,
  )![0];
}
