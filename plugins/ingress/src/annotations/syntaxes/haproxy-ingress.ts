import { quoted } from '@haptic/routing';
import { BadValue, type Spelling } from '../outcome.ts';
import { itemsOf } from '../value.ts';
import { fromLogFormat, fromReplacement } from './haproxy.ts';
import type { Syntax } from './syntax.ts';

const VERSIONS = ['TLSv1.0', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'];

/** Translates the options of a `bind` or `server` line into the lowest and highest TLS version that they allow. */
function tlsVersions(prefix: string): Syntax {
  return ({ text }) => {
    let left = VERSIONS;
    for (const [option] of text.matchAll(/ssl-m(?:in|ax)-ver +\S+|\S+/g)) {
      if (option === 'no-sslv3' || option === 'no-tls-tickets') continue;
      const [, word, minor] =
        /^(no-|force-|ssl-min|ssl-max)(?:tlsv1|-ver +TLSv1\.)([0-3])$/.exec(option) ?? [];
      if (word === undefined)
        throw new BadValue(
          `expected ssl-min-ver, ssl-max-ver, no-tlsv1N or force-tlsv1N, got ${quoted(option)}`,
        );
      const named = `TLSv1.${minor}`;
      left = left.filter(
        (one) =>
          ({
            'no-': one !== named,
            'force-': one === named,
            'ssl-min': one >= named,
            'ssl-max': one <= named,
          })[word],
      );
    }
    if (left.length === 0) throw new BadValue('expected options that leave a version of TLS');
    return {
      ...((left[0] !== VERSIONS[0] || text.includes('ssl-min')) && { [`${prefix}-min-version`]: left[0]! }),
      ...(left.at(-1) !== VERSIONS.at(-1) && { [`${prefix}-max-version`]: left.at(-1)! }),
    };
  };
}

const COOKIE_WORDS = new Map(
  Object.entries({
    httponly: 'cookie-http-only',
    secure: 'cookie-secure',
    maxidle: 'cookie-max-idle',
    maxlife: 'cookie-max-life',
    domain: 'cookie-domain',
    'attr samesite': 'cookie-same-site',
    'attr max-age': 'cookie-max-age',
    'attr path': 'cookie-path',
  }),
);

function cookieKeywords(text: string): Spelling {
  const spelling: Record<string, string> = { 'cookie-http-only': 'false', 'cookie-secure': 'false' };
  const options = new Set<string>();
  const plain = text.replaceAll('"', '').replace(/ +/g, ' ');
  for (const [whole, word = whole, argument = 'true'] of plain.matchAll(
    /(maxidle|maxlife|domain|attr [\w-]+)[ =](\S+)|\S+/g,
  )) {
    const name = COOKIE_WORDS.get(word.toLowerCase());
    if (name !== undefined)
      spelling[name] = word.startsWith('max') ? argument.replace(/\d$/, '$&s') : argument;
    else if (/^(?:indirect|nocache|postonly|preserve)$/.test(word)) options.add(word);
    else
      throw new BadValue(
        `expected indirect, nocache, postonly, preserve, ${[...COOKIE_WORDS.keys()].join(', ')}, got ${quoted(word)}`,
      );
  }
  return { ...spelling, 'cookie-options': [...options].join(', ') || '-' };
}

export const haproxyIngressSyntaxes: Readonly<Record<string, Syntax>> = {
  'haproxy-bind-versions': tlsVersions('ssl'),
  'haproxy-server-versions': tlsVersions('backend-tls'),
  'haproxy-cookie-keywords'({ text }, sibling) {
    const all = sibling('session-cookie-preserve') === 'true' ? `${text} preserve` : text;
    // HAProxy supports these cookie options only in `insert` mode.
    return cookieKeywords(
      sibling('session-cookie-strategy') === 'insert'
        ? all
        : all.replace(/\b(?:indirect|nocache|preserve)\b/g, ''),
    );
  },
  'haproxy-ingress-rewrite': ({ text }, sibling) =>
    sibling('path-type') === 'regex' ? { 'rewrite-path': fromReplacement(text) } : text,
  'haproxy-ingress-auth-url'({ text }, _, context) {
    const [, namespace, name, rest] =
      /^(?:svc|service):\/\/(?:([a-z0-9-]+)\/)?([a-z0-9-]+)(:\d+(?:\/.*)?)$/.exec(text) ?? [];
    return fromLogFormat(
      name === undefined ? text : `http://${name}.${namespace ?? context.namespace}.svc${rest}`,
    );
  },
  'haproxy-ingress-oauth-headers': (value) =>
    itemsOf(value)
      .map((item) => {
        const [name = '', source = name] = item.split(':');
        const from =
          source === 'auth_response_email'
            ? 'X-Auth-Request-Email'
            : source.replace(/^(?:req\.)?auth_response_header\./, '');
        return `${name}: ${from.replaceAll('_', '-')}`;
      })
      .join('\n'),
  'haproxy-ingress-hsts'(_, sibling) {
    const flag = (name: string, word: string): string => (sibling(name) === 'true' ? `; ${word}` : '');
    return `max-age=${sibling('hsts-max-age') ?? 15_768_000}${flag('hsts-include-subdomains', 'includeSubDomains')}${flag('hsts-preload', 'preload')}`;
  },
  'haproxy-ingress-ssl-redirect': (_, sibling) =>
    sibling('ssl-always-add-https') === 'true' && sibling('ssl-always-follow-redirect') !== 'false'
      ? 'always'
      : 'certificate',
  'haproxy-ingress-origins': ({ text }, sibling) =>
    text === '*' && sibling('cors-allow-origin-regex') ? '-' : text,
  'before-colon': ({ text }) => text.split(':')[0]!,
};
