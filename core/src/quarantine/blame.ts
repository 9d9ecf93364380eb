import { describeRef, refOf, type KubeObject, type StoreView } from '../contract/index.ts';
import { problemsOf, type Problem, type Failure } from './problems.ts';
import type { Blamed, Draft } from './draft.ts';
import { findObjects, keyOfObject, type WatchedObject } from './identity.ts';

/** The cause of a refused render: objects, the configuration, or unknown. */
export type Blame =
  | { readonly kind: 'objects'; readonly blamed: readonly Blamed[] }
  /** The refused objects have changed since: the newest state must be validated instead. */
  | { readonly kind: 'outdated' }
  | { readonly kind: 'configuration'; readonly reason: string }
  | { readonly kind: 'unknown'; readonly reason: string };

/** If a new configuration fails for more objects than this, and more than 1 % of their kind, it is refused instead of the objects. */
const FEW = 5;
const SHARE = 0.01;

/** If the errors name no object, up to this many recently changed objects are quarantined as suspects. */
const GUESSED = 5;

/** Maximum number of objects listed in one message. */
const LISTED = 5;

/** One problem with the objects that may have caused it. */
interface Traced extends Problem {
  readonly atFault: readonly WatchedObject[];
  /** Objects that the error names but that passed earlier with the same content, so they are not the cause. */
  readonly cleared: readonly WatchedObject[];
  readonly isOutdated: boolean;
}

/** Finds the objects to quarantine for a refused render, across repeated attempts to render without them. */
export class Investigation {
  readonly #draft: Draft;
  /** By template line, the namespaces of the objects for which it failed. */
  readonly #namespaces = new Map<string, Set<string>>();
  #hasGuessed = false;

  constructor(draft: Draft) {
    this.#draft = draft;
  }

  blame(failure: Failure): Blame {
    const traced = problemsOf(failure).map((problem) => this.#trace(problem, failure));
    const isUnproven = this.#isUnproven;
    const cleared = traced.filter(({ atFault, cleared }) => atFault.length === 0 && cleared.length > 0);
    if (isUnproven && cleared.length > 0) return this.#configuration(refusesAccepted(cleared));
    const blamed = blamedIn(traced);
    if (blamed.length === 0) {
      if (traced.some(({ isOutdated }) => isOutdated)) return { kind: 'outdated' };
      return isUnproven ? this.#configuration('no watched object is the cause') : this.#guess(traced);
    }
    const fault =
      isUnproven || failure.kind === 'pod' ? this.#faultOfConfiguration(blamed, traced) : undefined;
    return fault === undefined ? { kind: 'objects', blamed } : this.#configuration(fault);
  }

  /** True if no render has passed with this configuration and HAProxy version yet, so they may be at fault rather than an object. */
  get #isUnproven(): boolean {
    return this.#draft.reference.basis !== this.#draft.subject.basis;
  }

  #configuration(reason: string): Blame {
    return { kind: 'configuration', reason };
  }

  #trace(problem: Problem, failure: Failure): Traced {
    const named = problem.objects.flatMap((ref) => findObjects(this.#draft.subject.view, ref));
    const current = named.filter((item) => this.#isAsRendered(item, failure.view));
    const canHold = current.filter((item) => this.#draft.canHold(item));
    const isCleared = (item: WatchedObject): boolean => failure.kind !== 'pod' && this.#wasGood(item);
    const atFault = canHold.filter((item) => !isCleared(item));
    const retried = atFault.filter((item) => this.#draft.isRetried(item));
    return {
      ...problem,
      atFault: retried.length > 0 ? retried : atFault,
      cleared: canHold.filter(isCleared),
      isOutdated: named.length > current.length,
    };
  }

  /** Whether the rendered revision of the object passed validation earlier, which rules it out as the cause of the failure. */
  #wasGood(item: WatchedObject): boolean {
    const { reference } = this.#draft;
    const hold = this.#draft.holdOf(item);
    if (hold === undefined) return reference.hasAccepted(item);
    return hold.instead === 'accepted' && this.#isUnproven && reference.basis !== undefined;
  }

  /** Whether the refused render used the same version of the object as the next attempt would. */
  #isAsRendered(item: WatchedObject, rendered: StoreView): boolean {
    if (rendered === this.#draft.view) return true;
    if (!rendered.watches.includes(item.watch)) return false;
    const now = contentIn(this.#draft.view, item);
    const then = contentIn(rendered, item);
    return (
      now !== undefined &&
      then !== undefined &&
      now.isUnavailable === then.isUnavailable &&
      this.#draft.revisionOf(now.object) === this.#draft.revisionOf(then.object)
    );
  }

  /** Blames the objects that changed since the last accepted render, if they are few. For errors that name no object. */
  #guess(traced: readonly Traced[]): Blame {
    const { view } = this.#draft.subject;
    const reason = traced.map(({ message }) => message).join('\n');
    if (this.#hasGuessed) return { kind: 'unknown', reason };
    this.#hasGuessed = true;
    const changed = this.#draft.reference
      .changed(view, GUESSED + this.#draft.subject.holds.length)
      ?.filter((item) => this.#draft.holdOf(item) === undefined);
    if (changed === undefined || changed.length === 0 || changed.length > GUESSED)
      return { kind: 'unknown', reason };
    return {
      kind: 'objects',
      blamed: changed.map((item) => ({ ...item, reason, doubtful: changed.length > 1 })),
    };
  }

  #faultOfConfiguration(blamed: readonly Blamed[], traced: readonly Traced[]): string | undefined {
    for (const { line, message, atFault } of traced) {
      if (line === undefined) continue;
      const namespaces = this.#namespaces.get(line) ?? new Set();
      for (const { object } of atFault) namespaces.add(object.metadata.namespace ?? '');
      this.#namespaces.set(line, namespaces);
      if (namespaces.size > 1) {
        return `one line of a template fails for objects of several namespaces (${[...namespaces].sort().join(', ')}): ${message}`;
      }
    }
    const keys = [...this.#draft.fresh.keys(), ...blamed.map(keyOfObject)];
    const added = new Set(keys.filter((key) => this.#draft.before(key) === undefined));
    const most = this.#allowance(blamed);
    if (added.size <= most) return undefined;
    return `it refuses ${added.size} objects, more than ${most}: ${names(blamed)}`;
  }

  #allowance(blamed: readonly Blamed[]): number {
    const watches = new Set(blamed.map(({ watch }) => watch));
    const { view } = this.#draft.subject;
    const total = [...watches].reduce((sum, watch) => sum + view.watch(watch).list().length, 0);
    return Math.max(FEW, Math.floor(total * SHARE));
  }
}

function contentIn(
  view: StoreView,
  { watch, object: { metadata } }: WatchedObject,
): { readonly object: KubeObject; readonly isUnavailable: boolean } | undefined {
  const { namespace = '', name } = metadata;
  const object = view.watch(watch).get(namespace, name);
  if (object !== undefined) return { object, isUnavailable: false };
  const unavailable = view
    .watch(watch)
    .unavailable()
    .find((other) => other.metadata.name === name && (other.metadata.namespace ?? '') === namespace);
  return unavailable && { object: unavailable, isUnavailable: true };
}

/** Each object once, with the first problem that names it. */
function blamedIn(traced: readonly Traced[]): readonly Blamed[] {
  const blamed = new Map<string, Blamed>();
  for (const { atFault, message } of traced) {
    const doubtful = atFault.length > 1;
    for (const item of atFault) {
      const key = keyOfObject(item);
      const known = blamed.get(key);
      // An error that names only this object proves its fault, so it replaces an error that names several suspects.
      if (known === undefined || (known.doubtful && !doubtful))
        blamed.set(key, { ...item, reason: message, doubtful });
    }
  }
  return [...blamed.values()];
}

function refusesAccepted(traced: readonly Traced[]): string {
  const objects = traced.flatMap(({ cleared }) => cleared);
  return `it refuses objects that were accepted before: ${names(objects)}`;
}

function names(objects: readonly WatchedObject[]): string {
  const all = [...new Set(objects.map(({ object }) => describeRef(refOf(object))))];
  const more = all.length > LISTED ? ` and ${all.length - LISTED} more` : '';
  return all.slice(0, LISTED).join(', ') + more;
}
