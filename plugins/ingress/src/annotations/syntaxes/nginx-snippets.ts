import { quoted, type Rule } from '@haptic/routing';
import { translateSnippet, type SnippetLine, type SnippetPlace } from '../../nginx-snippets/index.ts';
import { servicePortOf, type Context } from '../context.ts';
import { writeRules } from '../readers/rules.ts';
import { writeVariables } from '../readers/variables.ts';
import { Translated, type Syntax, type Verdict } from './syntax.ts';

const ANNOTATIONS = { location: 'rules', server: 'host-rules', auth: 'auth-set-headers' } as const;
const GRAVEST_FIRST = ['unsupported', 'differs', 'exact'] as const;
/** How many lines of a snippet an Event names. `haptic migrate` shows all. */
const NAMED_LINES = 3;

function snippet(place: SnippetPlace): Syntax {
  return ({ text }, _, context) => {
    const { rules, spelling, lines } = translateSnippet(text, place, constantsOf(text, context));
    const verdict = verdictOf(lines);
    // Translate to "respond 503", so that a migrated Ingress fails closed instead of losing an access check.
    if (verdict.closes)
      return new Translated({ [place === 'server' ? 'host-rules' : 'rules']: 'respond 503' }, verdict);
    const written = place === 'auth' ? headerLines(rules) : writeRules(rules);
    return new Translated({ ...spelling, ...(written && { [ANNOTATIONS[place]]: written }) }, verdict);
  };
}

function verdictOf(lines: readonly SnippetLine[]): Verdict {
  const kind = GRAVEST_FIRST.find((one) => lines.some((line) => line.kind === one)) ?? 'unneeded';
  const closes = lines.some((line) => line.closes);
  const named = lines
    .filter((line) => line.kind === kind && line.closes === closes && line.message !== '')
    .map(({ line, text, message }) => `line ${line}, ${quoted(text)}: ${message}`);
  const more = named.length > NAMED_LINES ? [`${named.length - NAMED_LINES} more lines`] : [];
  return { kind, closes, lines, message: [...named.slice(0, NAMED_LINES), ...more].join('; ') };
}

function headerLines(rules: readonly Rule[]): string {
  return rules
    .flatMap(({ action }) => (action.kind === 'headers' && action.request) || [])
    .map((edit) => `${edit.name}: ${edit.kind === 'remove' ? '' : writeVariables(edit.value)}`)
    .join('\n');
}

/**
 * Values of nginx variables such as `$namespace`. Reads the Ingress only if the snippet uses one, because a translation that has read its
 * Ingress cannot be cached for other Ingresses.
 */
function constantsOf(text: string, context: Context): Record<string, string> {
  if (!/\$\{?(namespace|ingress_name|service_)/.test(text)) return {};
  const { ingress, service } = context.subject;
  const port = servicePortOf(context.subject);
  return {
    namespace: context.namespace,
    ingress_name: ingress.metadata.name,
    service_name: service?.metadata.name ?? '',
    ...(port !== undefined && { service_port: port }),
  };
}

export const snippetSyntaxes: Readonly<Record<string, Syntax>> = {
  'nginx-location-snippet': snippet('location'),
  'nginx-server-snippet': snippet('server'),
  'nginx-auth-snippet': snippet('auth'),
};
