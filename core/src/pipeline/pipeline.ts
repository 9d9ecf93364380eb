import { resolveRequires, type Dropped, type Served } from '../config/index.ts';
import {
  Bug,
  Cancelled,
  type Candidate,
  type Clock,
  type ConfigSet,
  type ConfigVariant,
  type ConfigVersion,
  type Finding,
  type HookContext,
  type Hooks,
  type ValidatorKind,
  type MergedConfig,
  type Rendered,
  type Renderer,
  type Verdict,
} from '../contract/index.ts';
import { recordingView } from '../store/index.ts';
import {
  OTHER_VALIDATORS,
  type Evaluation,
  type FirstPhase,
  type PendingCheck,
  type Rendering,
  type RenderSubject,
} from './evaluation.ts';
import { runValidators } from './validators.ts';
import { SetCollector } from './set-collector.ts';
import { sha256 } from '../tools/sha256.ts';

export interface PipelineOptions {
  readonly hooks: Hooks;
  /** Pure. @throws Refused */
  readonly merge: (set: ConfigSet) => MergedConfig;
  readonly renderer: Pick<Renderer, 'prepare' | 'droppedOf'>;
  readonly clock: Clock;
  /** Warnings about the HAProxy that validates, such as a version that differs from the pods'. They are added to every verdict. */
  readonly remarks?: () => Promise<readonly Finding[]>;
}

/** A configuration with compiled templates. Parts that need a kind of object which the cluster does not serve are dropped. */
export interface Prepared {
  readonly config: MergedConfig;
  readonly dropped: readonly Dropped[];
}

/** The verdict of some validators, and the time that they took. */
export interface TimedVerdict {
  readonly verdict: Verdict;
  readonly validationMs: number;
}

interface AllValidated extends Rendering {
  readonly haproxy: TimedVerdict;
  readonly others: TimedVerdict;
}

function validatedByOthers({ candidate, findings, durations }: PendingCheck): Omit<AllValidated, 'haproxy'> {
  const { renderMs, validationMs } = durations;
  return { candidate, renderMs, others: { verdict: { kind: 'passed', findings }, validationMs } };
}

function check({ signal }: HookContext): void {
  if (signal.aborted) throw new Cancelled('the pipeline was cancelled', { cause: signal.reason });
}

/**
 * Runs the stages load, merge, render and validate, for reconciles, admission and the CLI alike. It checks the abort signal between
 * stages and before it returns or reports a result, so cancelled work publishes nothing.
 */
export class Pipeline {
  readonly #parts: PipelineOptions;

  constructor(parts: PipelineOptions) {
    this.#parts = parts;
  }

  /**
   * @param onVersion Called with the version that the source reports, also when loading fails afterwards.
   * @throws Refused when the source has no configuration.
   */
  async load(context: HookContext, onVersion?: (version: ConfigVersion) => void): Promise<ConfigSet> {
    check(context);
    const { load } = this.#parts.hooks;
    const collector = new SetCollector(load.taps[0]?.name ?? 'load');
    try {
      await load.promise(collector, context);
    } finally {
      if (collector.reported !== undefined) onVersion?.(collector.reported);
    }
    check(context);
    return collector.set;
  }

  /** @throws Refused */
  merge(set: ConfigSet): MergedConfig {
    const merged = this.#parts.merge(set);
    const reported = this.#parts.hooks.merge.call(merged, set);
    if (reported !== merged)
      throw new Bug('a tap of merge returned another configuration: taps may only read it');
    return merged;
  }

  /** Drops the parts that need resource kinds which the cluster lacks, and compiles the templates. @throws Refused */
  prepare(merged: MergedConfig, served: Served): Prepared {
    const { config, dropped } = resolveRequires(merged, served, sha256);
    this.#parts.renderer.prepare(config, dropped);
    return { config, dropped };
  }

  /** Prepares a variant of a prepared configuration. It must not be deployed. @throws Refused */
  vary(prepared: MergedConfig, changes: ConfigVariant): MergedConfig {
    const dropped = this.#parts.renderer.droppedOf?.(prepared) ?? [];
    const { config } = resolveRequires({ ...prepared, ...changes }, () => true, sha256);
    this.#parts.renderer.prepare(config, dropped);
    return config;
  }

  /** Renders without validation. The result must not be deployed. */
  async render(subject: RenderSubject, context: HookContext): Promise<Rendered> {
    return (await this.renderCandidate(subject, context)).candidate.rendered;
  }

  /**
   * Renders and asks all validators. HAProxy is asked first, because its messages about an unreadable file are the
   * clearest.
   * @throws Refused for errors of the templates or the plan; Cancelled when the signal aborts.
   */
  async evaluate(subject: RenderSubject, context: HookContext): Promise<Evaluation> {
    return await this.validate(await this.renderCandidate(subject, context), context);
  }

  /** The render step of `evaluate`. */
  async renderCandidate(subject: RenderSubject, context: HookContext): Promise<Rendering> {
    check(context);
    const { hooks, clock } = this.#parts;
    const start = clock.now();
    const view = recordingView(subject.view);
    const rendered = await hooks.render.promise(Object.freeze({ ...subject, view }), context);
    check(context);
    if (rendered === undefined) throw new Bug('no plugin rendered');
    const renderMs = clock.now() - start;
    hooks.rendered.call(rendered.plan, { durationMs: renderMs, caller: context.caller });
    const { config, fleet } = subject;
    return { candidate: Object.freeze({ rendered, config, view, fleet }), renderMs };
  }

  /** Asks HAProxy alone, and reports to no observer. `validate` completes the validation. */
  askHaproxy(candidate: Candidate, context: HookContext): Promise<TimedVerdict> {
    return this.#validate(['haproxy'], candidate, context);
  }

  /** The validation step of `evaluate`. @param asked HAProxy's verdict, if the caller has it. */
  async validate(rendering: Rendering, context: HookContext, asked?: TimedVerdict): Promise<Evaluation> {
    const haproxy = asked ?? (await this.askHaproxy(rendering.candidate, context));
    const others = await this.#validate(OTHER_VALIDATORS, rendering.candidate, context);
    return await this.#answer({ ...rendering, haproxy, others }, context);
  }

  /** @deprecated Use `validate`. */
  judge(...asked: Parameters<Pipeline['validate']>): Promise<Evaluation> {
    return this.validate(...asked);
  }

  /**
   * Asks all validators but HAProxy. Where one of them does not pass the render HAProxy is asked too, so that all
   * errors are known at once.
   */
  async validateFirstPhase(rendering: Rendering, context: HookContext): Promise<FirstPhase> {
    const { candidate, renderMs } = rendering;
    const others = await this.#validate(OTHER_VALIDATORS, candidate, context);
    if (others.verdict.kind === 'passed') {
      const { findings } = others.verdict;
      const durations = { renderMs, validationMs: others.validationMs };
      return { kind: 'pending', pending: Object.freeze({ candidate, findings, durations }) };
    }
    const haproxy = await this.#validate(['haproxy'], candidate, context);
    return { kind: 'complete', evaluation: await this.#answer({ ...rendering, haproxy, others }, context) };
  }

  /** Renders and asks all validators but HAProxy. Undefined unless they pass the render. */
  async renderIfOthersPass(subject: RenderSubject, context: HookContext): Promise<Rendered | undefined> {
    const { candidate } = await this.renderCandidate(subject, context);
    const { verdict } = await this.#validate(OTHER_VALIDATORS, candidate, context);
    return verdict.kind === 'passed' ? candidate.rendered : undefined;
  }

  /** Has HAProxy check a render that all other validators passed. @throws Cancelled when the signal aborts. */
  async completeCheck(pending: PendingCheck, context: HookContext): Promise<Evaluation> {
    check(context);
    const haproxy = await this.#validate(['haproxy'], pending.candidate, context);
    return await this.#answer({ ...validatedByOthers(pending), haproxy }, context);
  }

  /** Like `completeCheck`, but uses a cached `haproxy -c` result for the same plan. Only reconciles may do this. */
  recallCheck(pending: PendingCheck, verdict: Verdict, context: HookContext): Promise<Evaluation> {
    return this.#answer({ ...validatedByOthers(pending), haproxy: { verdict, validationMs: 0 } }, context);
  }

  /** Reports a validation result to observers and returns it, unless the work was cancelled meanwhile. */
  async #answer(
    { candidate: { rendered }, renderMs, haproxy, others }: AllValidated,
    context: HookContext,
  ): Promise<Evaluation> {
    const { hooks, remarks } = this.#parts;
    const judged = combineVerdicts([haproxy.verdict, others.verdict]);
    const verdict = { ...judged, findings: [...judged.findings, ...((await remarks?.()) ?? [])] };
    check(context);
    const validationMs = haproxy.validationMs + others.validationMs;
    if (verdict.kind !== 'interrupted') {
      for (const hook of [hooks.validated, hooks.judged])
        hook.call(rendered.plan, verdict, { durationMs: validationMs, caller: context.caller });
    }
    return { rendered, verdict, haproxy: haproxy.verdict, durations: { renderMs, validationMs } };
  }

  async #validate(
    kinds: readonly ValidatorKind[],
    candidate: Candidate,
    context: HookContext,
  ): Promise<TimedVerdict> {
    const { hooks, clock } = this.#parts;
    const start = clock.now();
    const verdict = await runValidators({ hooks }, kinds, candidate, context);
    check(context);
    return { verdict, validationMs: clock.now() - start };
  }
}

/** Combines verdicts: refused if any is refused, else interrupted if any is interrupted, else passed. */
function combineVerdicts(verdicts: readonly Verdict[]): Verdict {
  const findings = verdicts.flatMap((verdict) => verdict.findings);
  if (verdicts.some(({ kind }) => kind === 'refused')) return { kind: 'refused', findings };
  const reasons = verdicts.flatMap((verdict) => (verdict.kind === 'interrupted' ? verdict.reason : []));
  if (reasons.length > 0) return { kind: 'interrupted', reason: reasons.join('; '), findings };
  return { kind: 'passed', findings };
}
