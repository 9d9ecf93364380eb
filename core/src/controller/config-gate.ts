import {
  isOfRetainedProfile,
  Refused,
  type ConfigVersion,
  type Contents,
  type HookContext,
  type Hooks,
  type MergedConfig,
  type Problem,
  type RenderInput,
  type ReviewCollector,
} from '../contract/index.ts';
import { renderLazily, verdictError, type Evaluation } from '../pipeline/index.ts';
import {
  evaluateAround,
  evaluating,
  refusalError,
  type Draft,
  type Quarantine,
} from '../quarantine/index.ts';
import { refuseFailures, testConfig } from '../validation-tests/index.ts';
import type { FetchedContents } from './contents.ts';
import { ConfigRefusal, ReviewRefusal } from './errors.ts';
import type { LoopOptions } from './state.ts';
import type { Watching } from '../store/index.ts';
import type { SourcedConfig } from './withheld-config.ts';

/** A newly loaded configuration that is not validated yet, with the store of its watched objects. */
export interface LoadedConfig extends SourcedConfig {
  readonly watching: Watching;
  /** The version of the Kubernetes object that holds the configuration, if there is one. */
  readonly version?: ConfigVersion | undefined;
  /** Set if it served before this start: the newer one that a review had refused. */
  readonly standsInFor?: LoadedConfig | undefined;
}

/** A new configuration, compiled for the resource kinds that the API server serves. */
export interface Prepared extends LoadedConfig {
  /** The configuration to render, without content that needs kinds which the cluster lacks. */
  readonly config: MergedConfig;
  /** The optional watches whose kinds the API server did not serve, as a string for comparison. */
  readonly unserved: string;
}

/** A render of a new configuration that passed validation. */
export interface GatePassed {
  readonly prepared: Prepared;
  readonly input: RenderInput;
  readonly evaluation: Evaluation;
  /** Objects to quarantine if the candidate configuration is accepted. */
  readonly draft: Draft;
}

export interface ConfigGateOptions extends Pick<LoopOptions, 'pipeline' | 'validator' | 'clock'> {
  readonly hooks: Pick<Hooks, 'validate'>;
  readonly contents: Pick<FetchedContents, 'evaluateCandidate'>;
  readonly quarantine: Pick<Quarantine, 'draft'>;
}

/** What a render depends on besides the configuration and the objects. */
export type RenderContext = Omit<RenderInput, 'config' | 'view'>;

/** Names the optional watches whose kinds the API server lacks. The text changes when such a CRD is installed or removed. */
export function unservedOf({ merged, watching }: LoadedConfig): string {
  return Object.keys(merged.watchedResources)
    .filter((watch) => !watching.isServed(watch))
    .join();
}

/** Assertion types that run HAProxy, so that a retry may give another result. */
const JUDGED: ReadonlySet<string> = new Set(['haproxy_valid', 'routes']);

/**
 * The first part of the validation of a configuration: structure, templates and its own tests. It depends on no live object.
 *
 * @throws Refused for a configuration that must not serve, Retry when a validator gave no verdict.
 */
export async function passTests(
  { pipeline, hooks, validator, clock }: ConfigGateOptions,
  candidate: LoadedConfig,
  { fleet }: RenderContext,
  context: HookContext,
): Promise<Prepared> {
  const { merged, watching } = candidate;
  const unserved = unservedOf(candidate);
  const served = ({ watch }: { readonly watch: string }): boolean => watching.isServed(watch);
  let config: MergedConfig;
  try {
    ({ config } = pipeline.prepare(merged, served));
  } catch (error) {
    throw error instanceof Refused ? new ConfigRefusal('ConfigInvalid', error.problems) : error;
  }
  const ofValidator = { ...fleet, haproxyVersion: await validator.version() };
  const under = { pipeline, hooks, clock, merged, config, served, fleet: ofValidator, validator };
  const report = await testConfig(under, context);
  try {
    refuseFailures(report);
  } catch (error) {
    const isByValidator = report.tests.some(
      ({ isRefused, assertions }) =>
        isRefused === true ||
        assertions.some(({ type, failure }) => failure !== undefined && JUDGED.has(type)),
    );
    throw isByValidator && error instanceof Refused
      ? new ConfigRefusal('LoadGateFailed', error.problems)
      : error;
  }
  return { ...candidate, config, unserved };
}

/**
 * Validates a new configuration against the cluster's live objects: renders them and runs all validators. It must pass before the
 * configuration is deployed. Refused objects are quarantined, unless the configuration is at fault.
 *
 * @throws Refused for a configuration that must not serve, Retry when a validator gave no verdict.
 */
export async function passLiveObjects(
  options: ConfigGateOptions,
  prepared: Prepared,
  renderContext: RenderContext,
  context: HookContext,
): Promise<GatePassed> {
  const { watching, config } = prepared;
  const input = { config, view: watching.view(), ...renderContext };
  const last: { evaluated?: Evaluated } = {};
  const { evaluation, contents } = await options.contents.evaluateCandidate(async (contents) => {
    last.evaluated = await evaluateAroundObjects(options, { ...input, contents }, context);
    return last.evaluated.evaluation;
  }, context.signal);
  if (evaluation.verdict.kind === 'interrupted') throw verdictError(evaluation.verdict);
  const { draft, subject, refusal } = last.evaluated!;
  if (refusal !== undefined) throw refusal;
  return { prepared, input: { ...subject, contents }, evaluation, draft };
}

/**
 * Asks the hook `reviewConfig` about a configuration that has passed, and is to replace the one of `live`.
 *
 * @throws Refused with the errors of the taps
 */
export async function passReview(
  { pipeline, hooks, log }: Pick<LoopOptions, 'pipeline' | 'hooks' | 'log'>,
  live: RenderInput,
  { input, evaluation }: GatePassed,
  context: HookContext,
): Promise<void> {
  const before = renderLazily(pipeline, live, context);
  const problems: Problem[] = [];
  const findings: ReviewCollector = {
    add({ judge, severity, message }) {
      if (severity === 'error') problems.push({ where: judge, message });
      else log.warn({ judge }, message);
    },
  };
  await hooks.reviewConfig.promise(
    { before, after: { input, rendered: evaluation.rendered } },
    findings,
    context,
  );
  if (problems.length > 0) throw new ReviewRefusal(problems);
}

interface Evaluated {
  readonly evaluation: Evaluation;
  readonly subject: RenderInput;
  readonly draft: Draft;
  /** Set if the render was refused even after objects were quarantined. */
  readonly refusal?: Error;
}

async function evaluateAroundObjects(
  options: ConfigGateOptions,
  input: RenderInput & { readonly contents: Contents },
  context: HookContext,
): Promise<Evaluated> {
  const { pipeline, quarantine } = options;
  const draft = quarantine.draft(input);
  const around = await evaluateAround(draft, input, evaluating(pipeline, context));
  if (around.kind === 'evaluated') return { evaluation: around.value, subject: around.subject, draft };
  const { failure } = around;
  const refusal = refusalError(around);
  if (failure.kind !== 'verdict') throw refusal;
  const { rendered, verdict } = failure;
  const errors = verdict.findings.filter(({ severity }) => severity === 'error');
  const isOfUnused = errors.some(({ provenance }) => provenance && isOfRetainedProfile(provenance));
  if (input.retainedProfiles !== undefined && isOfUnused) {
    // Retry without the retained `defaults` profiles: no backend uses them, so they must not block a configuration.
    const { retainedProfiles: _, ...rest } = input;
    return await evaluateAroundObjects(options, rest, context);
  }
  const isHaproxys = errors.some(({ phase }) => phase === 'haproxy');
  const reason = isHaproxys ? 'HAProxyValidationFailed' : 'LoadGateFailed';
  const evaluation = { rendered, verdict, haproxy: verdict, durations: { renderMs: 0, validationMs: 0 } };
  return { evaluation, subject: input, draft, refusal: new ConfigRefusal(reason, refusal.problems) };
}
