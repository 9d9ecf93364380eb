import type { FleetFacts, KubeObject, MergedConfig, StoreView } from '../contract/index.ts';
import { wasLookedUp } from '../store/index.ts';
import { isSameObject, keyOfObject, type WatchedObject, type Revisions } from './identity.ts';
import type { KnownRevisions } from './known-revisions.ts';

/** The configuration digest and HAProxy version that a validation used. When either changes, refused objects are retried. */
export type Basis = string;

export function basisOf(
  config: Pick<MergedConfig, 'digest'>,
  fleet: Pick<FleetFacts, 'haproxyVersion'>,
): Basis {
  return `${config.digest} ${fleet.haproxyVersion}`;
}

/** How many earlier accepted snapshots are kept, to find a fallback for an object whose accepted revision a pod refuses. */
const EARLIER = 4;

interface Accepted {
  readonly view: StoreView;
  readonly basis: Basis;
}

/** The accepted state: the last view that passed, or, after a restart, the stored digests of its objects. */
export class Reference {
  readonly #revisions: Revisions;
  readonly #known: KnownRevisions | undefined;
  readonly #accepted: Accepted | undefined;
  /** Earlier accepted snapshots of the store, newest first. */
  readonly #earlier: readonly StoreView[];

  constructor(
    revisions: Revisions,
    known?: KnownRevisions,
    accepted?: Accepted,
    earlier: readonly StoreView[] = [],
  ) {
    this.#revisions = revisions;
    this.#known = known;
    this.#accepted = accepted;
    this.#earlier = earlier;
  }

  get view(): StoreView | undefined {
    return this.#accepted?.view;
  }

  /** The configuration digest and HAProxy version of the last accepted render; undefined before the first one. */
  get basis(): Basis | undefined {
    return this.#accepted?.basis ?? this.#known?.basis;
  }

  with(accepted: Accepted): Reference {
    const before = this.view === undefined || this.view === accepted.view ? [] : [this.view];
    const earlier = [...before, ...this.#earlier].slice(0, EARLIER);
    return new Reference(this.#revisions, this.#known, accepted, earlier);
  }

  /** The last accepted revision of the object. */
  accepted({ watch, object }: WatchedObject): KubeObject | undefined {
    return stateIn(this.view, watch, object);
  }

  /** The accepted revisions of the object, newest first. A pod may refuse a revision that every validator accepted. */
  acceptedStates({ watch, object }: WatchedObject): readonly KubeObject[] {
    return [this.view, ...this.#earlier].flatMap((view) => stateIn(view, watch, object) ?? []);
  }

  /** Whether the object was accepted with its present content. */
  hasAccepted(item: WatchedObject): boolean {
    if (this.view === undefined) {
      return this.#known?.has(keyOfObject(item), this.#revisions.of(item.object)) ?? false;
    }
    const found = this.accepted(item);
    return (
      found === item.object ||
      (found !== undefined && this.#revisions.of(found) === this.#revisions.of(item.object))
    );
  }

  /** Objects that renders read and whose content was not accepted yet; undefined if there are more than `most`. */
  changed(view: StoreView, most: number): readonly WatchedObject[] | undefined {
    const changed: WatchedObject[] = [];
    for (const watch of view.watches) {
      for (const object of view.watch(watch).list()) {
        if (!wasLookedUp(view, watch, object) || this.hasAccepted({ watch, object })) continue;
        changed.push({ watch, object });
        if (changed.length > most) return undefined;
      }
    }
    return changed;
  }
}

function stateIn(view: StoreView | undefined, watch: string, object: KubeObject): KubeObject | undefined {
  if (view === undefined || !view.watches.includes(watch)) return undefined;
  const found = view.watch(watch).get(object.metadata.namespace ?? '', object.metadata.name);
  return found !== undefined && isSameObject(found, object) ? found : undefined;
}
