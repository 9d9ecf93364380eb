import { redactText } from '@haptic/core/contract';
import { describeFeatures, type Route, type Target } from '@haptic/routing';

const LONGEST = 300;

export interface FeatureWords {
  /** As in the reference, such as `basicAuth`, `enforced.deny` or `backend.balance`. */
  readonly name: string;
  readonly words: string;
}

/** What the features of a target do, without secrets. */
export function featureWords(route: Route, target?: Target): readonly FeatureWords[] {
  return describeFeatures(route, target).map(({ name, value }) => {
    const text = name.startsWith('backend.') ? plain(withoutValues(value)) : value;
    const words = name.endsWith('snippet') ? 'has lines of configuration' : redactText(text);
    return { name, words: words.length > LONGEST ? `${words.slice(0, LONGEST)}…` : words };
  });
}

/** `backend.healthCheck` as `Backend health check`. */
export function featureTitle(name: string): string {
  const words = name
    .replaceAll('.', ' ')
    .replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return (words.charAt(0).toUpperCase() + words.slice(1)).replaceAll(
    /\b(?:cors|hsts|waf|tls|tcp|https|jwt|oidc)\b/gi,
    (short) => short.toUpperCase(),
  );
}

/** Parses a backend's feature. It hides header and query parameter values, which are often credentials. */
export function withoutValues(json: string): unknown {
  return JSON.parse(json, hideValue);
}

function hideValue(this: object, key: string, value: unknown): unknown {
  const isCompared = key === 'equals' || (key === 'regex' && 'text' in this);
  return isCompared || ['value', 'body', 'parameters', 'snippet'].includes(key) ? '…' : value;
}

function plain(value: unknown, isNested = false): string {
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  if (typeof value !== 'object' || value === null) return String(value);
  const parts = Array.isArray(value)
    ? value.map((one) => plain(one, true))
    : Object.entries(value).map(([key, one]) => `${key} ${plain(one, true)}`);
  return isNested ? `(${parts.join(', ')})` : parts.join(', ') || 'on';
}
