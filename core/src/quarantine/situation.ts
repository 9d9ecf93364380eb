import type { KubeObject, StoreView } from '../contract/index.ts';
import type { Hold } from './draft.ts';
import type { Entry } from './entry.ts';
import { keyOf, keyOfObject, type WatchedObject, type Revisions } from './identity.ts';
import type { Offenders } from './offenders.ts';
import type { Reference } from './reference.ts';

/** Time between retries of an unchanged object. It may pass when an object that it refers to has changed. */
const AGAIN_MS = 10 * 60_000;

export interface SituationOptions {
  readonly view: StoreView;
  readonly entries: ReadonlyMap<string, Entry>;
  readonly offenders: Offenders;
  /** Revisions that passed a quarantine retry, by key. */
  readonly passed: ReadonlyMap<string, string>;
  readonly reference: Reference;
  readonly revisions: Revisions;
  /** Milliseconds since the Unix epoch. */
  readonly now: number;
}

/** A quarantined object with its present content. */
interface Placed extends WatchedObject {
  readonly key: string;
  readonly entry: Entry;
  readonly isEdited: boolean;
}

/**
 * Decides, for one snapshot of the cluster, which quarantined objects are validated again and when. An edited object joins the next
 * reconcile. But if its namespace failed validation repeatedly, it waits for a background retry, and so do all other changed objects
 * of that watch and namespace.
 */
export class Situation {
  readonly #options: SituationOptions;

  constructor(options: SituationOptions) {
    this.#options = options;
  }

  resolve(retry: ReadonlySet<string>): {
    readonly holds: readonly Hold[];
    readonly retried: ReadonlyMap<string, Entry>;
  } {
    const holds: Hold[] = [];
    const retried = new Map<string, Entry>();
    for (const { key, entry, isEdited, watch, object } of this.#placed()) {
      if (retry.has(key) || (isEdited && !this.#waits(entry))) retried.set(key, entry);
      else holds.push(holdOf(entry, { watch, object }));
    }
    for (const suspect of this.#suspects()) {
      if (retry.has(keyOfObject(suspect))) continue;
      const accepted = this.#options.reference.accepted(suspect);
      // Render the last accepted revision; an object without one is left out until it passes.
      holds.push(
        accepted === undefined
          ? { ...suspect, instead: 'nothing' }
          : { ...suspect, instead: 'accepted', accepted },
      );
    }
    return { holds, retried };
  }

  /**
   * Keys of the objects to retry now. Those quarantined on mere suspicion come last and one at a time, to find the one at fault.
   *
   * @param basis The configuration and HAProxy version of the retry.
   */
  due(basis: string): ReadonlySet<string> {
    const due = this.#waiting(basis).filter(({ at }) => at <= this.#options.now);
    const certain = due.filter(({ isAlone }) => !isAlone);
    return new Set((certain.length > 0 ? certain : due.slice(0, 1)).map(({ key }) => key));
  }

  nextDue(basis: string): number | undefined {
    const times = this.#waiting(basis).map(({ at }) => at);
    return times.length === 0 ? undefined : Math.max(0, Math.min(...times) - this.#options.now);
  }

  objectsOf(keys: ReadonlySet<string>): readonly WatchedObject[] {
    return [...this.#placed(), ...this.#suspects()].filter((item) => keys.has(keyOfObject(item)));
  }

  #waiting(
    basis: string,
  ): readonly { readonly key: string; readonly at: number; readonly isAlone: boolean }[] {
    const { offenders } = this.#options;
    const entries = this.#placed()
      .filter(({ isEdited, entry }) => !isEdited || this.#waits(entry))
      .map(({ key, entry, isEdited, object }) => {
        const { doubtful, refusedAt } = entry;
        if (isEdited)
          return { key, isAlone: false, at: offenders.notBefore(object.metadata.namespace ?? '') };
        return { key, isAlone: doubtful, at: doubtful || entry.basis !== basis ? 0 : refusedAt + AGAIN_MS };
      });
    const suspects = this.#suspects().map((suspect) => ({
      key: keyOfObject(suspect),
      isAlone: false,
      at: offenders.notBefore(suspect.object.metadata.namespace ?? ''),
    }));
    return [...entries, ...suspects];
  }

  #waits({ object }: Entry): boolean {
    return this.#options.offenders.isRepeated(object.namespace);
  }

  /** The quarantine entries whose object still exists, each with that object. */
  #placed(): readonly Placed[] {
    const { view, entries, revisions } = this.#options;
    return [...entries].flatMap(([key, entry]) => {
      const { watch, object: ref } = entry;
      const object = view.watches.includes(watch)
        ? view.watch(watch).get(ref.namespace, ref.name)
        : undefined;
      if (object === undefined) return [];
      return [{ key, entry, watch, object, isEdited: revisions.of(object) !== entry.revision }];
    });
  }

  /** Changed objects whose validation is delayed because their namespace keeps failing. Empty until a render passes after a restart. */
  #suspects(): readonly WatchedObject[] {
    const { offenders, reference, view } = this.#options;
    if (reference.view === undefined) return [];
    return offenders.repeated.flatMap(({ namespace, watches }) =>
      watches
        .filter((watch) => view.watches.includes(watch))
        .flatMap((watch) =>
          ofNamespace(view.watch(watch).list(), namespace).map((object) => ({ watch, object })),
        )
        .filter((item) => this.#isSuspect(item)),
    );
  }

  #isSuspect(item: WatchedObject): boolean {
    const { entries, passed, reference, revisions } = this.#options;
    const key = keyOf(item.watch, item.object.metadata);
    if (entries.has(key) || reference.hasAccepted(item)) return false;
    return passed.get(key) !== revisions.of(item.object);
  }
}

function holdOf(entry: Entry, item: WatchedObject): Hold {
  const { instead, accepted, object } = entry;
  // The object was deleted and created again: the revision of the old one is not served for the new one.
  if (object.uid !== item.object.metadata.uid) return { ...item, instead: 'nothing', entry };
  return { ...item, instead, entry, ...(accepted && { accepted }) };
}

/** The objects of one namespace, by binary search: lists are ordered by namespace. */
function ofNamespace(list: readonly KubeObject[], namespace: string): readonly KubeObject[] {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((list[middle]!.metadata.namespace ?? '') < namespace) low = middle + 1;
    else high = middle;
  }
  const objects: KubeObject[] = [];
  for (let at = low; at < list.length && (list[at]!.metadata.namespace ?? '') === namespace; at++)
    objects.push(list[at]!);
  return objects;
}
