import { joined, perObject } from '@haptic/routing';
import type { Context } from './context.ts';
import { evaluate, isOn, type Evaluated, type Problem } from './evaluate.ts';
import { BadValue, type Outcome, type Spelling } from './outcome.ts';
import { OWN_PREFIX, type Row } from './row.ts';
import { syntaxes } from './syntaxes/index.ts';
import { Translated } from './syntaxes/syntax.ts';
import type { AnnotationTables, Dialect } from './tables.ts';
import type { Sibling, Value } from './value.ts';
import type { Written } from './written.ts';

/** The text of an annotation of HAPTIC, and the annotations that it comes from. */
export interface Respelt {
  readonly value: string;
  readonly sources: readonly Outcome[];
}

const isForeign = (row: Row): boolean => row.content.feature === undefined;

/** Caches the defaults and implied annotations of each dialect (another controller's set of annotations). */
const basisOf = perObject((tables: AnnotationTables) => {
  const basis = (dialect: Dialect | undefined) => {
    const others = new Set(
      tables.dialects.filter((one) => one !== dialect).map(({ prefixes }) => prefixes[0]),
    );
    const isOfOther = ({ prefix }: Row): boolean => others.has(prefix);
    const implied = Object.entries(dialect?.implies ?? {}).map(([short, value]): [string, Respelt] => [
      tables.under(OWN_PREFIX, short)!.name,
      { value, sources: [] },
    ]);
    return {
      isOfOther,
      implied,
      defaults: tables.followers('').filter((row) => isForeign(row) && !isOfOther(row)),
    };
  };
  return new Map([undefined, ...tables.dialects].map((dialect) => [dialect, basis(dialect)]));
});

/**
 * Translates annotations into those of HAPTIC, by full name. Precedence: HAPTIC's own, the dialect's, other controllers', defaults.
 * Translated lists of lines, such as headers, are joined. HAPTIC's own replace them, except for rules, which are appended.
 */
export function respell(
  tables: AnnotationTables,
  chosen: ReadonlyMap<string, Written>,
  dialect: Dialect | undefined,
  context: Context,
): { readonly own: ReadonlyMap<string, Respelt>; readonly outcomes: readonly Outcome[] } {
  const { isOfOther, defaults, implied } = basisOf(tables).get(dialect)!;
  const foreign = new Map<string, Written>();
  for (const [name, written] of chosen) if (isForeign(tables.rows.get(name)!)) foreign.set(name, written);
  const evaluated = evaluate(tables, foreign, defaults, (row, value, sibling) =>
    spell(row, value, sibling, context),
  );
  const rank = ({ row, problem }: Evaluated<Translated>): number =>
    2 * Number(chosen.has(row.name) && !problem) + Number(!isOfOther(row));

  const own = new Map(implied);
  const outcomes: Outcome[] = [];
  const ranked: Evaluated<Translated>[][] = [[], [], [], []];
  for (const entry of evaluated) ranked[rank(entry)]!.push(entry);
  for (const entry of joined(ranked)) {
    const outcome = outcomeOf(entry, chosen.get(entry.row.name));
    outcomes.push(outcome);
    const spelling = entry.result?.spelling;
    for (const short in spelling) {
      const { name, content } = tables.under(OWN_PREFIX, short)!;
      const before = content.list === 'lines' || content.type === 'header-map' ? own.get(name) : undefined;
      own.set(name, appended(before, spelling[short]!, outcome));
    }
  }
  for (const [name, written] of chosen) {
    if (foreign.has(name)) continue;
    const result = new Translated({ [name.slice(OWN_PREFIX.length)]: written.value });
    const outcome = outcomeOf({ row: tables.rows.get(name)!, result }, written);
    outcomes.push(outcome);
    // Append rules instead of replacing them: those translated from an nginx snippet may be access checks.
    const before = tables.rows.get(name)!.content.syntax === 'rules' ? own.get(name) : undefined;
    own.set(name, appended(before, written.value, outcome));
  }
  return { own, outcomes };
}

function appended(before: Respelt | undefined, value: string, source: Outcome): Respelt {
  if (before === undefined) return { value, sources: [source] };
  return { value: `${before.value}\n${value}`, sources: [...before.sources, source] };
}

function spell({ content }: Row, value: Value, sibling: Sibling, context: Context): Translated {
  const { means, values, syntax, unsupported } = content;
  const listed = values && Object.hasOwn(values, value.text) ? values[value.text] : undefined;
  if (unsupported !== undefined && listed === undefined && isOn(value))
    throw new BadValue(unsupported, 'unsupported');
  const translated = syntax === undefined || listed ? value.text : syntaxes[syntax]!(value, sibling, context);
  if (translated instanceof Translated) return translated;
  if (typeof translated !== 'string') return new Translated(translated);
  return filler(listed ?? means ?? NOTHING)(translated, sibling);
}

const NOTHING = {};
const PLACEHOLDER = /\$\(([\w.-]+)\)/g;

/**
 * Substitutes `$(value)` and `$(NAME)` in a translation. Cached, since most values are defaults that every Ingress
 * repeats.
 */
const filler = perObject((templates: Spelling) => {
  const entries = Object.entries(templates);
  const namesOthers = entries.some(([, template]) => template.replaceAll('$(value)', '').includes('$('));
  let last: { readonly text: string; readonly result: Translated } | undefined;
  return (text: string, sibling: Sibling): Translated => {
    if (last?.text === text && !namesOthers) return last.result;
    const spelling: Record<string, string> = {};
    for (const [name, template] of entries) {
      spelling[name] =
        template === '$(value)'
          ? text
          : template.replace(PLACEHOLDER, (_, other: string) =>
              other === 'value' ? text : (sibling(other) ?? ''),
            );
    }
    return (last = { text, result: new Translated(spelling) }).result;
  };
});

export function outcomeOf(
  { row, problem, result }: Evaluated<Translated>,
  written: Written | undefined,
): Outcome {
  const { name, value, on } = written ?? { name: row.name, value: row.default?.text ?? '', on: 'default' };
  const { kind, message } = problem ?? classOf(row);
  const closes = row.content.security && problem !== undefined && kind !== 'inactive';
  const { spelling = {}, verdict } = (problem ? undefined : result) ?? {};
  return { name, declared: row.name, value, on, kind, message, closes, spelling, ...verdict };
}

function classOf({ content: { differs, unneeded } }: Row): Problem {
  if (unneeded !== undefined) return { kind: 'unneeded', message: unneeded };
  return differs === undefined ? { kind: 'exact', message: '' } : { kind: 'differs', message: differs };
}
