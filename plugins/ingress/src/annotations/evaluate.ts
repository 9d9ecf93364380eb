import type { Context } from './context.ts';
import type { Conversion, SiblingOf } from './conversion.ts';
import { BadValue, type OutcomeKind } from './outcome.ts';
import { OWN_PREFIX, type Row } from './row.ts';
import type { AnnotationTables } from './tables.ts';
import type { Value } from './value.ts';

export interface Problem {
  readonly kind: OutcomeKind;
  readonly message: string;
  /** True if the rest of the value is in effect. */
  readonly isPartial?: boolean;
}

export interface Evaluated<T> {
  readonly row: Row;
  /** Undefined if the annotation is not given. */
  text?: string | undefined;
  /** The given value, or the default if none was given or it has a problem. */
  value?: Value | undefined;
  result?: T | undefined;
  problem?: Problem | undefined;
}

interface Entry<T> extends Evaluated<T> {
  isVisited: boolean;
}

export function isOn(value: Value | undefined): boolean {
  return value !== undefined && value.text !== 'false' && value.text !== 'off';
}

/** Decides which annotations take effect and with which values, by their declared `needs`, `unless`, `required` and `default`. */
export class Evaluation<T> {
  readonly #tables: AnnotationTables;
  readonly #convert: Conversion<T>;
  readonly #context: Context;
  /** The annotations to evaluate, in the order in which they were added. */
  readonly #queue: Entry<T>[] = [];
  /** The entries of `#queue`, sorted by name, for lookups and for the result. They are too few to justify a Map. */
  readonly #sorted: Entry<T>[] = [];
  readonly #isOn = (row: Row): boolean => isOn(this.#valueOf(row));
  readonly #siblingOf: SiblingOf = ({ prefix }, short) => {
    const row = this.#tables.under(prefix, short);
    return row && this.#valueOf(row)?.text;
  };

  constructor(tables: AnnotationTables, convert: Conversion<T>, context: Context) {
    this.#tables = tables;
    this.#convert = convert;
    this.#context = context;
  }

  /** Finds or adds the evaluation state of an annotation. Set its `text` to the user's value before `run`, or the default applies. */
  entryOf(row: Row): Entry<T> {
    const sorted = this.#sorted;
    let at = sorted.length;
    while (at > 0 && sorted[at - 1]!.row.position >= row.position) at -= 1;
    if (at < sorted.length && sorted[at]!.row === row) return sorted[at]!;
    const entry = {
      row,
      text: undefined,
      value: undefined,
      result: undefined,
      problem: undefined,
      isVisited: false,
    };
    for (let to = this.#queue.push(entry) - 1; to > at; to -= 1) sorted[to] = sorted[to - 1]!;
    return (sorted[at] = entry);
  }

  /** Evaluates all annotations. Returns those that have a value or a problem, sorted by name. */
  run(): readonly Evaluated<T>[] {
    // `#queue` grows during the loop, and the new entries are visited too.
    for (const entry of this.#queue) {
      this.#visit(entry);
      const { followers } = entry.row;
      if (followers.length > 0 && isOn(entry.value)) for (const follower of followers) this.entryOf(follower);
    }
    return this.#sorted.filter(({ value, problem }) => value ?? problem);
  }

  #valueOf(row: Row): Value | undefined {
    const entry = this.entryOf(row);
    this.#visit(entry);
    return entry.value;
  }

  #visit(entry: Entry<T>): void {
    if (entry.isVisited) return;
    // Set first, so that circular `needs` do not recurse forever.
    entry.isVisited = true;
    const inactive = whyInactive(entry.row, this.#isOn);
    if (inactive === undefined) this.#decide(entry, entry.text?.trim());
    else if (entry.text !== undefined) entry.problem = { kind: 'inactive', message: inactive };
  }

  #decide(entry: Evaluated<T>, text: string | undefined): void {
    const { row } = entry;
    if (!text && !row.default && row.content.required) {
      entry.problem = { kind: 'invalid', message: `it is required with ${row.needs.find(this.#isOn)?.name}` };
    } else if (text === '') {
      // Other controllers treat an empty value as unset, and Helm charts rely on that. It is an error only in HAPTIC's own annotations.
      entry.problem = {
        kind: row.prefix === OWN_PREFIX ? 'invalid' : 'inactive',
        message: 'its value is empty',
      };
    } else if (text !== undefined) this.#attempt(entry, text);
    if (entry.value === undefined && row.default !== undefined) this.#attempt(entry, row.default);
  }

  #attempt(entry: Evaluated<T>, given: string | Value): void {
    try {
      const { value, result } = this.#convert(entry.row, given, this.#siblingOf, this.#context);
      entry.result = result;
      entry.value = value;
    } catch (error) {
      if (!(error instanceof BadValue)) throw error;
      entry.problem ??= { kind: error.kind, message: error.message };
    }
  }
}

function whyInactive({ needs, unless }: Row, on: (row: Row) => boolean): string | undefined {
  if (needs.length > 0 && !needs.some(on)) return `it needs ${needs.map(({ name }) => name).join(' or ')}`;
  const winner = unless.find(on);
  return winner === undefined ? undefined : `${winner.name} wins`;
}
