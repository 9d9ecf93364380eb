import { describeRef, type ObjectRef, type PlannedEvent } from '@haptic/core/contract';
import { verdictOn } from '../certs.ts';
import type { Diagnosis } from '../doctor/diagnosis.ts';
import type { Served } from '../served.ts';
import { entriesOf, entryId, isDeadEnd, serviceOf, type Entry } from './entries.ts';

/** A problem with the routes that it affects. */
export interface Trouble {
  readonly diagnosis: Diagnosis;
  readonly entries: readonly Entry[];
  /** Whether an error leaves this route working, for example by a fallback. */
  readonly spares?: (entry: Entry) => boolean;
}

/** Event reasons about one unusable backend. */
export const OF_ONE_BACKEND = new Set([
  'ServiceMissing',
  'PortMissing',
  'BackendUnsupported',
  'BackendNotFound',
]);
export const OF_CERTIFICATES =
  /^(?:SecretMissing|Certificate(?:Invalid|Mismatch|SelfSigned)|InvalidCertificateRef)$/;

interface Spec {
  readonly hostnames?: readonly unknown[];
  readonly rules?: readonly ({
    readonly host?: unknown;
    readonly http?: {
      readonly paths?: readonly ({
        readonly backend?: { readonly service?: { readonly name?: unknown } };
      } | null)[];
    };
  } | null)[];
}

/** Finds the routes that a problem affects. An Event names only its object, so its message narrows the routes down. */
export class Affected {
  readonly #served: Served;
  readonly #now: number;
  readonly #entries: readonly Entry[];
  readonly #groups = new Map<string, Entry[]>();
  /** Rules and objects that have a problem and no route. */
  readonly #unserved = new Map<string, Entry>();

  constructor(served: Served, now: number) {
    this.#served = served;
    this.#now = now;
    this.#entries = entriesOf(served);
    for (const entry of this.#entries) {
      for (const key of new Set(keysOf(entry))) {
        if (!this.#groups.get(key)?.push(entry)) this.#groups.set(key, [entry]);
      }
    }
  }

  get all(): readonly Entry[] {
    return [...this.#entries, ...this.#unserved.values()];
  }

  /** @param key An object as `describeRef` names it, `host NAME`, `backend NAME` or `certificate FILE`. */
  of(key: string): readonly Entry[] {
    return this.#groups.get(key) ?? [];
  }

  ofObject(object: ObjectRef): readonly Entry[] {
    const entries = this.of(describeRef(object));
    return entries.length > 0 ? entries : this.#standIn(object);
  }

  ofEvent({ object, reason, message }: PlannedEvent, diagnosis: Diagnosis): Trouble {
    const own = this.of(describeRef(object));
    if (OF_CERTIFICATES.test(reason))
      return {
        diagnosis,
        entries: isRouteKind(object) ? this.#withBadCertificate(own, message) : own.filter(this.#isBad),
      };
    if (object.kind === 'Service') {
      const empty = ({ targets }: Entry) =>
        targets.filter((one) => one.ready === 0 && serviceOf(one) === describeRef(object));
      return {
        diagnosis,
        entries: reason === 'NoEndpoints' ? own.filter((entry) => empty(entry).length > 0) : own,
        spares: (entry) => empty(entry).every(({ hasFallback }) => hasFallback),
      };
    }
    // The Events of a Gateway concern one listener, and its routes have their own.
    if (!isRouteKind(object)) return { diagnosis, entries: [] };
    const [, rule, place] = /^\S+ \S+ rule (\d+)(?: \("(.*?)"\))?/.exec(message) ?? [];
    const named = own.filter((entry) => isNamed(entry, rule, place));
    if (named.length === 0)
      return { diagnosis, entries: diagnosis.severity === 'note' ? [] : this.#standIn(object, rule, place) };
    let entries = narrowed(named, ({ routes }) =>
      routes.some(({ path }) => message.includes(`path "${path.value}"`)),
    );
    if (diagnosis.severity === 'error') entries = narrowed(entries, ({ targets }) => targets.some(isDeadEnd));
    if (!OF_ONE_BACKEND.has(reason)) return { diagnosis, entries };
    return {
      diagnosis,
      entries: narrowed(entries, (entry) => message.includes(`"${this.#namedService(entry)}"`)),
      spares: ({ targets }) => !targets.some(isDeadEnd),
    };
  }

  readonly #isBad = ({ tls, host }: Entry): boolean =>
    typeof tls === 'object' && !['valid', 'expiring'].includes(verdictOn(tls, host, this.#now));

  /** A certificate belongs to a host, so the routes of other objects on that host suffer too. */
  #withBadCertificate(own: readonly Entry[], message: string): readonly Entry[] {
    const isBad = this.#isBad;
    const bad = narrowed(own, isBad);
    const named = /\d+ more are/.test(message)
      ? bad
      : narrowed(bad, ({ host }) => message.includes(` ${host}`));
    const hosts = new Set(named.filter(isBad).map(({ host }) => host));
    return [...new Set([...named, ...[...hosts].flatMap((host) => this.of(`host ${host}`).filter(isBad))])];
  }

  #specOf(object: ObjectRef): Spec {
    return this.#served.object(object)?.['spec'] ?? {};
  }

  #namedService({ routes: [route] }: Entry): string {
    if (route === undefined) return '';
    const { object, rule, index } = route.origin;
    return textOf(this.#specOf(object).rules?.[rule]?.http?.paths?.[index]?.backend?.service?.name) ?? '';
  }

  #standIn(ref: ObjectRef, rule = '0', place?: string): readonly Entry[] {
    if (!isRouteKind(ref)) return [];
    const { rules, hostnames } = this.#specOf(ref);
    const [, named, path = ''] = /^([^/]*)(.*)/s.exec(place ?? '')!;
    const host = textOf(named) ?? textOf(rules?.[Number(rule)]?.host ?? hostnames?.[0]) ?? '*';
    const entry = { object: describeRef(ref), host, path };
    const id = entryId(entry);
    if (!this.#unserved.has(id))
      this.#unserved.set(id, { ...entry, id: `${id} (not served)`, routes: [], targets: [] });
    return [this.#unserved.get(id)!];
  }
}

function keysOf({ object, host, targets, tls, port }: Entry): readonly string[] {
  return [
    object,
    `host ${host}`,
    ...targets.flatMap((one) => (one.backend ? [serviceOf(one), `backend ${one.backend}`] : [])),
    ...(typeof tls === 'object' ? [`certificate ${tls.file}`] : []),
    ...(port ? [describeRef(port.object)] : []),
  ];
}

function isRouteKind({ kind }: ObjectRef): boolean {
  return kind === 'Ingress' || kind.endsWith('Route');
}

function isNamed({ host, routes }: Entry, rule: string | undefined, place: string | undefined): boolean {
  if (rule === undefined || routes.length === 0) return place === undefined;
  return routes.some(
    ({ origin, path }) =>
      origin.rule === Number(rule) &&
      (place === undefined || place === (host === '*' ? '' : host) + path.value),
  );
}

/** The entries that pass the test, or all if none does. */
function narrowed(entries: readonly Entry[], test: (entry: Entry) => boolean): readonly Entry[] {
  const some = entries.length > 1 ? entries.filter(test) : entries;
  return some.length > 0 ? some : entries;
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}
