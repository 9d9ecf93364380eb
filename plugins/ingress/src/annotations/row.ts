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
  /** The path of the `Model` field that the annotation sets, as segments. Empty if the declaration has no `feature`. */
  readonly field: readonly string[];
  /** `content.appliesTo` in lower case. */
  readonly kinds: readonly string[];
  /** The annotations without which this one has no effect. `AnnotationTables` fills `needs`, `unless` and `followers`. */
  readonly needs: Row[];
  readonly unless: Row[];
  /** The annotations that list this one in `needs` and are required or have a default. Switching this one on evaluates them too. */
  readonly followers: Row[];
  /** The default value: from the settings, else from the declaration. */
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
  // An annotation that only templates read, and this plugin does not, may have several lines as a `string`, and its declared default is not
  // parsed.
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
    prefix: prefixOf(name),
    content,
    field: content.feature?.split('.') ?? [],
    kinds: content.appliesTo.map((kind) => kind.toLowerCase()),
    needs: [],
    unless: [],
    followers: [],
    parse,
    default: text === '' ? undefined : parse(text),
  };
}

/** The HAPTIC annotations that a declaration translates to, without the prefix. */
export function targetsOf({ means, values = {} }: AnnotationContent): readonly string[] {
  return [...new Set([means ?? {}, ...Object.values(values)].flatMap(Object.keys))];
}
