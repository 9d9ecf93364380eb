import {
  refOf,
  type KubeObject,
  type MergedConfig,
  type ServedInstead,
  type StoreView,
} from '../contract/index.ts';
import type { Overlay, Substitutions } from '../store/index.ts';
import { nextInstead, type Entry } from './entry.ts';
import { isSameObject, keyOfObject, type WatchedObject, type Revisions } from './identity.ts';
import type { Basis, Reference } from './reference.ts';
import type { SecurityFieldsOfKinds } from './security-fields.ts';

/** A quarantined object and what is rendered in its place. */
export interface Hold extends WatchedObject {
  readonly instead: ServedInstead;
  readonly accepted?: KubeObject;
  /** Undefined if the object itself was not refused: its change is only delayed, because its namespace keeps failing validation. */
  readonly entry?: Entry;
}

/** An object to quarantine. */
export interface Blamed extends WatchedObject {
  readonly reason: string;
  readonly doubtful: boolean;
}

export interface DraftOptions {
  readonly revisions: Revisions;
  readonly security: SecurityFieldsOfKinds;
  readonly substitutions: Substitutions;
  readonly reference: Reference;
  /** Milliseconds since the Unix epoch. */
  readonly now: number;
}

export interface DraftSubject {
  readonly view: StoreView;
  readonly config: Pick<MergedConfig, 'annotations'>;
  readonly basis: Basis;
  /** What is served in place of each quarantined object when the validation begins. */
  readonly holds: readonly Hold[];
  /** Quarantined objects that this render tries again: those due for a retry, and edited ones unless their namespace keeps failing. */
  readonly retried: ReadonlyMap<string, Entry>;
  /** Keys of the quarantined objects that a background retry validates again. */
  readonly retry: ReadonlySet<string>;
  /** Entries of deleted objects when the validation begins. An object that is quarantined later may just be newer than `view`. */
  readonly gone: readonly Entry[];
}

function proposalOf({ watch, object, instead, accepted }: Hold): Overlay {
  if (instead === 'accepted' && accepted !== undefined) return { watch, object: accepted };
  if (instead === 'unavailable') return { watch, unavailable: object };
  return { watch, delete: { namespace: object.metadata.namespace ?? '', name: object.metadata.name } };
}

/** Tentative changes to the quarantine while a render is validated. `Quarantine.keep` commits them. */
export class Draft {
  readonly subject: DraftSubject;
  readonly #options: DraftOptions;
  readonly #holds: Map<string, Hold>;
  readonly #fresh = new Map<string, Entry>();
  #view: StoreView | undefined;

  constructor(subject: DraftSubject, options: DraftOptions) {
    this.subject = subject;
    this.#options = options;
    this.#holds = new Map(subject.holds.map((hold) => [keyOfObject(hold), hold]));
  }

  get reference(): Reference {
    return this.#options.reference;
  }

  /** The view to render, with every quarantined object replaced. The same instance until the quarantine changes. */
  get view(): StoreView {
    this.#view ??= this.#options.substitutions.apply(
      this.subject.view,
      [...this.#holds.values()].map(proposalOf),
    );
    return this.#view;
  }

  /** The quarantine entries that this validation adds, by key. */
  get fresh(): ReadonlyMap<string, Entry> {
    return this.#fresh;
  }

  /** The entries of quarantined objects that were rendered again and not refused this time. */
  get passed(): readonly Entry[] {
    return [...this.subject.retried].flatMap(([key, entry]) => (this.#holds.has(key) ? [] : [entry]));
  }

  /** The object's quarantine entry from before this validation began. */
  before(key: string): Entry | undefined {
    const { retried, holds } = this.subject;
    return retried.get(key) ?? holds.find((hold) => keyOfObject(hold) === key)?.entry;
  }

  /** Whether the object is being retried. If an error names several objects, the retried ones are suspected first. */
  isRetried(item: WatchedObject): boolean {
    const key = keyOfObject(item);
    return this.subject.retried.has(key) || this.subject.retry.has(key);
  }

  holdOf(item: WatchedObject): Hold | undefined {
    return this.#holds.get(keyOfObject(item));
  }

  revisionOf(object: KubeObject): string {
    return this.#options.revisions.of(object);
  }

  /** Whether the object has a fallback left. The order is: accepted revision, 503, no routes. */
  canHold(item: WatchedObject): boolean {
    const hold = this.holdOf(item);
    return hold === undefined || nextInstead(hold.instead) !== undefined;
  }

  /**
   * Adds all other unvalidated objects of the same watch and namespace to those to quarantine; each is later retried alone.
   * Does nothing before a configuration's first accepted render, when all objects are unvalidated.
   */
  withNeighbours(blamed: readonly Blamed[]): readonly Blamed[] {
    if (this.reference.basis !== this.subject.basis) return blamed;
    const all = new Map(blamed.map((one) => [keyOfObject(one), one]));
    for (const { watch, object: named, reason } of blamed) {
      for (const object of this.subject.view.watch(watch).list()) {
        const item = { watch, object };
        const key = keyOfObject(item);
        if (object.metadata.namespace !== named.metadata.namespace || all.has(key)) continue;
        if (this.#holds.has(key) || this.reference.hasAccepted(item)) continue;
        all.set(key, { ...item, reason: `others of its namespace are refused: ${reason}`, doubtful: true });
      }
    }
    return [...all.values()];
  }

  hold(blamed: readonly Blamed[]): void {
    for (const one of blamed) {
      const key = keyOfObject(one);
      const entry = this.#entryOf(one, this.#holds.get(key), this.subject.retried.get(key));
      const { watch, object } = one;
      const { instead, accepted } = entry;
      this.#fresh.set(key, entry);
      this.#holds.set(key, { watch, object, instead, entry, ...(accepted && { accepted }) });
    }
    this.#view = undefined;
  }

  #entryOf(
    { watch, object, reason, doubtful }: Blamed,
    hold: Hold | undefined,
    retried: Entry | undefined,
  ): Entry {
    const { now } = this.#options;
    const before = hold?.entry ?? retried;
    const accepted = hold === undefined ? this.#acceptedOf(watch, object, retried) : undefined;
    const instead = hold === undefined ? this.#firstInstead(object, accepted) : nextInstead(hold.instead)!;
    return Object.freeze({
      watch,
      object: refOf(object),
      revision: this.revisionOf(object),
      reason,
      instead,
      ...(accepted && { accepted }),
      since: before?.since ?? now,
      refusedAt: now,
      basis: this.subject.basis,
      doubtful,
    });
  }

  /** The last accepted revision of the object, other than the refused one. */
  #acceptedOf(watch: string, object: KubeObject, retried: Entry | undefined): KubeObject | undefined {
    const known = retried?.accepted === undefined ? [] : [retried.accepted];
    return [...known, ...this.reference.acceptedStates({ watch, object })].find(
      (state) => isSameObject(state, object) && this.revisionOf(state) !== this.revisionOf(object),
    );
  }

  #firstInstead(object: KubeObject, accepted: KubeObject | undefined): ServedInstead {
    if (accepted === undefined) return 'unavailable';
    return this.#options.security.isEdited(accepted, object, this.subject.config)
      ? 'unavailable'
      : 'accepted';
  }
}

/**
 * The entries to release from quarantine once a render is accepted. Keeping the whole `Draft` would leak memory: it refers to the
 * previously accepted snapshot, which refers to an earlier one.
 */
export interface Settled {
  readonly passed: readonly Entry[];
  readonly gone: readonly Entry[];
}

export function settledBy({ subject: { gone }, passed }: Draft): Settled {
  return { passed, gone };
}
