import type { PlannedEvent } from '@haptic/core/contract';
import {
  OWN_PREFIX,
  readAnnotations,
  type AnnotationTables,
  type Outcome,
  type Reading,
  type Spelling,
} from '@haptic/ingress';
import { asRead, backendsOf, type Candidate } from './candidates.ts';
import type { Inventory } from './inventory.ts';
import { judged, remark, verdictOf, type IngressReport, type Item } from './report.ts';

/** An Ingress with what its annotations mean, by the name of each of its Services. */
export interface Read extends Candidate {
  readonly readings: ReadonlyMap<string, Reading>;
}

export function read(candidate: Candidate, tables: AnnotationTables, { find }: Inventory): Read {
  const names = new Set(backendsOf(candidate.spec).map((service) => service?.name ?? ''));
  const readingOf = (name: string): Reading => {
    const service = name === '' ? undefined : find('Service', candidate.namespace, name);
    return readAnnotations(tables, { ingress: asRead(candidate), service, find });
  };
  return {
    ...candidate,
    readings: new Map((names.size === 0 ? [''] : [...names]).map((name) => [name, readingOf(name)])),
  };
}

/** What a value does in the old controller if that refuses it too. */
const REFUSED_THERE = {
  default: 'silently uses the default',
  'ingress-ignored': 'ignores the whole Ingress',
  'route-503': 'answers 503',
  'auth-off': 'drops external authentication: the route may be open today',
} as const;

/** Events that say nothing about a move. Endpoints and certificates are not read. */
const UNRELATED = /^(NoEndpoints|ServiceMissing|RouteContested|TlsOff|Certificate.*|Secret.*)$/;

/** @param events Those of a render, on this Ingress. */
export function assess(
  ingress: Read,
  events: readonly PlannedEvent[],
  tables: AnnotationTables,
  { isComplete }: Inventory,
): IngressReport {
  const { namespace, name, controller, readings } = ingress;
  const items = [...readings].flatMap(([service, { outcomes }]) =>
    outcomes.map((outcome): Item => {
      const { name, value, kind, lines, on } = outcome;
      const place = { ingress: '', service: ` (Service ${service})`, default: ' (default)' }[on];
      const isUnchecked = kind === 'missing' && !isComplete;
      return {
        name: name + place,
        value,
        feature: featureOf(outcome, tables),
        kind,
        verdict: isUnchecked ? 'differs' : verdictOf(outcome),
        message: isUnchecked
          ? `not checked: among the objects read, ${outcome.message}`
          : explain(outcome, controller, tables),
        spelling: withPrefix(outcome.spelling),
        ...(lines && { lines }),
      };
    }),
  );
  const ofRoutes = events
    .filter(({ reason, message }) => !UNRELATED.test(reason) && !tables.concerns(message.split(':')[0]!))
    .map(({ reason, message }) =>
      remark(reason, /\b503\b/.test(message) ? 'blocked' : 'incomplete', message),
    );
  const spellings = Object.fromEntries(
    [...readings].map(([service, reading]) => [service, withPrefix(safeSpelling(reading))]),
  );
  return { namespace, name, controller, ...judged([...items, ...ofRoutes, ...ofPaths(ingress)]), spellings };
}

/** An annotation that only switches others on belongs to their feature. */
function featureOf(outcome: Outcome, tables: AnnotationTables): string {
  const [follower] =
    Object.keys(outcome.spelling).length === 0
      ? tables.followers(outcome.declared ?? outcome.name).filter(({ content }) => content.means)
      : [];
  return tables.featureOf(follower ? { name: follower.name, spelling: {} } : outcome);
}

function explain(
  { kind, message, declared = '' }: Outcome,
  controller: string,
  tables: AnnotationTables,
): string {
  const there = kind === 'invalid' && tables.rows.get(declared)?.content.invalidThere;
  return there ? `${message}. With a value that it refuses, ${controller} ${REFUSED_THERE[there]}` : message;
}

/** All three controllers let such a path match in the middle of a segment. */
function ofPaths({ spec, readings }: Read): Item[] {
  if (readings.values().some(({ model }) => model.rules?.pathType !== undefined)) return [];
  return (spec.rules ?? [])
    .flatMap(({ http }) => http?.paths ?? [])
    .filter(({ path, pathType }) => pathType === 'ImplementationSpecific' && /^[\w./-]*\w$/.test(path ?? ''))
    .map(({ path }) =>
      remark(
        'pathType',
        'differs',
        `ImplementationSpecific is read as Prefix: ${path} does not match ${path}x. ${OWN_PREFIX}path-type: begin would`,
      ),
    );
}

/** A protection without a spelling keeps the routes closed. One that only lacks its Secret closes them by itself. */
function safeSpelling({ spelling, outcomes }: Reading): Spelling {
  const isLost = outcomes.some(
    ({ closes, kind, spelling: own }) => closes && (kind !== 'missing' || Object.keys(own).length === 0),
  );
  return isLost
    ? { ...spelling, rules: `respond 503\n${spelling['rules']?.replace(/^respond 503$/, '') ?? ''}`.trim() }
    : spelling;
}

function withPrefix(spelling: Spelling): Spelling {
  return Object.fromEntries(Object.entries(spelling).map(([name, value]) => [OWN_PREFIX + name, value]));
}
