import type { PlannedEvent } from '@haptic/core/contract';
import {
  isLostProtection,
  OWN_PREFIX,
  readAnnotations,
  type AnnotationTables,
  type Outcome,
  type Reading,
  type Spelling,
} from '@haptic/ingress';
import { asRead, backendsOf, type Candidate } from './candidates.ts';
import { cannotDiffer } from './equal-values.ts';
import type { Inventory } from './inventory.ts';
import { judged, remark, verdictOf, type IngressReport, type Item } from './report.ts';

/** An Ingress with its parsed annotations. `readings` is keyed by Service name, because Services can have annotations too. */
export interface Read extends Candidate {
  readonly readings: ReadonlyMap<string, Reading>;
}

export function read(candidate: Candidate, tables: AnnotationTables, { find }: Inventory): Read {
  const names = new Set(backendsOf(candidate.spec).map((service) => service?.name ?? ''));
  const readingOf = (name: string): Reading => {
    const service = name === '' ? undefined : find('Service', candidate.namespace, name);
    const reading = readAnnotations(tables, { ingress: asRead(candidate), service, find });
    // `find` queues unknown objects to be fetched. Call it for Services in annotation URLs (`//auth.infra.svc`), which may be in namespaces
    // that were not listed.
    for (const [, called, namespace] of Object.values(reading.spelling)
      .join()
      .matchAll(/\/\/([\w-]+)\.([\w-]+)\.svc\b/g))
      find('Service', namespace!, called!);
    return reading;
  };
  return {
    ...candidate,
    readings: new Map((names.size === 0 ? [''] : [...names]).map((name) => [name, readingOf(name)])),
  };
}

/** Report wording for each way in which the controller being replaced reacts to an invalid annotation value. */
const REFUSED_THERE = {
  default: 'silently uses the default',
  'ingress-ignored': 'ignores the whole Ingress',
  'route-503': 'answers 503',
  'auth-off': 'drops external authentication: the route may be open today',
} as const;

/** Reasons of Events that the report ignores, because the migration reads no endpoints and no certificates. */
const UNRELATED = /^(NoEndpoints|ServiceMissing|RouteContested|TlsOff|Certificate.*|Secret.*)$/;

/** What the verdicts depend on, besides an Ingress itself. */
export interface Surroundings {
  readonly tables: AnnotationTables;
  /** Whether an object that was not read does not exist. */
  readonly isComplete: boolean;
  readonly headerBytes: number;
  /** Whether the old controller may have a default certificate that the settings lack. */
  readonly lacksDefaultCertificate: boolean;
}

/** Assesses how migration affects one Ingress. @param events The Events that a trial render produced for it. */
export function assess(
  ingress: Read,
  events: readonly PlannedEvent[],
  surroundings: Surroundings,
  ofHost: Item | undefined,
): IngressReport {
  const { namespace, name, controller, readings } = ingress;
  const { tables, isComplete } = surroundings;
  const items = [...readings].flatMap(([service, { outcomes }]) =>
    outcomes.map((outcome): Item => {
      const { name, value, lines, on } = outcome;
      const place = { ingress: '', service: ` (Service ${service})`, default: ' (default)' }[on];
      return {
        name: name + place,
        value,
        feature: featureOf(outcome, tables),
        ...rate(outcome, outcomes, controller, surroundings),
        spelling: withPrefix(outcome.spelling),
        ...(lines && { lines }),
      };
    }),
  );
  const ofRoutes = events
    .filter(({ reason, message }) => !UNRELATED.test(reason) && !tables.concerns(message.split(':')[0]!))
    .map((event) => ofEvent(event, isComplete));
  const foreign = ofOtherNginx(ingress);
  const isOpened = foreign.some(({ verdict }) => verdict === 'blocked');
  const spellings = Object.fromEntries(
    [...readings].map(([service, reading]) => [service, withPrefix(safeSpelling(reading, isOpened))]),
  );
  return {
    namespace,
    name,
    controller,
    ...judged([
      ...items,
      ...ofRoutes,
      ...ofCertificate(ingress, surroundings),
      ...openToday(ingress),
      ...foreign,
      ...(ofHost ? [ofHost] : []),
    ]),
    spellings,
  };
}

function rate(
  outcome: Outcome,
  all: readonly Outcome[],
  controller: string,
  { tables, isComplete, headerBytes }: Surroundings,
): Pick<Item, 'kind' | 'verdict' | 'message'> {
  const { kind, message, value, declared = '' } = outcome;
  const verdict = verdictOf(outcome);
  // An annotation may name an object, such as a Secret, that was not among the input. Rate it `differs` if it could be translated anyway.
  if (kind === 'missing' && !isComplete) {
    const isTranslated = Object.keys(outcome.spelling).length > 0;
    return {
      kind,
      verdict: isTranslated ? 'differs' : 'incomplete',
      message: `not checked: among the objects read, ${message}`,
    };
  }
  if (kind === 'unknown' && verdict === 'incomplete' && tables.missingDialect(outcome.name))
    return { kind, verdict: 'equal', message: `${controller} ignores it, too` };
  const sibling = (short: string): string => {
    const name = declared.replace(/[^/]*$/, short);
    return all.find((other) => other.declared === name)?.value ?? tables.settings.defaults[name] ?? '';
  };
  if (verdict === 'differs' && cannotDiffer(declared, value, sibling, headerBytes))
    return { kind: 'exact', verdict: 'equal', message: '' };
  const { invalidThere, type = '' } = tables.rows.get(declared)?.content ?? {};
  // Of free text, the old controller may take what HAPTIC refuses.
  if (kind !== 'invalid' || !invalidThere || type === 'string' || type === 'text')
    return { kind, verdict, message };
  const isIgnored =
    invalidThere === 'default' && (type === 'int' ? !/^[+-]?\d+$/.test(value.trim()) : type === 'bool');
  if (isIgnored && verdict === 'incomplete')
    return {
      kind,
      verdict: 'differs',
      message: `${message}. ${controller} ignores it, too, but HAPTIC's webhook will deny changes of the Ingress`,
    };
  return {
    kind,
    verdict,
    message: `${message}. With a value that it refuses, ${controller} ${REFUSED_THERE[invalidThere]}`,
  };
}

function ofEvent(event: PlannedEvent, isComplete: boolean): Item {
  const { reason, message } = event;
  if (isLostProtection(event)) return remark(reason, 'blocked', message);
  if (message.includes('is not inspected')) return remark(reason, 'differs', message);
  if (reason === 'PathIsLiteral')
    return { ...remark(reason, 'differs', message), kind: 'exact', verdict: 'equal' };
  if (!isComplete && (reason === 'ClientCaInvalid' || message.includes('there is no Service')))
    return {
      ...remark(reason, 'differs', `not checked: with only the objects read, ${message}`),
      kind: 'missing',
    };
  return remark(reason, /\b[45]03\b|its auth service/.test(message) ? 'blocked' : 'incomplete', message);
}

/** Reports annotations of F5's NGINX Ingress Controller, which also uses the class `nginx`. */
function ofOtherNginx({ object, isKnown }: Read): Item[] {
  // The old controller ignores them, too.
  if (isKnown) return [];
  return Object.keys(object.metadata.annotations ?? {})
    .filter((name) => /^nginx\.(?:org|com)\//.test(name))
    .map((name) =>
      remark(
        name,
        /auth|jwt|polic|snippet|limit-req|protect/.test(name) ? 'blocked' : 'incomplete',
        'it belongs to the NGINX controller of F5, and has no effect with HAPTIC',
      ),
    );
}

/** Reports routes that are unprotected before the migration, because their ingress controller ignores their auth annotations. */
function openToday({ controller, readings }: Read): Item[] {
  const why = ({ name, kind, value }: Outcome, { spelling }: Reading): string[] => {
    if (name.endsWith('/auth-secret') && kind === 'inactive' && value !== '' && !spelling['auth-secret'])
      return ['auth-secret has no effect, and has none with HAPTIC'];
    if (name.endsWith('/auth-request-redirect') && kind !== 'inactive' && value.includes('$'))
      return [
        `${controller} drops external authentication for a "$" in auth-request-redirect; HAPTIC asks the auth service`,
      ];
    return [];
  };
  return [...readings.values()]
    .flatMap((reading) => reading.outcomes.flatMap((outcome) => why(outcome, reading)))
    .map((text) => ({
      ...remark('unprotected', 'incomplete', `the route is open today: ${text}`),
      kind: 'invalid',
    }));
}

/** The feature under which the report lists an annotation. A switch that only enables other annotations takes their feature. */
function featureOf(outcome: Outcome, tables: AnnotationTables): string {
  const [follower] =
    Object.keys(outcome.spelling).length === 0
      ? (tables.rows.get(outcome.declared ?? outcome.name)?.followers ?? []).filter(
          ({ content }) => content.means,
        )
      : [];
  return tables.featureOf(follower ? { name: follower.name, spelling: {} } : outcome);
}

/** Reports hosts that get the default certificate, if none is known. */
function ofCertificate({ spec }: Read, { lacksDefaultCertificate }: Surroundings): Item[] {
  if (!lacksDefaultCertificate || !spec.tls?.some(({ secretName }) => !secretName)) return [];
  const message =
    'a host without secretName gets the default certificate, and the flags were not read; name it in settings.ssl.defaultCertificate';
  return [{ ...remark('defaultCertificate', 'differs', message), kind: 'missing' }];
}

/**
 * The translated annotations, plus the rule `respond 503` if an access check could not be translated, so that the route is not left open. A
 * translated check whose Secret is missing needs no such rule: it answers 503 by itself.
 */
function safeSpelling({ spelling, outcomes }: Reading, isOpened: boolean): Spelling {
  const isLost =
    isOpened ||
    outcomes.some(
      ({ closes, weakens, kind, spelling: own }) =>
        weakens === true || (closes && (kind !== 'missing' || Object.keys(own).length === 0)),
    );
  return isLost
    ? { ...spelling, rules: `respond 503\n${spelling['rules']?.replace(/^respond 503$/, '') ?? ''}`.trim() }
    : spelling;
}

function withPrefix(spelling: Spelling): Spelling {
  return Object.fromEntries(Object.entries(spelling).map(([name, value]) => [OWN_PREFIX + name, value]));
}
