import type { AnnotationContent } from '@haptic/core/contract';
import { valueParser, type Value } from './value.ts';

export const OWN_PREFIX = 'haproxy-haptic.org/';

/** The declaration of one annotation, prepared for parsing its values. */
export interface Row {
  readonly name: string;
  /** Index among all declarations, sorted by name. */
  readonly position: number;
  /** Includes the trailing slash. */
  readonly prefix: string;
  readonly content: AnnotationContent;
  /** The parts of `feature`. */
  readonly field: readonly string[];
  /** Full names. */
  readonly needs: readonly string[];
  readonly unless: readonly string[];
  /** From the settings, else from the declaration. */
  readonly default: Value | undefined;
  /** @throws BadValue */
  readonly parse: (text: string) => Value;
}

export function prefixOf(name: string): string {
  return name.slice(0, name.indexOf('/') + 1);
}

/** @throws Error for an invalid pattern or default */
export function rowOf(
  name: string,
  content: AnnotationContent,
  configured: string | undefined,
  position: number,
): Row {
  const prefix = prefixOf(name);
  const full = (names: readonly string[] = []): string[] => names.map((short) => prefix + short);
  // Templates may read annotations themselves, with defaults of any form and strings of several lines.
  const isRead = content.feature ?? content.means ?? content.values ?? content.syntax ?? content.needs;
  const parse = valueParser(
    isRead === undefined && content.type === 'string' ? { ...content, type: 'text' } : content,
  );
  const declared =
    isRead === undefined || typeof content.default === 'object' ? undefined : content.default?.toString();
  const text = configured ?? declared ?? '';
  return {
    name,
    position,
    prefix,
    content,
    field: content.feature?.split('.') ?? [],
    needs: full(content.needs),
    unless: full(content.unless),
    parse,
    default: text === '' ? undefined : parse(text),
  };
}

/** The annotations of HAPTIC that a declaration names, without the prefix. */
export function targetsOf({ means, values = {} }: AnnotationContent): readonly string[] {
  return [...new Set([means ?? {}, ...Object.values(values)].flatMap(Object.keys))];
}
