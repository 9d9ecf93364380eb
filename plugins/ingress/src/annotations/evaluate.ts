import { BadValue, type OutcomeKind } from './outcome.ts';
import { OWN_PREFIX, type Row } from './row.ts';
import type { AnnotationTables } from './tables.ts';
import type { Sibling, Value } from './value.ts';

export interface Problem {
  readonly kind: OutcomeKind;
  readonly message: string;
}

export interface Evaluated<T> {
  readonly row: Row;
  /** The given value, or the default if none was given or it has a problem. */
  value?: Value | undefined;
  result?: T | undefined;
  problem?: Problem | undefined;
}

type Texts = ReadonlyMap<string, { readonly value: string }>;
type Convert<T> = (row: Row, value: Value, sibling: Sibling) => T;

export function isOn(value: Value | undefined): boolean {
  return value !== undefined && value.text !== 'false' && value.text !== 'off';
}

/**
 * Decides which annotations are in effect and with which values, by `needs`, `unless`, `required` and `default`.
 * @param texts By declared name.
 * @param defaults Rows that are in effect without being given.
 * @param convert May throw BadValue.
 */
export function evaluate<T>(
  tables: AnnotationTables,
  texts: Texts,
  defaults: readonly Row[],
  convert: Convert<T>,
): readonly Evaluated<T>[] {
  return new Evaluation(tables, texts, convert).run(defaults);
}

class Evaluation<T> {
  readonly #tables: AnnotationTables;
  readonly #texts: Texts;
  readonly #convert: Convert<T>;
  /** The visited declarations and their results, as parallel arrays: they are too few to justify a Map. */
  readonly #rows: Row[] = [];
  readonly #entries: Evaluated<T>[] = [];
  readonly #isOn = (name: string): boolean => isOn(this.#valueOf(name));

  constructor(tables: AnnotationTables, texts: Texts, convert: Convert<T>) {
    this.#tables = tables;
    this.#texts = texts;
    this.#convert = convert;
  }

  run(defaults: readonly Row[]): readonly Evaluated<T>[] {
    for (const name of this.#texts.keys()) this.#valueOf(name);
    for (const row of defaults) this.#visit(row);
    // `#entries` grows during the loop, and the new entries are visited too.
    for (const { row, value } of this.#entries)
      if (isOn(value)) for (const follower of this.#tables.followers(row.name)) this.#visit(follower);
    return this.#entries
      .filter(({ value, problem }) => value ?? problem)
      .sort((a, b) => a.row.position - b.row.position);
  }

  #valueOf(name: string): Value | undefined {
    const row = this.#tables.rows.get(name);
    return row && this.#visit(row).value;
  }

  #visit(row: Row): Evaluated<T> {
    const index = this.#rows.indexOf(row);
    if (index >= 0) return this.#entries[index]!;
    // Registered before it is evaluated, so that circular `needs` do not recurse forever.
    const entry: Evaluated<T> = { row, value: undefined, result: undefined, problem: undefined };
    this.#rows.push(row);
    this.#entries.push(entry);
    const text = this.#texts.get(row.name)?.value.trim();
    const inactive = whyInactive(row, this.#isOn);
    if (inactive === undefined) this.#decide(entry, text);
    else if (text !== undefined) entry.problem = { kind: 'inactive', message: inactive };
    return entry;
  }

  #decide(entry: Evaluated<T>, text: string | undefined): void {
    const { row } = entry;
    if (!text && !row.default && row.content.required) {
      entry.problem = { kind: 'invalid', message: `it is required with ${row.needs.find(this.#isOn)}` };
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
    const { row } = entry;
    try {
      const value = typeof given === 'string' ? row.parse(given) : given;
      entry.result = this.#convert(row, value, (short) => {
        const sibling = this.#tables.under(row.prefix, short);
        return sibling && this.#visit(sibling).value?.text;
      });
      entry.value = value;
    } catch (error) {
      if (!(error instanceof BadValue)) throw error;
      entry.problem ??= { kind: error.kind, message: error.message };
    }
  }
}

function whyInactive({ needs, unless }: Row, on: (name: string) => boolean): string | undefined {
  if (needs.length > 0 && !needs.some(on)) return `it needs ${needs.join(' or ')}`;
  const winner = unless.find(on);
  return winner === undefined ? undefined : `${winner} wins`;
}
