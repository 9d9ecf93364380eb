import { quoted } from '@haptic/routing';
import { dataOf, type Context } from '../context.ts';
import { BadValue, type Spelling } from '../outcome.ts';
import { escapeRegex, itemsOf } from '../value.ts';
import { fromReplacement, fromTime } from './haproxy.ts';
import type { Syntax } from './syntax.ts';

function patternFile(name: string, context: Context): readonly string[] {
  const { patternFiles } = context.settings;
  if (patternFiles === '')
    throw new BadValue('settings.annotations.patternFiles names no ConfigMap', 'missing');
  const text = dataOf(context.named('ConfigMap', patternFiles, true)).get(name);
  if (text === undefined)
    throw new BadValue(`ConfigMap ${patternFiles} has no key ${quoted(name)}`, 'missing');
  return text.replace(/#.*/g, '').match(/\S+/g) ?? [];
}

function routeAcl(text: string): Spelling {
  const [, total, weight] = /^rand\((\d+)\) lt (\d+)$/.exec(text) ?? [];
  if (total && weight) return { canary: 'true', 'canary-weight': weight, 'canary-weight-total': total };
  const [, sample, name = '', value] =
    /^(?:req\.)?(hdr|cook|cookie)\(([\w.-]+)\) (?:-m found|(?:-m str )?([\w.][\w.-]*))$/.exec(text) ?? [];
  if (sample === undefined) {
    throw new BadValue(
      `expected "rand(N) lt M", or hdr(NAME) or cook(NAME) with a value or "-m found", got ${quoted(text)}`,
      'unsupported',
    );
  }
  const pattern = value === undefined ? '.*' : escapeRegex(value);
  return {
    'match-headers-regex':
      sample === 'hdr'
        ? `${name}: ^${pattern}$`
        : `Cookie: (^|[;,] *)${escapeRegex(name)}=${pattern}([;,]|$)`,
  };
}

export const haproxytechSyntaxes: Readonly<Record<string, Syntax>> = {
  'haproxytech-networks': (value, _, context) =>
    itemsOf(value)
      .flatMap((item) =>
        item.startsWith('patterns/') ? patternFile(item.slice('patterns/'.length), context) : item,
      )
      .join(', '),
  'upper-case': ({ text }) => text.toUpperCase(),
  'haproxytech-realm': ({ text }) => text.replaceAll(' ', '-'),
  'haproxytech-rate': ({ text }, sibling) => `${text}/${fromTime(sibling('rate-limit-period') ?? '1s')}`,
  'haproxytech-redirect': ({ text }) => (text.includes('://') ? text : `http://${text}`),
  'haproxytech-route-acl': ({ text }) => routeAcl(text),
  'haproxytech-rewrites': (value) =>
    itemsOf(value)
      .map((line) => {
        const [path = '', regex = '(.*)'] = line.split(/ +/).toReversed();
        return `${regex} ${fromReplacement(path)}`;
      })
      .join('\n'),
  'haproxytech-check'({ text }) {
    const [first = '', uri] = text.split(/ +/);
    const host = /Host:[\\ ]*([\w.-]+)/i.exec(text)?.[1];
    return {
      'health-check-path': uri ?? first,
      'health-check-method': uri === undefined ? 'OPTIONS' : first,
      ...(host && { 'health-check-host': host }),
    };
  },
};
