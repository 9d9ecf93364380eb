import { describeRef, refOf, type KubeObject, type StoreView } from '../contract/index.ts';
import { problemsOf, type Problem, type Failure } from './problems.ts';
import type { Accused, Draft } from './draft.ts';
import { findObjects, keyOfObject, type WatchedObject } from './identity.ts';

/** The cause of a refused render: objects, the configuration, or unknown. */
export type Blame =
  | { readonly kind: 'objects'; readonly accused: readonly Accused[] }
  /** The refused objects have changed since: the newest state must be validated instead. */
  | { readonly kind: 'outdated' }
  | { readonly kind: 'configuration'; readonly reason: string }
  | { readonly kind: 'unknown'; readonly reason: string };

/** A new configuration is itself blamed if it refuses more objects than this, or than 1 % of their kind if that is more. */
const FEW = 5;
const SHARE = 0.01;

/** If the errors name no object, up to this many recently changed objects are quarantined as suspects. */
const GUESSED = 5;

/** Maximum number of objects listed in one message. */
const LISTED = 5;

/** One problem with the objects that may have caused it. */
interface Traced extends Problem {
  readonly guilty: readonly WatchedObject[];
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
    const cleared = traced.filter(({ guilty, cleared }) => guilty.length === 0 && cleared.length > 0);
    if (isUnproven && cleared.length > 0) return this.#configuration(refusesAccepted(cleared));
    const accused = accusedOf(traced);
    if (accused.length === 0) {
      if (traced.some(({ isOutdated }) => isOutdated)) return { kind: 'outdated' };
      return isUnproven ? this.#configuration('no watched object is the cause') : this.#guess(traced);
    }
    const fault =
      isUnproven || failure.kind === 'pod' ? this.#faultOfConfiguration(accused, traced) : undefined;
    return fault === undefined ? { kind: 'objects', accused } : this.#configuration(fault);
  }

  /** True before the first accepted render of a configuration, which may be the cause itself. */
  get #isUnproven(): boolean {
    return this.#draft.reference.basis !== this.#draft.subject.basis;
  }

  #configuration(reason: string): Blame {
    return { kind: 'configuration', reason };
  }

  #trace(problem: Problem, failure: Failure): Traced {
    const named = problem.objects.flatMap((ref) => findObjects(this.#draft.subject.view, ref));
    const current = named.filter((held) => this.#isAsRendered(held, failure.view));
    const canHold = current.filter((held) => this.#draft.canHold(held));
    const isCleared = (held: WatchedObject): boolean => failure.kind !== 'pod' && this.#wasGood(held);
    const guilty = canHold.filter((held) => !isCleared(held));
    const retried = guilty.filter((held) => this.#draft.isRetried(held));
    return {
      ...problem,
      guilty: retried.length > 0 ? retried : guilty,
      cleared: canHold.filter(isCleared),
      isOutdated: named.length > current.length,
    };
  }

  /** Whether the content that is rendered for the object was accepted before. */
  #wasGood(held: WatchedObject): boolean {
    const { reference } = this.#draft;
    const hold = this.#draft.holdOf(held);
    if (hold === undefined) return reference.hasAccepted(held);
    return hold.instead === 'accepted' && this.#isUnproven && reference.basis !== undefined;
  }

  /** Whether the refused render used the same version of the object as the next attempt would. */
  #isAsRendered(held: WatchedObject, rendered: StoreView): boolean {
    if (rendered === this.#draft.view) return true;
    if (!rendered.watches.includes(held.watch)) return false;
    const now = contentIn(this.#draft.view, held);
    const then = contentIn(rendered, held);
    return (
      now !== undefined &&
      then !== undefined &&
      now.isUnavailable === then.isUnavailable &&
      this.#draft.revisionOf(now.object) === this.#draft.revisionOf(then.object)
    );
  }

  /** Blames the most recently changed objects. Used when no error names an object and the configuration passed before. */
  #guess(traced: readonly Traced[]): Blame {
    const { view } = this.#draft.subject;
    const reason = traced.map(({ message }) => message).join('\n');
    if (this.#hasGuessed) return { kind: 'unknown', reason };
    this.#hasGuessed = true;
    const changed = this.#draft.reference
      .changed(view, GUESSED + this.#draft.subject.holds.length)
      ?.filter((held) => this.#draft.holdOf(held) === undefined);
    if (changed === undefined || changed.length === 0 || changed.length > GUESSED)
      return { kind: 'unknown', reason };
    return {
      kind: 'objects',
      accused: changed.map((held) => ({ ...held, reason, doubtful: changed.length > 1 })),
    };
  }

  #faultOfConfiguration(accused: readonly Accused[], traced: readonly Traced[]): string | undefined {
    for (const { line, message, guilty } of traced) {
      if (line === undefined) continue;
      const namespaces = this.#namespaces.get(line) ?? new Set();
      for (const { object } of guilty) namespaces.add(object.metadata.namespace ?? '');
      this.#namespaces.set(line, namespaces);
      if (namespaces.size > 1) {
        return `one line of a template fails for objects of several namespaces (${[...namespaces].sort().join(', ')}): ${message}`;
      }
    }
    const keys = [...this.#draft.fresh.keys(), ...accused.map(keyOfObject)];
    const held = new Set(keys.filter((key) => this.#draft.before(key) === undefined));
    const most = this.#allowance(accused);
    if (held.size <= most) return undefined;
    return `it refuses ${held.size} objects, more than ${most}: ${names(accused)}`;
  }

  #allowance(accused: readonly Accused[]): number {
    const watches = new Set(accused.map(({ watch }) => watch));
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
function accusedOf(traced: readonly Traced[]): readonly Accused[] {
  const accused = new Map<string, Accused>();
  for (const { guilty, message } of traced) {
    const doubtful = guilty.length > 1;
    for (const held of guilty) {
      const key = keyOfObject(held);
      const known = accused.get(key);
      // A problem that names a single object proves its fault.
      if (known === undefined || (known.doubtful && !doubtful))
        accused.set(key, { ...held, reason: message, doubtful });
    }
  }
  return [...accused.values()];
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
