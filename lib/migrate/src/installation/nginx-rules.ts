import type { Json, JsonObject } from '@haptic/core/contract';
import { escapeRegex, OWN_PREFIX, translateSnippet } from '@haptic/ingress';
import { featuresProblem, isWellFormedRegex, type Features } from '@haptic/routing';
import { textsAt } from '../fields.ts';
import { became, combined, lost, setting, unsupported, type Carried } from './carried.ts';
import { findNamed } from './installation.ts';
import { commas, type Translator } from './old-settings.ts';

// Keys of ingress-nginx that become features of all routes. Refusals are enforced. Headers are default rules, which stay beside the
// rules of an Ingress and run first, so that the Ingress has the last word as in nginx.

/** Several patterns share one rule up to this length. */
const LONGEST_REGEX = 1000;

export function features(scope: 'enforced' | 'defaults', own: Features, difference?: string): Carried {
  const problem = featuresProblem(own);
  if (problem !== undefined) return { kind: 'invalid', message: problem, closes: scope === 'enforced' };
  const [name, value] = Object.entries(own)[0]!;
  return setting(`features.${scope}.${name}`, value as Json, difference);
}

/** Refuses requests by a header, as a `map` of nginx does: `~` and `~*` begin an expression, and other texts are whole values. */
export function blocksBy(header: string): Translator {
  return (value) => {
    const patterns = commas(value).map((item) => {
      const [, kind, text = ''] = /^(~\*?)?(.*)$/s.exec(item.replace(/^(["'])(.*)\1$/s, '$2'))!;
      return kind === undefined ? `(?i:^${escapeRegex(text)}$)` : `(?${kind === '~*' ? 'i' : ''}:${text})`;
    });
    const wrong = patterns.find((pattern) => !isWellFormedRegex(pattern));
    if (wrong !== undefined) return lost(`${wrong} is no regular expression`);
    const packed = patterns.reduce<string[]>((all, pattern) => {
      const joined = `${all.at(-1)}|${pattern}`;
      return all.length > 0 && joined.length <= LONGEST_REGEX
        ? all.with(all.length - 1, joined)
        : [...all, pattern];
    }, []);
    const rules = packed.map((regex) => ({
      when: [{ text: [{ from: 'header', name: header } as const], regex }],
      action: { kind: 'respond', status: 403 } as const,
    }));
    return features('enforced', { rules });
  };
}

export function hidesHeaders(names: readonly string[]): Carried {
  const response = names.map((name) => ({ kind: 'remove', name }) as const);
  return features('defaults', { rules: [{ when: [], action: { kind: 'headers', response } }] });
}

/** A key that names a ConfigMap of headers. @param line The directive that ingress-nginx writes for one header */
export function headersFrom(line: (name: string, value: string) => string): Translator {
  return (reference, { inventory }) => {
    const configMap = findNamed(inventory, 'ConfigMap', reference);
    if (configMap === undefined)
      return { kind: 'missing', message: 'there is no such ConfigMap among the objects read' };
    const lines = Object.entries(textsAt(configMap, 'data')).map(([name, value]) => line(name, value.trim()));
    return snippet(lines.join('\n'), 'location');
  };
}

/** Lines of nginx for all servers or locations. */
export function snippet(text: string, place: 'server' | 'location'): Carried {
  const { spelling, lines, ...translated } = translateSnippet(text, place);
  const rules = translated.rules.map(({ inherited: _inherited, ...rule }) => rule);
  if (rules.some(({ action }) => ['rewrite', 'reroute', 'skipAuth'].includes(action.kind)))
    return lost(
      'as a rule of all routes, it could skip the checks of an Ingress; move it into the Ingresses that need it',
    );
  const defaults = Object.fromEntries(
    Object.entries(spelling).map(([name, value]) => [OWN_PREFIX + name, value]),
  );
  const own = rules.length > 0 ? features('defaults', { rules }) : undefined;
  if (own?.kind === 'invalid') return { ...own, closes: true };
  const settings: JsonObject = combined([
    own?.settings,
    Object.keys(defaults).length > 0 ? { annotations: { defaults } } : {},
  ]);
  const told = (kind: string): string =>
    lines
      .filter((one) => one.kind === kind && !one.message.startsWith('belongs to'))
      .map((one) => `${one.text.slice(0, 60)} (${one.message})`)
      .join('; ');
  const closes = lines.some((one) => one.closes || one.weakens === true);
  if (closes || told('unsupported'))
    return { ...unsupported(told('unsupported') || told('differs')), closes, settings };
  return { ...became('settings.features.defaults', told('differs')), settings };
}
