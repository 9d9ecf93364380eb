import type { Context } from './context.ts';
import type { Row } from './row.ts';
import type { Sibling, Value } from './value.ts';

export interface Converted<T> {
  readonly value: Value;
  readonly result: T;
}

/** Looks up the effective value of another annotation with the same prefix as the declaration `row`. */
export type SiblingOf = (row: Row, name: string) => string | undefined;

/** Converts the value of the annotation that `row` declares. `given` is the user's text, or a parsed default. @throws BadValue */
export type Conversion<T> = (
  row: Row,
  given: string | Value,
  siblingOf: SiblingOf,
  context: Context,
) => Converted<T>;

interface Known<T> extends Converted<T> {
  readonly given: string | Value;
  readonly siblings: readonly { readonly name: string; readonly text: string | undefined }[];
}

/**
 * Wraps `convert` with a cache of the last result for each annotation, since most values are defaults that repeat for every Ingress. The
 * result is reused while the value, and the other annotations that `convert` read, are the same. A result that depends on the namespace or
 * on a Kubernetes object is not cached.
 */
export function conversion<T>(
  convert: (row: Row, value: Value, sibling: Sibling, context: Context) => T,
): Conversion<T> {
  const last = new WeakMap<Row, Known<T>>();
  const convertAnew: Conversion<T> = (row, given, siblingOf, context) => {
    const { reads } = context;
    const siblings: Known<T>['siblings'][number][] = [];
    const recording: Sibling = (name) => {
      const text = siblingOf(row, name);
      siblings.push({ name, text });
      return text;
    };
    const value = typeof given === 'string' ? row.parse(given) : given;
    const known = { given, siblings, value, result: convert(row, value, recording, context) };
    if (context.reads === reads) last.set(row, known);
    return known;
  };
  return (row, given, siblingOf, context) => {
    const known = last.get(row);
    const holds = known?.given === given && (known.siblings.length === 0 || areSame(known, row, siblingOf));
    return holds ? known : convertAnew(row, given, siblingOf, context);
  };
}

function areSame({ siblings }: Known<unknown>, row: Row, siblingOf: SiblingOf): boolean {
  return siblings.every(({ name, text }) => siblingOf(row, name) === text);
}
