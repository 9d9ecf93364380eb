import { perObject } from '@haptic/collections';
import type { Context } from './context.ts';
import { conversion } from './conversion.ts';
import { Evaluation, isOn, type Evaluated, type Problem } from './evaluate.ts';
import { BadValue, type Outcome, type Spelling } from './outcome.ts';
import { OWN_PREFIX, type Row } from './row.ts';
import { syntaxes } from './syntaxes/index.ts';
import { Translated } from './syntaxes/syntax.ts';
import type { AnnotationTables, Dialect } from './tables.ts';
import type { Sibling, Value } from './value.ts';
import type { Written } from './written.ts';

const isForeign = (row: Row): boolean => row.field.length === 0;

/**
 * For each ingress controller that can be emulated: `defaults` are the non-HAPTIC annotations whose default values then apply, and
 * `ofOthers` the annotations of all the other emulated controllers.
 */
const basisOf = perObject((tables: AnnotationTables) => {
  const basis = (dialect: Dialect | undefined) => {
    const others = tables.dialects.filter((one) => one !== dialect).map(({ prefixes }) => prefixes[0]);
    const ofOthers = new Set(tables.rows.values().filter(({ prefix }) => others.includes(prefix)));
    return { ofOthers, defaults: tables.defaults.filter((row) => isForeign(row) && !ofOthers.has(row)) };
  };
  return new Map([undefined, ...tables.dialects].map((dialect) => [dialect, basis(dialect)]));
});

const translation = conversion(spell);

/**
 * Translates annotations into those of HAPTIC. Later items of the result override earlier ones. The order is: defaults, annotations of
 * other controllers, those of the emulated controller (`dialect`), HAPTIC's own.
 */
export function respell(
  tables: AnnotationTables,
  chosen: ReadonlyMap<Row, Written>,
  dialect: Dialect | undefined,
  context: Context,
): readonly Evaluated<Translated>[] {
  const { ofOthers, defaults } = basisOf(tables).get(dialect)!;
  const foreign = new Evaluation(tables, translation, context);
  const own: Evaluated<Translated>[] = [];
  chosen.forEach(({ value }, row) => {
    if (isForeign(row)) foreign.entryOf(row).text = value;
    else own.push({ row, result: new Translated({ [row.name.slice(OWN_PREFIX.length)]: value }) });
  });
  for (const row of defaults) foreign.entryOf(row);
  const ranked: Evaluated<Translated>[][] = [[], [], [], []];
  for (const entry of foreign.run()) {
    const { row, problem } = entry;
    ranked[(chosen.has(row) && !problem ? 2 : 0) + (ofOthers.has(row) ? 0 : 1)]!.push(entry);
  }
  return ranked[0]!.concat(ranked[1]!, ranked[2]!, ranked[3]!, own);
}

/**
 * Whether the annotation `source` appends to the HAPTIC annotation that it translates to, instead of replacing its value. Annotations of
 * other controllers append to lists of lines, such as headers. A HAPTIC annotation appends only if it holds request rules: replacing the
 * rules that were translated from an nginx snippet could drop an access check.
 */
export function appends(source: Row, { content }: Row): boolean {
  return isForeign(source)
    ? content.list === 'lines' || content.type === 'header-map'
    : content.syntax === 'rules';
}

function spell({ content }: Row, value: Value, sibling: Sibling, context: Context): Translated {
  const { means, values, syntax, unsupported } = content;
  const listed = values && Object.hasOwn(values, value.text) ? values[value.text] : undefined;
  if (unsupported !== undefined && listed === undefined && isOn(value))
    throw new BadValue(unsupported, 'unsupported');
  const translated = syntax === undefined || listed ? value.text : syntaxes[syntax]!(value, sibling, context);
  if (translated instanceof Translated) return translated;
  if (typeof translated !== 'string') return new Translated(translated);
  return new Translated(filled(listed ?? means ?? {}, translated, sibling));
}

const PLACEHOLDER = /\$\(([\w.-]+)\)/g;

/** Substitutes `$(value)` and `$(NAME)` in the HAPTIC annotations that a declaration translates to. */
function filled(templates: Spelling, text: string, sibling: Sibling): Spelling {
  const spelling: Record<string, string> = {};
  for (const name in templates) {
    const template = templates[name]!;
    spelling[name] =
      template === '$(value)'
        ? text
        : template.replace(PLACEHOLDER, (_, other: string) =>
            other === 'value' ? text : (sibling(other) ?? ''),
          );
  }
  return spelling;
}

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
