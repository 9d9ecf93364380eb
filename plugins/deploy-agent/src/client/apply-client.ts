import { withoutSecretWords, type Clock, type Outcome, type Rendered } from '@haptic/core/contract';
import { backoff } from '@haptic/core/tools';
import type {
  AgentState,
  AnswerWithState,
  ApplyAnswer,
  ApplyMessage,
  Conflict,
  Prelude,
  Token,
} from '@haptic/agent/protocol';
import { AgentUnreachable } from './agent-client.ts';
import { PAUSES, type AgentPoller } from './agent-poller.ts';
import { ApplyAttempt } from './apply-attempt.ts';
import { applyMessage, revertMessage } from './apply-message.ts';
import { BindFailures, refusedBinds } from '../pods/bind-failures.ts';
import { CheckedPlans } from '../pods/checked-plans.ts';
import { KnownBad } from '../pods/known-bad.ts';
import type { KnownPlans } from '../transfer/known-plans.ts';
import type { Order } from '../pods/order.ts';
import { bytes, encoded, Oversize, tooLargeMessage } from './oversize.ts';
import type { PlanChunks } from '../transfer/plan-chunks.ts';
import { preludeOf } from '../transfer/prelude.ts';
import type { Tokens } from './epoch.ts';
import { withoutBinds } from '../pods/without-binds.ts';

export type Result = Omit<Outcome, 'pod' | 'durationMs'>;

export interface ApplyClientOptions {
  readonly poller: AgentPoller;
  readonly tokens: Tokens;
  readonly plans: KnownPlans;
  readonly chunks: PlanChunks;
  readonly clock: Clock;
}

const MAX_ATTEMPTS = 5;
const TAKEN_OVER: Pick<Outcome, 'result' | 'stage' | 'message'> = {
  result: 'rejected',
  stage: 'fence',
  message: 'another controller writes to this agent',
};

/** Sends applies to one agent and repeats them while their result is unknown. Never called concurrently. */
export class ApplyClient {
  readonly #options: ApplyClientOptions;
  readonly #knownBad: KnownBad;
  readonly #oversize = new Oversize();
  readonly #bindFailures = new BindFailures();
  readonly #checkedPlans = new CheckedPlans();
  /** The plan whose reload the agent has scheduled. */
  #scheduled: Rendered | undefined;
  /** The last plan that the pod accepted. */
  #accepted: Rendered | undefined;

  constructor(options: ApplyClientOptions) {
    this.#options = options;
    this.#knownBad = new KnownBad(options.clock);
  }

  /** Once the agent's scheduled reload has ended, remembers its plan as refused if the pod no longer has that plan. */
  learned(state: AgentState): void {
    if (this.#scheduled === undefined || state.pendingReload !== null) return;
    const { plan } = this.#scheduled;
    if (state.applied !== plan.id)
      this.#knownBad.note(plan.id, withoutSecretWords(state.lastApply?.message ?? '', this.#scheduled));
    this.#scheduled = undefined;
  }

  /**
   * Removes from a deployment the listeners that this pod could not bind a short while ago. Otherwise one such listener
   * would hold back every later change. Returns `order` itself where there is no such listener, or nothing can be left
   * out.
   */
  bindable(order: Order): Order {
    const { clock, poller } = this.#options;
    const addresses = this.#bindFailures.at(clock.now());
    const { replan } = order.plan;
    if (replan === undefined || addresses.size === 0) return order;
    const former = this.#accepted?.plan.id === poller.state?.applied ? this.#accepted : undefined;
    const held = poller.knowledge.pod(poller.name).baseline?.binds ?? [];
    const rendered = withoutBinds(order.rendered, addresses, {
      former,
      held: held.map(({ address }) => address),
    });
    if (rendered === undefined || rendered === order.rendered) return order;
    const plan = replan(rendered);
    const reasons = [...plan.reasons, ...[...addresses].map((address) => `bind_failed:${address}`)];
    return { ...order, rendered, plan: { ...plan, reasons }, variantOf: order.rendered.plan.id };
  }

  /** Deploys a plan to the pod. */
  async apply(order: Order, signal: AbortSignal): Promise<Result> {
    const { reasons } = order.plan;
    const known = this.#knownBad.outcome(order.rendered.plan.id);
    if (known !== undefined) return { ...known, reasons };
    const attempt = new ApplyAttempt(order);
    return await this.#untilAnswered(reasons, signal, async () => {
      const { poller, plans } = this.#options;
      const state = poller.state ?? (await poller.ask(signal));
      const oversize = this.#oversize.messageFor(order.rendered.plan.id, state);
      if (oversize !== undefined) return overLimits(oversize, reasons);
      const token = this.#token(attempt, state);
      const prelude = this.#prelude(attempt, state, token);
      const message = (): ApplyMessage => this.#message(attempt, state, token);
      const sent = prelude ? { prelude, rest: () => JSON.stringify(message()) } : encoded(message());
      if ('tooLarge' in sent) return this.#tooLarge(sent.tooLarge, attempt, state);
      // Register the plan before sending it: a long poll may report it before the apply returns.
      plans.sent(order.rendered.plan);
      const reply = await poller.client.apply('text' in sent ? sent.text : sent, signal);
      if (reply.kind === 'conflict') return await this.#settle(reply.conflict, attempt, signal);
      if (reply.kind === 'answer') return await this.#accept(reply.answer, attempt, signal);
      if (reply.kind === 'broken') return overLimits(reply.message, reasons);
      const size = bytes(Buffer.byteLength('text' in sent ? sent.text : sent.rest()));
      return this.#tooLarge(
        tooLargeMessage(message(), size, `the agent says ${reply.message}`),
        attempt,
        state,
      );
    });
  }

  /** Remembers that a plan exceeded the request size limit, to avoid building the same request again. */
  #tooLarge(message: string, { order }: ApplyAttempt, state: AgentState): Result {
    this.#oversize.note(order.rendered.plan.id, state, message);
    return overLimits(message, order.plan.reasons);
  }

  /**
   * Returns the pod from `plan` to its last known good files. Does nothing and returns undefined if the pod has another plan, or if its
   * HAProxy has loaded `plan`, which proves it valid.
   */
  async revert(plan: string, signal: AbortSignal): Promise<Result | undefined> {
    const { poller, tokens } = this.#options;
    const reasons = ['revert_lkg'];
    let token: ApplyAttempt['token'];
    let isCarried = true;
    let outbid = false;
    const result = await this.#untilAnswered(reasons, signal, async () => {
      if (token === undefined) {
        const state = await poller.ask(signal);
        isCarried = state.applied === plan && state.running !== plan;
        if (!isCarried) return { result: 'noop', reasons };
        token = tokens.next(state.token);
      }
      const reply = await poller.client.apply(JSON.stringify(revertMessage(plan, token)), signal);
      if (reply.kind === 'answer') return await this.#reverted(reply.answer, reasons, signal);
      if (reply.kind !== 'conflict') return overLimits(reply.message, reasons);
      // Another write reached the agent first. Retry on the new state, and raise our epoch once if the agent has seen a newer token.
      if (reply.conflict.reason === 'stale_epoch') {
        if (outbid || !(await tokens.outbid(reply.conflict.token, signal))) return { ...TAKEN_OVER, reasons };
        outbid = true;
      }
      token = undefined;
      return reply.conflict;
    });
    return isCarried ? result : undefined;
  }

  /** Retries a request until the agent responds. Safe because the agent deduplicates requests by fencing token. */
  async #untilAnswered(
    reasons: readonly string[],
    signal: AbortSignal,
    attempt: () => Promise<Result | Conflict>,
  ): Promise<Result> {
    const { poller, clock } = this.#options;
    let message = 'the agent did not answer';
    let failures = 0;
    for (let count = 0; count < MAX_ATTEMPTS; count += 1) {
      try {
        // Stop once leadership is lost: a new fencing token would belong to the next leader term.
        signal.throwIfAborted();
        const reply = await attempt();
        if ('result' in reply) return reply;
        message = `conflict: ${reply.reason}`;
      } catch (error) {
        if (signal.aborted) return { result: 'unreachable', reasons, message: `out of time: ${message}` };
        if (!(error instanceof AgentUnreachable)) throw error;
        message = error.message;
        await clock.sleep(backoff(++failures, PAUSES), signal).catch(() => {});
      }
    }
    poller.knowledge.lose();
    return { result: 'unreachable', reasons, message };
  }

  #token(attempt: ApplyAttempt, state: AgentState): Token {
    const { order } = attempt;
    const { poller, tokens } = this.#options;
    if (attempt.token === undefined) {
      attempt.token = tokens.next(state.token);
      attempt.expect = state.applied;
      attempt.knowsDrift = poller.knowledge.hasDrifted;
      // Fall back to a full reload if the operations were computed against a plan that the pod does not run.
      attempt.full ||= order.plan.mode !== 'reload' && order.plan.from !== state.applied;
    }
    return attempt.token;
  }

  #prelude(attempt: ApplyAttempt, state: AgentState, token: Token): Prelude | undefined {
    const { isFirst, full, order } = attempt;
    const before = this.#accepted?.plan;
    attempt.isFirst = false;
    if (!isFirst || full || state.prelude !== true || order.plan.mode !== 'runtime') return undefined;
    if (before === undefined || before.id !== this.#options.poller.knowledge.runs) return undefined;
    return preludeOf({ rendered: order.rendered, before, ops: order.plan.ops, token });
  }

  #message(attempt: ApplyAttempt, state: AgentState, token: Token): ApplyMessage {
    const { order } = attempt;
    const { chunks, poller } = this.#options;
    const before = this.#accepted;
    const isBase = !attempt.sendAll && before !== undefined && state.applied === before.plan.id;
    const base = isBase && attempt.missing.size === 0 && !poller.knowledge.hasDrifted ? before : undefined;
    // Whether every listed file is sent with its content, as for a pod without files or a request that lists only changed files. Otherwise
    // only the contents that the agent reported missing are sent.
    const sendsAll = attempt.sendAll || state.applied === null || base !== undefined;
    const kept = new Set(
      sendsAll || before === undefined ? [] : chunks.of(before.plan).map(({ digest }) => digest),
    );
    const message = applyMessage({
      rendered: order.rendered,
      protocol: state.protocol,
      token,
      expect: attempt.expect,
      mode: attempt.loads ? 'reload' : 'auto',
      changes: attempt.full ? undefined : order.plan,
      validated: order.validated,
      chunks,
      lacksChunk: (digest) => attempt.missing.has(digest) || !kept.has(digest),
      before: base,
      lacks: ({ path }) => sendsAll || attempt.missing.has(path),
    });
    return { ...this.#checkedPlans.of(order), ...message, withState: true };
  }

  /** Prepares the next attempt after a conflict, or returns why there is none. */
  async #settle(conflict: Conflict, attempt: ApplyAttempt, signal: AbortSignal): Promise<Conflict | Result> {
    const { poller, tokens } = this.#options;
    const { reasons, mode } = attempt.order.plan;
    if (conflict.reason === 'missing') {
      for (const name of [...(conflict.paths ?? []), ...(conflict.chunks ?? [])]) attempt.missing.add(name);
      // The agent wrote nothing, so the retry can use the same fencing token.
      return conflict;
    }
    if (conflict.reason === 'stale_epoch') {
      if (attempt.outbid || !(await tokens.outbid(conflict.token, signal))) return { ...TAKEN_OVER, reasons };
      attempt.outbid = true;
    }
    await poller.ask(signal);
    // A `noop` request only tells the pod that its plan passed validation. The pod has another plan by now, so do not retry.
    if (mode === 'noop' && conflict.reason !== 'stale_epoch') return { result: 'noop', reasons };
    // The pod may have other files than expected, so retry with a reload in place of runtime operations.
    attempt.full = mode !== 'noop';
    attempt.sendAll = conflict.reason === 'unknown_baseline';
    attempt.token = undefined;
    return conflict;
  }

  async #accept(received: AnswerWithState, attempt: ApplyAttempt, signal: AbortSignal): Promise<Result> {
    const { plan, rendered } = attempt.order;
    const { message } = received;
    const answer =
      message === undefined ? received : { ...received, message: withoutSecretWords(message, rendered) };
    const { poller, tokens } = this.#options;
    const unbindable = this.#noteBinds(received, rendered);
    poller.knowledge.remember(rendered.plan);
    this.#noteAccepted(answer, attempt);
    tokens.accepted();
    if (answer.outcome === 'rejected' && answer.stage === 'reload' && !unbindable) {
      this.#knownBad.note(rendered.plan.id, answer.message ?? '');
    }
    this.#scheduled = answer.outcome === 'scheduled' ? rendered : undefined;
    this.learned(await poller.afterApply(received.state, signal));
    poller.noteSeen();
    const reasons = [
      ...plan.reasons,
      ...(answer.fellBack ? ['fell_back'] : []),
      ...answer.skew.map((name) => `skew:${name}`),
    ];
    return resultOf(unbindable ? { ...answer, stage: 'bind' } : answer, reasons);
  }

  /** Whether the pod rejected the plan only because of addresses that it cannot bind. */
  #noteBinds(answer: ApplyAnswer, rendered: Rendered): boolean {
    const { clock } = this.#options;
    const tested = answer.unbindable ?? [];
    const refused = refusedBinds(answer, rendered);
    this.#bindFailures.note(tested, true, clock.now());
    this.#bindFailures.note(refused, false, clock.now());
    if (answer.outcome === 'reload')
      this.#bindFailures.bound(rendered.plan.binds.map(({ address }) => address));
    return tested.length + refused.length > 0;
  }

  async #reverted(answer: ApplyAnswer, reasons: readonly string[], signal: AbortSignal): Promise<Result> {
    const { poller, tokens } = this.#options;
    tokens.accepted();
    this.#scheduled = undefined;
    await poller.ask(signal);
    // Fetch the last known good plan that the pod reverted to: the next deployment is computed against it.
    await poller.learnPlan(signal);
    return resultOf(answer, reasons);
  }

  /** Remembers what the agent stores, so that the next message contains only the difference. */
  #noteAccepted({ outcome, planId }: ApplyAnswer, attempt: ApplyAttempt): void {
    const { poller } = this.#options;
    const { rendered } = attempt.order;
    if (outcome === 'rejected' || planId !== rendered.plan.id) return;
    this.#accepted = rendered;
    // Only a reload repairs drift, and only one requested after the drift was found: an earlier one may have kept a damaged file.
    if (attempt.knowsDrift && (attempt.loads || outcome === 'reload')) poller.knowledge.repaired();
  }
}

function overLimits(message: string, reasons: readonly string[]): Result {
  return { result: 'rejected', reasons, stage: 'limits', message };
}

function resultOf({ outcome, stage, message }: ApplyAnswer, reasons: readonly string[]): Result {
  return {
    result: outcome,
    reasons,
    ...(stage !== undefined && { stage }),
    ...(message !== undefined && { message }),
  };
}
