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
  value?: Value;
  result?: T;
  problem?: Problem;
}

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
  texts: ReadonlyMap<string, { readonly value: string }>,
  defaults: readonly Row[],
  convert: (row: Row, value: Value, sibling: Sibling) => T,
): readonly Evaluated<T>[] {
  const all = new Map<string, Evaluated<T>>();
  const on = (name: string): boolean => isOn(visit(name)?.value);

  function visit(name: string): Evaluated<T> | undefined {
    const known = all.get(name);
    const row = known ? undefined : tables.rows.get(name);
    if (row === undefined) return known;
    // Registered before it is evaluated, so that circular `needs` do not recurse forever.
    const entry: Evaluated<T> = { row };
    all.set(name, entry);
    const text = texts.get(name)?.value.trim();
    const inactive = whyInactive(row, on);
    if (inactive === undefined) decide(entry, text);
    else if (text !== undefined) entry.problem = { kind: 'inactive', message: inactive };
    return entry;
  }

  function decide(entry: Evaluated<T>, text: string | undefined): void {
    const { row } = entry;
    if (!text && !row.default && row.content.required) {
      entry.problem = { kind: 'invalid', message: `it is required with ${row.needs.find(on)}` };
    } else if (text === '') {
      // Other controllers take an empty value for none, and charts rely on that.
      entry.problem = {
        kind: row.prefix === OWN_PREFIX ? 'invalid' : 'inactive',
        message: 'its value is empty',
      };
    } else if (text !== undefined) attempt(entry, text);
    if (entry.value === undefined && row.default !== undefined) attempt(entry, row.default);
  }

  function attempt(entry: Evaluated<T>, given: string | Value): void {
    try {
      const value = typeof given === 'string' ? entry.row.parse(given) : given;
      entry.result = convert(entry.row, value, (short) => visit(entry.row.prefix + short)?.value?.text);
      entry.value = value;
    } catch (error) {
      if (!(error instanceof BadValue)) throw error;
      entry.problem ??= { kind: error.kind, message: error.message };
    }
  }

  for (const name of texts.keys()) visit(name);
  for (const { name } of defaults) visit(name);
  // The loop also reaches the entries that it adds.
  for (const [name, { value }] of all)
    if (isOn(value)) for (const row of tables.followers(name)) visit(row.name);
  return [...all.values()]
    .filter(({ value, problem }) => value ?? problem)
    .sort((a, b) => a.row.position - b.row.position);
}

function whyInactive({ needs, unless }: Row, on: (name: string) => boolean): string | undefined {
  if (needs.length > 0 && !needs.some(on)) return `it needs ${needs.join(' or ')}`;
  const winner = unless.find(on);
  return winner === undefined ? undefined : `${winner} wins`;
}
