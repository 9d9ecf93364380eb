import {
  describeRef,
  NewerFormat,
  type Clock,
  type Log,
  type Meter,
  type QuarantineChange,
  type QuarantinedObject,
  type StateStore,
  type StoreView,
} from '../contract/index.ts';
import type { RenderSubject } from '../pipeline/index.ts';
import { KeptDocument } from '../tools/kept-document.ts';
import { Substitutions } from '../store/index.ts';
import { describeQuarantine, parseQuarantine } from './document.ts';
import { Draft, settledBy, type Settled } from './draft.ts';
import { isGone, report, reportDiffers, type Entry } from './entry.ts';
import { QuarantineGauge } from './gauge.ts';
import { keyOf, Revisions } from './identity.ts';
import { KnownRevisions } from './known-revisions.ts';
import { Offenders } from './offenders.ts';
import { basisOf, Reference } from './reference.ts';
import type { SecurityFieldsOfKinds } from './security-fields.ts';
import { Situation } from './situation.ts';

export interface QuarantineOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly meter?: Meter;
  readonly security: SecurityFieldsOfKinds;
  /** Without a store, a restart forgets the quarantine. */
  readonly store: StateStore | undefined;
  readonly onChange: (change: QuarantineChange) => void;
}

/** Debounce time for persisting the digests of accepted objects. They change often and are read only after a restart. */
const REFERENCE_QUIET_MS = 30_000;

/**
 * Keeps refused objects out of renders, so that all other changes are deployed. A quarantined object is replaced by its last accepted
 * revision, or its routes answer 503. An edited object is validated again; a deletion always takes effect.
 */
export class Quarantine {
  readonly #options: QuarantineOptions;
  readonly #revisions = new Revisions();
  readonly #offenders: Offenders;
  readonly #document: KeptDocument;
  readonly #known: KeptDocument;
  #entries: ReadonlyMap<string, Entry> = new Map();
  /** Revisions that passed a quarantine retry and are not deployed yet, by key. */
  readonly #passed = new Map<string, string>();
  #reference: Reference;
  #lost: ReadonlySet<string> = new Set();
  /** By rendered snapshot, the objects to release from quarantine once that render is accepted. */
  readonly #kept = new WeakMap<StoreView, Settled>();
  readonly #substitutions = new Substitutions();
  readonly #gauge: QuarantineGauge;

  constructor(options: QuarantineOptions) {
    const { clock, store, log } = options;
    this.#options = options;
    this.#gauge = new QuarantineGauge(options.meter);
    this.#reference = new Reference(this.#revisions);
    this.#offenders = new Offenders(clock);
    this.#document = new KeptDocument({ name: 'quarantine', store, clock, log, quietMs: 0 });
    this.#known = new KeptDocument({ name: 'accepted', store, clock, log, quietMs: REFERENCE_QUIET_MS });
  }

  /**
   * Loads the stored quarantine, before the first render. It waits until the store answers. A document that cannot be parsed is reported
   * and ignored; every object is then validated again before anything is deployed.
   *
   * @throws Cancelled
   */
  async restore(signal: AbortSignal): Promise<void> {
    const { log, store } = this.#options;
    if (store === undefined) log.info({}, 'no plugin stores state: a restart forgets the quarantine');
    const kept = await this.#document.read(signal);
    const known = await this.#known.read(signal);
    this.#parse('accepted', known, (text) => {
      this.#reference = new Reference(this.#revisions, KnownRevisions.parse(text));
    });
    this.#parse('quarantine', kept, (text) => {
      this.#change(new Map(this.#entriesIn(text)), {});
    });
  }

  /**
   * Adds the quarantine of the previous leader at the beginning of a term, so that pods do not get objects again that it found bad.
   * Entries that only this process has stay.
   *
   * @throws Cancelled
   */
  async restorePrevious(signal: AbortSignal): Promise<void> {
    const kept = await this.#document.read(signal);
    this.#parse('quarantine', kept, (text) => {
      const fresh = this.#entriesIn(text).filter(
        ([key, { refusedAt }]) => refusedAt > (this.#entries.get(key)?.refusedAt ?? -Infinity),
      );
      if (fresh.length > 0) this.#change(new Map([...this.#entries, ...fresh]), {});
    });
  }

  #entriesIn(text: string): readonly (readonly [key: string, entry: Entry])[] {
    const { entries, offences } = parseQuarantine(text);
    this.#offenders.restore(offences);
    return entries.map((entry) => [keyOf(entry.watch, entry.object), entry]);
  }

  /** A token for detecting changes of the quarantine: it is a new object after each one. */
  get holds(): object {
    return this.#entries;
  }

  /** Why the stored state could not be read yet. */
  get unread(): Error | undefined {
    return this.#document.unread ?? this.#known.unread;
  }

  get held(): readonly QuarantinedObject[] {
    return [...this.#entries.values()].map((entry) => this.#report(entry));
  }

  /**
   * The view with every quarantined object replaced. Reconciles render it, and admission validates proposals on top of it.
   *
   * @returns the view itself if the quarantine is empty
   */
  effective(subject: Pick<RenderSubject, 'view' | 'config' | 'fleet'>): StoreView {
    return this.draft(subject).view;
  }

  /**
   * Creates a working copy of the quarantine for one validation. Its changes take effect only when it is passed to `keep`.
   *
   * @param retry Keys of quarantined objects to render again; see `dueRetries`.
   */
  draft(
    { view, config, fleet }: Pick<RenderSubject, 'view' | 'config' | 'fleet'>,
    retry: ReadonlySet<string> = new Set(),
  ): Draft {
    const { holds, retried } = this.#situation(view).resolve(retry);
    const gone = [...this.#entries.values()].filter((entry) => isGone(entry, view));
    return new Draft(
      { view, config, basis: basisOf(config, fleet), holds, retried, retry, gone },
      {
        revisions: this.#revisions,
        security: this.#options.security,
        substitutions: this.#substitutions,
        reference: this.#reference,
        now: this.#options.clock.wall(),
      },
    );
  }

  /**
   * Commits the objects that a validation quarantined in `draft`. Those that passed a retry are released once the render is accepted.
   *
   * @returns the newly quarantined objects
   */
  keep(draft: Draft): readonly QuarantinedObject[] {
    this.#kept.set(draft.view, settledBy(draft));
    if (draft.fresh.size === 0) return [];
    const next = new Map(this.#entries);
    const added: Entry[] = [];
    const changed: Entry[] = [];
    for (const [key, entry] of draft.fresh) {
      // Skip the object if a concurrent validation has changed its quarantine entry meanwhile.
      const known = next.get(key);
      if (known !== draft.before(key)) continue;
      if (known === undefined) added.push(entry);
      else if (reportDiffers(known, entry)) changed.push(entry);
      next.set(key, entry);
    }
    this.#countOffences([...added, ...changed]);
    this.#change(next, { added, changed });
    return added.map((entry) => this.#report(entry));
  }

  /**
   * Records a snapshot that passed every validator as the last good state. The caller must ensure that no newer one has passed.
   * `view.revision` cannot be used for that: replacing quarantined objects gives even an old snapshot a new, higher number.
   */
  accept(subject: Pick<RenderSubject, 'view' | 'config' | 'fleet'>): void {
    const { view, config, fleet } = subject;
    const settled = this.#kept.get(view);
    if (settled !== undefined) this.#release(settled);
    const basis = basisOf(config, fleet);
    this.#reference = this.#reference.with({ view, basis });
    this.#forgetPassed();
    this.#known.put(() => KnownRevisions.describe(view, basis, this.#revisions));
  }

  /** Takes objects out of quarantine if they passed this validation or were deleted. */
  #release({ passed, gone }: Settled): void {
    const next = new Map(this.#entries);
    const mended: Entry[] = [];
    const deleted: Entry[] = [];
    for (const entry of passed) {
      const key = keyOf(entry.watch, entry.object);
      // Do not release the object if a newer revision of it was quarantined meanwhile.
      if (next.get(key) !== entry) continue;
      next.delete(key);
      mended.push(entry);
    }
    for (const { watch, object, revision } of gone) {
      const key = keyOf(watch, object);
      const entry = next.get(key);
      // Another revision means that the object was created again and refused meanwhile.
      if (entry?.revision !== revision) continue;
      next.delete(key);
      deleted.push(entry);
    }
    if (mended.length + deleted.length > 0) this.#change(next, { mended, deleted });
  }

  /** Keys of the quarantined or delayed objects that are due to be validated again. */
  dueRetries(subject: Pick<RenderSubject, 'view' | 'config' | 'fleet'>): ReadonlySet<string> {
    return this.#situation(subject.view).due(basisOf(subject.config, subject.fleet));
  }

  /** Milliseconds until the next quarantine retry; undefined if none is pending. */
  nextRetry(subject: Pick<RenderSubject, 'view' | 'config' | 'fleet'>): number | undefined {
    return this.#situation(subject.view).nextDue(basisOf(subject.config, subject.fleet));
  }

  /** Ends a quarantine retry. The next reconcile deploys the objects that passed; the others wait for another retry. */
  endRetry(draft: Draft, retry: ReadonlySet<string>, verdict: 'passed' | 'refused'): void {
    const { view, basis } = draft.subject;
    for (const { watch, object } of this.#situation(view).objectsOf(retry)) {
      const key = keyOf(watch, object.metadata);
      if (verdict === 'passed' && !draft.fresh.has(key)) this.#passed.set(key, this.#revisions.of(object));
    }
    if (verdict === 'passed') {
      this.keep(draft);
      this.#release(settledBy(draft));
      return;
    }
    const now = this.#options.clock.wall();
    const next = new Map(this.#entries);
    for (const key of retry) {
      const entry = next.get(key);
      if (entry !== undefined)
        next.set(key, Object.freeze({ ...entry, refusedAt: now, basis, doubtful: false }));
    }
    this.#change(next, {});
  }

  /** Writes pending changes to the store. */
  async close(): Promise<void> {
    await Promise.all([this.#document.close(), this.#known.close()]);
  }

  /** Forgets successfully retried revisions once they are part of the accepted state. */
  #forgetPassed(): void {
    const { view } = this.#reference;
    for (const [key, revision] of this.#passed) {
      const [watch = '', namespace = '', name = ''] = key.split('\0');
      const object =
        view?.watches.includes(watch) === true ? view.watch(watch).get(namespace, name) : undefined;
      if (object === undefined || this.#revisions.of(object) === revision) this.#passed.delete(key);
    }
  }

  #situation(view: StoreView): Situation {
    return new Situation({
      view,
      entries: this.#entries,
      offenders: this.#offenders,
      passed: this.#passed,
      reference: this.#reference,
      revisions: this.#revisions,
      now: this.#options.clock.wall(),
    });
  }

  #report(entry: Entry): QuarantinedObject {
    return report(entry, this.#revisions, this.#lost.has(keyOf(entry.watch, entry.object)));
  }

  /** Counts one refusal for each namespace with newly refused content, however many objects it has. */
  #countOffences(fresh: readonly Entry[]): void {
    const edits = fresh.filter(
      (entry) => this.#entries.get(keyOf(entry.watch, entry.object))?.revision !== entry.revision,
    );
    for (const [namespace, entries] of Map.groupBy(edits, ({ object }) => object.namespace)) {
      this.#offenders.add(namespace, [...new Set(entries.map(({ watch }) => watch))]);
    }
  }

  #change(
    next: ReadonlyMap<string, Entry>,
    {
      added = [],
      changed = [],
      mended = [],
      deleted = [],
    }: Partial<Record<'added' | 'changed' | 'mended' | 'deleted', readonly Entry[]>>,
  ): void {
    const { log, onChange } = this.#options;
    const before = new Map([...mended, ...deleted].map((entry) => [entry, this.#report(entry)]));
    this.#entries = next;
    const { text, lost } = describeQuarantine([...next.values()], this.#offenders.all);
    this.#lost = lost;
    this.#document.put(() => text);
    this.#gauge.set(next.values());
    const event: QuarantineChange = Object.freeze({
      added: added.map((entry) => this.#report(entry)),
      changed: changed.map((entry) => this.#report(entry)),
      released: [
        ...mended.map((entry) => ({ ...before.get(entry)!, because: 'mended' as const })),
        ...deleted.map((entry) => ({ ...before.get(entry)!, because: 'deleted' as const })),
      ],
      all: this.held,
    });
    for (const { object, reason, instead } of event.added) {
      log.warn({ object: describeRef(object), instead, reason }, 'an object was put into quarantine');
    }
    for (const { object, because } of event.released) {
      log.info({ object: describeRef(object), because }, 'an object was let out of quarantine');
    }
    if (event.added.length + event.changed.length + event.released.length > 0) onChange(event);
  }

  #parse(document: string, text: string | undefined, take: (text: string) => void): void {
    if (text === undefined) return;
    try {
      take(text);
    } catch (error) {
      // Save a copy of the broken document for the operator. The store itself preserves documents of newer releases.
      if (!(error instanceof NewerFormat))
        void this.#options.store?.write(`${document}-broken`, text).catch(() => {});
      this.#options.log.error(
        { err: error, document },
        'stored state cannot be used: all objects are validated again',
      );
    }
  }
}
