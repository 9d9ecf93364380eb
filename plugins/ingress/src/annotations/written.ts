import { perObject } from '@haptic/collections';
import { nearest, type KubeObject } from '@haptic/core/contract';
import { goProtection, hasGoValue } from './go-protections.ts';
import type { Outcome } from './outcome.ts';
import { OWN_PREFIX, prefixOf, type Row } from './row.ts';
import type { AnnotationTables, Dialect } from './tables.ts';

/** An annotation as it stands on an object. */
export type Written = Pick<Outcome, 'name' | 'value' | 'on'>;

/** Limits "did you mean" hints for one object: each hint searches all declarations, and an object may have thousands of annotations. */
const MOST_SUGGESTIONS = 20;

/** The annotations of an object that concern HAPTIC, by name. */
export function writtenOn(
  tables: AnnotationTables,
  object: KubeObject | undefined,
  on: Written['on'],
): Written[] {
  const annotations = object?.metadata.annotations;
  if (!annotations) return [];
  return Object.keys(annotations)
    .filter((name) => tables.concerns(name))
    .toSorted()
    .map((name) => ({ name, value: annotations[name] ?? '', on }));
}

/**
 * Finds the declaration of each annotation. If two have the same one, such as a name and its alias, only one is `chosen`. `others` reports
 * the overridden, misplaced and unknown annotations.
 */
export function choose(
  tables: AnnotationTables,
  written: readonly Written[],
  dialect: Dialect | undefined,
  className: unknown,
): { readonly chosen: Map<Row, Written>; readonly others: readonly Outcome[] } {
  const chosen = new Map<Row, Written>();
  const others: Outcome[] = [];
  for (const one of written) {
    const row = hasGoValue(one.name, one.value) ? undefined : tables.find(one.name, dialect);
    if (row === undefined)
      others.push(closedWhileOff(tables, unknown(tables, one, others.length < MOST_SUGGESTIONS), className));
    else if (tables.settings.ignored.some((name) => name === row.name || name === prefixOf(one.name)))
      others.push(inactive(one, row, 'settings.annotations.ignored lists it'));
    else if (tables.settings.refused.includes(row.name) && one.value.trim() !== '')
      others.push({
        ...inactive(one, row, 'settings.annotations.refused forbids it'),
        kind: 'unsupported',
        closes: row.content.security,
      });
    else if (!row.kinds.includes(one.on)) {
      const closes = row.content.security && row.content.feature !== undefined;
      others.push({
        ...inactive(one, row, `it is read on ${row.content.appliesTo.join(' and ')} objects only`),
        closes,
      });
    } else {
      const rival = chosen.get(row);
      const winner = rival && rank(rival, row) >= rank(one, row) ? rival : one;
      const loser = winner === one ? rival : one;
      chosen.set(row, winner);
      if (loser) others.push(inactive(loser, row, `${winner.name} of the ${winner.on} wins`));
    }
  }
  return { chosen, others };
}

const closingOf = perObject((tables: AnnotationTables) => new Set(tables.closingWhileOff()));

/** Applies `settings.annotations.whenOff`. The class of a dialect that is on shows that the Ingress never had the other one's protection. */
function closedWhileOff(tables: AnnotationTables, outcome: Outcome, className: unknown): Outcome {
  const isLost =
    closingOf(tables).has(outcome.name) &&
    !/^(?:|0|false|off)$/i.test(outcome.value.trim()) &&
    !tables.dialects.some(({ classes }) => classes.some((name) => name === className));
  return isLost ? { ...outcome, closes: true } : outcome;
}

function rank({ name, value, on }: Written, row: Row): number {
  return value.trim() === '' ? 0 : 1 + Number(name === row.name) + 2 * Number(on === 'service');
}

function inactive(written: Written, row: Row, message: string): Outcome {
  return { ...written, declared: row.name, kind: 'inactive', message, closes: false, spelling: {} };
}

/**
 * The outcome of an undeclared annotation. If it looks like a misspelt access annotation of HAPTIC, the routes answer 503. A misspelt
 * annotation of another controller is only reported, since that controller ignored it too.
 */
function unknown(tables: AnnotationTables, written: Written, suggests: boolean): Outcome {
  const outcome = { ...written, kind: 'unknown', closes: false, spelling: {} } as const;
  const library = tables.missingDialect(written.name);
  if (library !== undefined)
    return {
      ...outcome,
      message: `the annotations of ${library} are not switched on (chart value libraries.annotations, or --annotations ${library})`,
    };
  if (tables.protectsElsewhere(written.name)) {
    return {
      ...outcome,
      closes: true,
      message: 'it belongs to another dialect than this Ingress; write it with the first prefix of its own',
    };
  }
  const ofGo = goProtection(written.name, written.value);
  if (ofGo !== undefined) return { ...outcome, closes: true, message: ofGo };
  const prefix = prefixOf(written.name);
  const names = tables.rows
    .keys()
    .filter((name) => name.startsWith(prefix))
    .map((name) => name.slice(prefix.length));
  const near = suggests ? nearest(written.name.slice(prefix.length), names) : undefined;
  if (near === undefined) return { ...outcome, message: 'there is no such annotation' };
  const closes = prefix === OWN_PREFIX && tables.rows.get(prefix + near)!.content.security;
  return { ...outcome, closes, message: `there is no such annotation (did you mean "${near}"?)` };
}
