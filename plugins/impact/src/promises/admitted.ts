import type { Clock, KubeObject, Proposal, ProposedChange, StoreView } from '@haptic/core/contract';
import type { TouchedHosts } from '../touched-hosts.ts';

/** An admitted change that no watch shows after this time was not stored. Other webhooks may delay it so long. */
export const UNSEEN_MS = 30_000;

/** An object that comes and goes between two looks would count as unseen. */
const LOOK_MS = 100;

export interface Earlier {
  readonly proposal: Proposal;
  readonly admitted: Promise<boolean>;
  /** Undefined until the change has its answer. */
  isAdmitted?: boolean;
  /** The hosts that it touches by itself. Undefined for a promise. */
  readonly touched: TouchedHosts | undefined;
}

interface Entry extends Earlier {
  /** The object that the change replaces. */
  readonly former: KubeObject | undefined;
  untilMs: number;
}

const nameOf = (proposal: Proposal) => ('object' in proposal ? proposal.object.metadata : proposal.delete);

function objectIn(view: StoreView, proposal: Proposal): KubeObject | undefined {
  const { namespace = '', name } = nameOf(proposal);
  return view.watch(proposal.watch).get(namespace, name);
}

function isSameObject(one: Proposal, other: Proposal): boolean {
  const [a, b] = [nameOf(one), nameOf(other)];
  return one.watch === other.watch && a.name === b.name && (a.namespace ?? '') === (b.namespace ?? '');
}

/** Whether the view shows the change, or a later one of its object. */
function isSeen({ proposal, former }: Entry, view: StoreView): boolean {
  const live = objectIn(view, proposal);
  if ('delete' in proposal) return live === undefined || live.metadata.uid !== former?.metadata.uid;
  // An update has the version that it replaces, which the watch may not have shown yet either.
  const isBehind =
    Number(live?.metadata.resourceVersion) <= Number(proposal.object.metadata.resourceVersion || NaN);
  return live !== former && !isBehind;
}

/** The changes that this controller has admitted or is about to, in their order, until its watches show them. */
export class AdmittedChanges {
  readonly #clock: Pick<Clock, 'now' | 'sleep'>;
  readonly #view: () => StoreView | undefined;
  readonly #signal: AbortSignal;
  #entries: readonly Entry[] = [];
  #isLooking = false;

  constructor(clock: Pick<Clock, 'now' | 'sleep'>, view: () => StoreView | undefined, signal: AbortSignal) {
    [this.#clock, this.#view, this.#signal] = [clock, view, signal];
  }

  unseenIn(view: StoreView): readonly Earlier[] {
    const now = this.#clock.now();
    return (this.#entries = this.#entries.filter(
      (entry) => now < entry.untilMs && view.watches.includes(entry.proposal.watch) && !isSeen(entry, view),
    ));
  }

  /** Whether a write leaves its object as it is. The store keeps the former object then, so no watch would ever show the write. */
  changesNothing({ proposal, after }: Pick<ProposedChange, 'proposal' | 'after'>, view: StoreView): boolean {
    return (
      objectIn(after.input.view, proposal) === objectIn(view, proposal) &&
      !this.unseenIn(view).some((entry) => isSameObject(entry.proposal, proposal))
    );
  }

  /**
   * Puts a change behind all others, so that of any two the later one knows the earlier. A dry run is not kept.
   * @returns The earlier changes of other objects that `view` lacks.
   */
  enter(
    { proposal, admitted }: Pick<ProposedChange, 'proposal' | 'admitted'>,
    view: StoreView,
    touched?: TouchedHosts,
  ): readonly Earlier[] {
    const earlier = this.unseenIn(view).filter((entry) => !isSameObject(entry.proposal, proposal));
    if (admitted === undefined) return earlier;
    const entry: Entry = { proposal, admitted, touched, former: objectIn(view, proposal), untilMs: Infinity };
    this.#entries = [...this.#entries, entry];
    void admitted.then((isAdmitted) =>
      Object.assign(entry, { isAdmitted, untilMs: isAdmitted ? this.#clock.now() + UNSEEN_MS : -Infinity }),
    );
    if (!this.#isLooking) this.#look().catch(() => {});
    return earlier;
  }

  async #look(): Promise<void> {
    this.#isLooking = true;
    while (this.#entries.length > 0) {
      await this.#clock.sleep(LOOK_MS, this.#signal);
      const view = this.#view();
      if (view !== undefined) this.unseenIn(view);
    }
    this.#isLooking = false;
  }
}
