import { classOf } from '../ingress-class.ts';
import { assemble } from './assemble.ts';
import { Context, type Subject } from './context.ts';
import type { Evaluated } from './evaluate.ts';
import type { Model } from './model.ts';
import type { Outcome, Spelling } from './outcome.ts';
import { outcomeOf, respell, type Respelt } from './respell.ts';
import { OWN_PREFIX, targetsOf } from './row.ts';
import type { AnnotationTables, Dialect } from './tables.ts';
import { choose, writtenOn, type Written } from './written.ts';

/** What the annotations of an Ingress and of one of its Services mean. */
export interface Reading {
  /** The ingress controller, such as ingress-nginx, whose defaults are emulated. */
  readonly dialect: string | undefined;
  /** One outcome for each annotation that HAPTIC reads, and for each invalid default, sorted by name. */
  readonly outcomes: readonly Outcome[];
  /** The equivalent HAPTIC annotations for all valid annotations, including the emulated controller's defaults. */
  readonly spelling: Spelling;
  readonly model: Model;
  /** Whether the routes answer 503, because an annotation that protects them has a problem. */
  readonly closed: boolean;
}

/** Reads annotations in two steps: into the annotations of HAPTIC, and from there into the feature model. Pure. */
export function readAnnotations(tables: AnnotationTables, subject: Subject): Reading {
  return explained(tables, stepsOf(tables, inputOf(tables, subject), new Context(subject, tables.settings)));
}

/** The part of the parsed annotations that is needed to build routes. `outcomes` has only the problems. */
export type Effect = Pick<Reading, 'model' | 'closed' | 'outcomes'>;

export function readEffect(tables: AnnotationTables, input: ReadInput, context: Context): Effect {
  const steps = stepsOf(tables, input, context);
  const { model, others, first, evaluated } = steps;
  const isFaultless =
    others.length === 0 &&
    !first.some((one) => one.closes || isProblem(one)) &&
    !evaluated.some(({ problem }) => problem);
  if (isFaultless) return { model, closed: false, outcomes: [] };
  const { closed, outcomes } = explained(tables, steps);
  return { model, closed, outcomes: outcomes.filter(isProblem) };
}

/** The inputs for parsing annotations, apart from the `Context`. */
export interface ReadInput {
  readonly written: readonly Written[];
  readonly dialect: Dialect | undefined;
}

export function inputOf(tables: AnnotationTables, { ingress, service }: Subject): ReadInput {
  const own = writtenOn(tables, ingress, 'ingress');
  const dialect = tables.dialectOf(
    own.map(({ name }) => name),
    classOf(ingress),
  );
  return { written: [...own, ...writtenOn(tables, service, 'service')], dialect };
}

function stepsOf(tables: AnnotationTables, { written, dialect }: ReadInput, context: Context) {
  const { chosen, others } = choose(tables, written, dialect);
  const { own, outcomes: first } = respell(tables, chosen, dialect, context);
  const { model, evaluated } = assemble(tables, own, context);
  return { dialect, chosen, others, own, first, model, evaluated };
}

/** Adds the outcome of each annotation. */
function explained(tables: AnnotationTables, steps: ReturnType<typeof stepsOf>): Reading {
  const { dialect, chosen, others, own, first, model, evaluated } = steps;
  const revised = new Map(first.map((outcome) => [outcome, outcome]));
  const spelling: Record<string, string> = {};
  for (const entry of evaluated) {
    const respelt = own.get(entry.row.name);
    if (chosen.has(entry.row.name)) inheritMissing(entry, evaluated);
    if (entry.problem) blame(tables, entry, respelt, revised);
    // `haptic migrate` keeps an annotation if it is valid, controls access, or refers to a Secret that could not be
    // read.
    const stays =
      !entry.problem ||
      entry.problem.kind === 'missing' ||
      (entry.problem.kind !== 'inactive' && entry.row.content.security);
    if (respelt && stays) spelling[entry.row.name.slice(OWN_PREFIX.length)] = respelt.value;
  }
  const outcomes = [...others, ...revised.values()]
    .filter((outcome) => outcome.on !== 'default' || isProblem(outcome))
    // A canary uses the access checks of its main Ingress, so a missing Secret of its own does not cause a 503.
    .map((outcome) =>
      model.rules?.canary?.enabled && outcome.kind === 'missing' ? { ...outcome, closes: false } : outcome,
    )
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return { dialect: dialect?.name, outcomes, spelling, model, closed: outcomes.some(({ closes }) => closes) };
}

/** Reports an access check as "missing" rather than invalid if it only lacks a Secret, so that admission allows it. */
function inheritMissing(entry: Evaluated<unknown>, all: readonly Evaluated<unknown>[]): void {
  if (entry.problem?.kind !== 'inactive' || !entry.row.content.security) return;
  const need = all.find(
    ({ row, problem }) => problem?.kind === 'missing' && entry.row.needs.includes(row.name),
  );
  if (need?.problem) entry.problem = need.problem;
}

export function isProblem({ kind }: Outcome): boolean {
  return kind !== 'exact' && kind !== 'differs' && kind !== 'unneeded';
}

/** Attributes an error in a translated HAPTIC annotation to the annotations that the user actually wrote. */
function blame(
  tables: AnnotationTables,
  { row, problem }: Evaluated<unknown>,
  respelt: Respelt | undefined,
  revised: Map<Outcome, Outcome>,
): void {
  const { kind, message } = problem!;
  const sources = respelt?.sources.length ? respelt.sources : [outcomeOf({ row }, undefined)];
  // Other controllers ignore an access check whose prerequisite is absent. An invalid prerequisite shows that the check was intended.
  const breaksNeed = (other: Outcome): boolean =>
    other.kind === 'invalid' &&
    targetsOf(tables.rows.get(other.declared!)!.content).some((name) =>
      row.needs.includes(OWN_PREFIX + name),
    );
  for (const source of sources) {
    const isOwn = source.declared === row.name;
    const protects = row.content.security || tables.rows.get(source.declared!)!.content.security;
    if (kind === 'inactive' && (source.on === 'default' || Object.keys(source.spelling).length > 1)) continue;
    const closes = protects && (kind !== 'inactive' || isOwn || revised.values().some(breaksNeed));
    if (revised.get(source)?.closes !== true) revised.set(source, { ...source, kind, message, closes });
  }
}
