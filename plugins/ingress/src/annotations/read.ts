import { classOf } from '../ingress-class.ts';
import { assemble } from './assemble.ts';
import { Context, type Subject } from './context.ts';
import { refuseChangesOfLogins, tablesFor } from './default-logins.ts';
import type { Evaluated } from './evaluate.ts';
import type { Model } from './model.ts';
import type { Outcome, Spelling } from './outcome.ts';
import { appends, outcomeOf, respell } from './respell.ts';
import { OWN_PREFIX, targetsOf, type Row } from './row.ts';
import type { Translated } from './syntaxes/syntax.ts';
import type { AnnotationTables, Dialect } from './tables.ts';
import { choose, writtenOn, type Written } from './written.ts';

/** The parsed annotations of an Ingress, combined with those of one of its Services. */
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

/** Reads annotations in two steps: into the HAPTIC annotations, and from there into the feature model. Pure. */
export function readAnnotations(tables: AnnotationTables, subject: Subject): Reading {
  return explained(stepsOf(tables, inputOf(tables, subject), new Context(subject, tables.settings)));
}

/** The part of the parsed annotations that is needed to build routes. `outcomes` has only the problems. */
export type Effect = Pick<Reading, 'model' | 'closed' | 'outcomes'>;

export function readEffect(tables: AnnotationTables, input: ReadInput, context: Context): Effect {
  const steps = stepsOf(tables, input, context);
  const { model, others, sources, evaluated } = steps;
  const isFaultless =
    others.length === 0 && !sources.some(hasFault) && !evaluated.some(({ problem }) => problem);
  if (isFaultless) return { model, closed: false, outcomes: [] };
  const { closed, outcomes } = explained(steps);
  return { model, closed, outcomes: outcomes.filter(isProblem) };
}

function hasFault({ problem, result }: Evaluated<Translated>): boolean {
  const verdict = result?.verdict;
  return problem !== undefined || (verdict !== undefined && (verdict.closes || isProblem(verdict)));
}

/** The annotations as written on an Ingress and its Service, and the ingress controller to emulate (`dialect`). */
export interface ReadInput {
  readonly written: readonly Written[];
  readonly dialect: Dialect | undefined;
  readonly className: unknown;
}

export function inputOf(tables: AnnotationTables, { ingress, service }: Subject): ReadInput {
  const own = writtenOn(tables, ingress, 'ingress');
  const className = classOf(ingress);
  const dialect = tables.dialectOf(
    own.map(({ name }) => name),
    className,
  );
  return { written: [...own, ...writtenOn(tables, service, 'service')], dialect, className };
}

interface Steps {
  readonly tables: AnnotationTables;
  readonly dialect: Dialect | undefined;
  readonly chosen: ReadonlyMap<Row, Written>;
  readonly others: readonly Outcome[];
  readonly sources: readonly Evaluated<Translated>[];
  readonly model: Model;
  readonly evaluated: readonly Evaluated<unknown>[];
}

function stepsOf(
  tables: AnnotationTables,
  { written, dialect, className }: ReadInput,
  context: Context,
): Steps {
  const { chosen, others: ignored } = choose(tables, written, dialect, className);
  const variant = tablesFor(tables, chosen);
  if (variant !== tables)
    return stepsOf(
      variant,
      { written, className, dialect: variant.dialects.find(({ name }) => name === dialect?.name) },
      context,
    );
  const others = [...ignored, ...refuseChangesOfLogins(tables, chosen)];
  const sources = respell(tables, chosen, dialect, context);
  const { model, evaluated } = assemble(tables, sources, dialect, context);
  return { tables, dialect, chosen, others, sources, model, evaluated };
}

/** Completes parsed annotations with a report: whether each one took effect, and the equivalent HAPTIC annotations. */
function explained(steps: Steps): Reading {
  const { tables, dialect, chosen, others, sources, model, evaluated } = steps;
  const first = sources.map((source) => outcomeOf(source, chosen.get(source.row)));
  const origins = originsOf(tables, sources, first);
  const revised = new Map(first.map((outcome) => [outcome, outcome]));
  const spelling: Record<string, string> = {};
  for (const entry of evaluated) {
    if (chosen.has(entry.row)) inheritMissing(entry, evaluated);
    if (entry.problem) blame(tables, entry, origins.get(entry.row), revised);
    // `spelling` is what `haptic migrate` writes. It keeps valid annotations, those that name a missing or unusable object, and faulty
    // access checks, unless these are merely inactive.
    const stays =
      !entry.problem ||
      entry.problem.isPartial ||
      entry.problem.kind === 'missing' ||
      (entry.problem.kind !== 'inactive' && entry.row.content.security);
    if (entry.text !== undefined && stays) spelling[entry.row.name.slice(OWN_PREFIX.length)] = entry.text;
  }
  const outcomes = [...others, ...revised.values()]
    .filter((outcome) => outcome.on !== 'default' || isProblem(outcome))
    // A canary uses the access checks of its main Ingress, so a missing Secret of its own does not cause a 503.
    .map((outcome) =>
      model.rules?.canary?.enabled && outcome.kind === 'missing' ? { ...outcome, closes: false } : outcome,
    )
    .map((outcome) => (isIgnoredThere(tables, outcome) ? { ...outcome, ignoredThere: true } : outcome))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return { dialect: dialect?.name, outcomes, spelling, model, closed: outcomes.some(({ closes }) => closes) };
}

function isIgnoredThere(tables: AnnotationTables, { name, declared, kind, closes }: Outcome): boolean {
  if (closes || name.startsWith(OWN_PREFIX) || tables.missingDialect(name) !== undefined) return false;
  return kind === 'inactive' || kind === 'unknown' || tables.rows.get(declared!)?.content.removed === true;
}

/** For each HAPTIC annotation, the outcomes of the annotations that it was translated from. */
function originsOf(
  tables: AnnotationTables,
  sources: readonly Evaluated<Translated>[],
  outcomes: readonly Outcome[],
): ReadonlyMap<Row, readonly Outcome[]> {
  const origins = new Map<Row, readonly Outcome[]>();
  for (const [index, { row, result }] of sources.entries()) {
    for (const short in result?.spelling) {
      const target = tables.under(OWN_PREFIX, short);
      if (target === undefined) continue;
      const before = appends(row, target) ? origins.get(target) : undefined;
      origins.set(target, [...(before ?? []), outcomes[index]!]);
    }
  }
  return origins;
}

/**
 * If an access-control annotation is inactive because a prerequisite annotation names a missing Secret, reports that problem instead. The
 * admission webhook tolerates a missing Secret, which may be created just after the Ingress.
 */
function inheritMissing(entry: Evaluated<unknown>, all: readonly Evaluated<unknown>[]): void {
  if (entry.problem?.kind !== 'inactive' || !entry.row.content.security) return;
  const need = all.find(({ row, problem }) => problem?.kind === 'missing' && entry.row.needs.includes(row));
  if (need?.problem) entry.problem = need.problem;
}

export function isProblem({ kind }: Pick<Outcome, 'kind'>): boolean {
  return kind !== 'exact' && kind !== 'differs' && kind !== 'unneeded';
}

/** Attributes an error in a translated HAPTIC annotation to the annotations that the user actually wrote. */
function blame(
  tables: AnnotationTables,
  { row, problem }: Evaluated<unknown>,
  origins: readonly Outcome[] | undefined,
  revised: Map<Outcome, Outcome>,
): void {
  const { kind, isPartial } = problem!;
  const sources = origins ?? [outcomeOf({ row }, undefined)];
  // Whether the outcome `other` is that of an invalid annotation which `row` needs. An access check that is inactive for this reason makes
  // its routes answer 503. If the needed annotation is merely absent, a translated check is ignored, as in its own controller.
  const breaksNeed = (other: Outcome): boolean =>
    other.kind === 'invalid' &&
    targetsOf(tables.rows.get(other.declared!)!.content).some((name) =>
      row.needs.includes(tables.under(OWN_PREFIX, name)!),
    );
  for (const source of sources) {
    const isOwn = source.declared === row.name;
    const protects = row.content.security || tables.rows.get(source.declared!)!.content.security;
    if (kind === 'inactive' && (source.on === 'default' || Object.keys(source.spelling).length > 1)) continue;
    const closes =
      protects && !isPartial && (kind !== 'inactive' || isOwn || revised.values().some(breaksNeed));
    if (revised.get(source)?.closes !== true) revised.set(source, { ...source, ...problem, closes });
  }
}
