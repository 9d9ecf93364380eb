import type { Json } from '@haptic/core/contract';
import { escapeRegex } from '@haptic/ingress';
import { featuresProblem, isWellFormedRegex, type Features } from '@haptic/routing';
import { setting, weakened, type Carried } from '../carried.ts';
import { commas, type Translator } from '../old-settings.ts';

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
    const packed = patterns.filter(isWellFormedRegex).reduce<string[]>((all, pattern) => {
      const joined = `${all.at(-1)}|${pattern}`;
      return all.length > 0 && joined.length <= LONGEST_REGEX
        ? all.with(all.length - 1, joined)
        : [...all, pattern];
    }, []);
    const rules = packed.map((regex) => ({
      when: [{ text: [{ from: 'header', name: header } as const], regex }],
      action: { kind: 'respond', status: 403 } as const,
    }));
    const carried = features('enforced', { rules });
    if (wrong === undefined) return carried;
    return {
      ...(rules.length > 0 && carried),
      ...weakened(`${wrong} is no regular expression, and is left out`),
    };
  };
}

export function hidesHeaders(names: readonly string[]): Carried {
  const response = names.map((name) => ({ kind: 'remove', name }) as const);
  return features('defaults', { rules: [{ when: [], action: { kind: 'headers', response } }] });
}
