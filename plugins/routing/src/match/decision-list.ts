import type { ObjectRef } from '@haptic/core/contract';
import { digest } from '../model/digest.ts';
import type { MapEntry } from '../model/map-entry.ts';

/** HAProxy's buffer limits the length of a map line, so longer lists are split into parts. */
const longestPart = 12_000;

export interface DecisionList {
  readonly id: string;
  /** The map entries of the rule list and of the parts that it was split into. */
  readonly entries: readonly MapEntry[];
}

/**
 * Encodes ordered routing rules as entries of `lists.map`, keyed by digest. A long list is split into parts and refers to each as `@id`.
 */
export function decisionList(rules: readonly string[], objects: readonly ObjectRef[]): DecisionList {
  const parts = splitIntoParts(rules);
  const [only] = parts;
  if (only !== undefined && parts.length === 1) return listOf(only, objects);
  const lists = parts.map((part) => listOf(part, objects));
  const whole = decisionList(
    lists.map(({ id }) => `@${id}`),
    objects,
  );
  return { id: whole.id, entries: [...whole.entries, ...lists.flatMap(({ entries }) => entries)] };
}

function listOf(rules: readonly string[], objects: readonly ObjectRef[]): DecisionList {
  const text = rules.join(',');
  const id = digest(text);
  return { id, entries: [{ key: id, value: text, objects }] };
}

function splitIntoParts(rules: readonly string[]): readonly (readonly string[])[] {
  const parts: string[][] = [];
  let length = Infinity;
  for (const rule of rules) {
    if (length + rule.length + 1 > longestPart) {
      parts.push([]);
      length = 0;
    }
    parts.at(-1)?.push(rule);
    length += rule.length + 1;
  }
  return parts;
}
