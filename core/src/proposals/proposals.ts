import pLimit from 'p-limit';
import {
  Retry,
  type Clock,
  type HookContext,
  type Hooks,
  type Proposal,
  type ProposalAnswer,
  type ProposalOptions,
  type Rendered,
  type RenderInput,
} from '../contract/index.ts';
import type { TimedVerdict, Pipeline, Rendering } from '../pipeline/index.ts';
import { overlay } from '../store/index.ts';
import { asError } from '../tools/as-error.ts';
import { unlessAborted } from '../tools/deadline.ts';
import { footprintOf } from './footprint.ts';
import { annotationError, answerOf, failureOf, type Checked } from './validate-proposal.ts';
import { reviewed } from './review.ts';
import { Rounds } from './rounds.ts';
import { SharedChecks, type Member } from './shared-checks.ts';
import { untilAllAbort } from './until-all-abort.ts';

export interface ProposalsOptions {
  readonly pipeline: Pick<Pipeline, 'renderCandidate' | 'askHaproxy' | 'validate'>;
  readonly review?: Hooks['review'];
  /** The live state, with quarantined objects replaced by their fallbacks. */
  readonly served: () => RenderInput | undefined;
  readonly clock: Clock;
}

interface Waiting extends Pick<PromiseWithResolvers<Checked | Error>, 'resolve'> {
  readonly proposal: Proposal;
  readonly context: HookContext;
  readonly skipsCertificates: boolean;
  isAnswered?: true;
}

/** A proposal in one round. If that gives way, its work ends and gives no answer. */
function attemptOf(waiting: Waiting, givesWay: AbortSignal): Waiting {
  return {
    ...waiting,
    context: { ...waiting.context, signal: AbortSignal.any([waiting.context.signal, givesWay]) },
    resolve(result) {
      if (givesWay.aborted) return;
      waiting.isAnswered = true;
      waiting.resolve(result);
    },
  };
}

/** Proposals that wait for their answer. More are denied. */
const MOST_OPEN = 250;

/** Proposals that the validators other than HAProxy see at once. Each holds all its files in memory. */
const VALIDATED_AT_ONCE = 4;

/**
 * Validates proposed changes of watched objects, as for admission. Each is rendered and shown to the validators by itself, except that
 * proposals which wait at the same time may share a check by HAProxy.
 */
export class Proposals {
  readonly #options: ProposalsOptions;
  readonly #rounds: Rounds<Waiting>;
  readonly #slots = pLimit(VALIDATED_AT_ONCE);
  #open = 0;

  constructor(options: ProposalsOptions) {
    this.#options = options;
    this.#rounds = new Rounds(options.clock, (all, givesWay) => {
      const round = all.filter(({ isAnswered }) => !isAnswered).map((one) => attemptOf(one, givesWay));
      return this.#run(round).catch((error: Error) => round.forEach(({ resolve }) => resolve(error)));
    });
  }

  /** @throws Retry while no configuration serves, or too many proposals wait; Cancelled */
  async validate(
    proposal: Proposal,
    signal: AbortSignal,
    options: ProposalOptions = {},
  ): Promise<ProposalAnswer> {
    this.#served();
    if (this.#open >= MOST_OPEN) throw new Retry(`${MOST_OPEN} other changes wait to be validated`);
    this.#open += 1;
    const since = this.#options.clock.now();
    const { admitted } = options;
    try {
      const context = { signal, caller: 'admission' } as const;
      const { promise, resolve } = Promise.withResolvers<Checked | Error>();
      this.#rounds.add({
        proposal,
        context,
        skipsCertificates: options.skipUnchangedCertificates ?? false,
        resolve,
      });
      const checked = await unlessAborted(promise, signal);
      if (checked instanceof Error) return failureOf(proposal, checked);
      const answer = async (): Promise<ProposalAnswer> => {
        const validated = await this.#slots(() =>
          answerOf(this.#options.pipeline, proposal, checked, context),
        );
        // A review takes no slot, so that a slow one holds up no other proposal.
        return await reviewed(this.#options, { proposal, checked, validated, since, admitted }, context);
      };
      return await unlessAborted(answer(), signal);
    } finally {
      this.#open -= 1;
    }
  }

  #served(): RenderInput {
    const served = this.#options.served();
    if (served === undefined) throw new Retry('no configuration serves yet');
    return served;
  }

  /** Renders each proposal of a round on top of the same state, and gets HAProxy's verdicts. */
  async #run(all: readonly Waiting[]): Promise<void> {
    const { pipeline } = this.#options;
    const round = all.filter(({ context }) => !context.signal.aborted);
    // Each new backend would take the same spare one, and no two proposals would be disjoint.
    const served = round.length > 1 ? { ...this.#served(), assignsSpares: false } : this.#served();
    const needsBase = round.length > 1 || round.some(({ skipsCertificates }) => skipsCertificates);
    const base = needsBase ? await this.#renderBase(served, round) : undefined;
    const members: Member[] = [];
    for (const waiting of round) {
      const { proposal, context, skipsCertificates, resolve } = waiting;
      const rendering = await this.#render(served, waiting);
      if (rendering === undefined) continue;
      const answer = (haproxy: TimedVerdict): void => resolve({ served, base, rendering, haproxy });
      if (base === undefined) await pipeline.askHaproxy(rendering.candidate, context).then(answer, resolve);
      else {
        const footprint = footprintOf(base, rendering.candidate.rendered);
        members.push({ proposal, signal: context.signal, skipsCertificates, rendering, footprint, answer });
        // Deployments of endpoints go on between the renders.
        await new Promise((resume) => setImmediate(resume));
      }
    }
    if (base !== undefined) await new SharedChecks({ pipeline, served, base }).validate(members);
  }

  /** Undefined if the live state does not render. Each proposal, which may repair it, is then checked by itself. */
  async #renderBase(served: RenderInput, round: readonly Waiting[]): Promise<Rendered | undefined> {
    using waiting = untilAllAbort(round.map(({ context }) => context.signal));
    const rendering = this.#options.pipeline.renderCandidate(served, {
      signal: waiting.signal,
      caller: 'admission',
    });
    return await rendering.then(
      ({ candidate }) => candidate.rendered,
      () => undefined,
    );
  }

  /** Undefined if the render fails or finds an invalid annotation. That error is the proposal's answer. */
  async #render(
    served: RenderInput,
    { proposal, context, resolve }: Waiting,
  ): Promise<Rendering | undefined> {
    try {
      const view = overlay(served.view, [proposal]);
      const rendering = await this.#options.pipeline.renderCandidate({ ...served, view }, context);
      const error = annotationError(rendering.candidate.rendered, proposal);
      if (error === undefined) return rendering;
      resolve(error);
    } catch (error) {
      resolve(asError(error));
    }
    return undefined;
  }
}
