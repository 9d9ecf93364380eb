import type { MergedConfig, ValidationTest } from '../contract/config.ts';
import { Bug, Cancelled, Refused } from '../contract/errors.ts';
import { RenderAwaitsContent } from '../contract/render-errors.ts';
import { compareVersions } from '../tools/versions.ts';
import { checkAssertion, type Trials } from './assertions.ts';
import { asItsLibraryKnows } from './library-claims.ts';
import { excuseOlderCopies } from './older-copies.ts';
import type { AssertionResult, RenderOutcome, TestReport, TestResult, ValidatedRender } from './outcome.ts';
import { prepareTest, testNames, type PreparedTest } from './prepare-test.ts';
import type { TestStage } from './stage.ts';
import { Trial } from './trial.ts';
import { verdictFailure, errorsOf, isRefusedByHaproxy } from './verdict-failure.ts';
import type { ValidatorKind } from '../contract/finding.ts';
import type { Rendered } from '../contract/render-plan.ts';

const DEFAULT_CONCURRENCY = 4;

/** The validators' errors for a test that has no `haproxy_valid` assertion to report them. They still fail the test. */
function unclaimedFailure(test: ValidationTest, outcome: RenderOutcome): string | undefined {
  return claimsValid(test) || outcome.kind === 'refused'
    ? undefined
    : verdictFailure(outcome.verdict, outcome.judged);
}

type TestOutcome = Omit<TestResult, 'name' | 'source' | 'durationMs'>;

function statusOf(reason: string | undefined, assertions: readonly AssertionResult[]): TestResult['status'] {
  if (reason !== undefined || assertions.some(({ failure }) => failure !== undefined)) return 'failed';
  return assertions.some((assertion) => assertion.unjudged !== undefined) ? 'unjudged' : 'passed';
}

function skipReason(
  { config: { controller }, haproxyVersion: version }: TestStage,
  { name, test: { minHAProxyVersion: least, buildsOn } }: PreparedTest,
): string | undefined {
  if (controller.skipTests.includes(name)) return 'the configuration leaves it out (controller.skipTests)';
  if (buildsOn !== undefined && controller.skipTests.includes(buildsOn))
    return `the configuration leaves out ${buildsOn} (controller.skipTests), on which it builds`;
  if (least === undefined || version === undefined || compareVersions(version, least) >= 0) return undefined;
  return `needs HAProxy ${least}, this is ${version}`;
}

/** Stubs for evaluating `deterministic` and `routes` assertions when the test's render failed. Calling one is a bug. */
const NO_TRIALS: Trials = {
  noHaproxy: undefined,
  deterministic: () => Promise.reject(new Bug('nothing was rendered')),
  route: () => Promise.reject(new Bug('nothing was rendered')),
};

async function validateAll(
  config: MergedConfig,
  { test }: PreparedTest,
  outcome: RenderOutcome,
  trials: Trials,
): Promise<TestOutcome> {
  const results: AssertionResult[] = [];
  for (const assertion of test.assertions) results.push(await checkAssertion(assertion, outcome, trials));
  const { assertions, notes } = excuseOlderCopies(config, test, results);
  const reason = unclaimedFailure(test, outcome);
  return {
    status: statusOf(reason, assertions),
    assertions,
    ...(notes.length > 0 && { notes }),
    ...(reason !== undefined && { reason, isRefused: true }),
  };
}

async function checkTest(stage: TestStage, name: string): Promise<TestOutcome> {
  const prepared = prepareTest(stage.config, name);
  const skip = skipReason(stage, prepared);
  if (skip !== undefined) return { status: 'skipped', reason: skip, assertions: [] };
  const claims = asItsLibraryKnows(stage.config, prepared);
  const rendered = await renderOrRefusal(stage, claims);
  if (rendered instanceof Refused)
    return await validateAll(
      stage.config,
      prepared,
      { kind: 'refused', message: rendered.message },
      NO_TRIALS,
    );
  const whole = claims === prepared ? rendered : await renderOrRefusal(stage, prepared);
  if (!(whole instanceof Refused)) stage.observer?.rendered?.(name, whole);
  const { verdict, judged, notes } = await validateWhole(stage, prepared, whole);
  await using routes = new Trial(stage, claims, rendered);
  await using repeats = whole instanceof Refused ? routes : new Trial(stage, prepared, whole);
  const trials: Trials = {
    noHaproxy: stage.noHaproxy,
    deterministic: () => repeats.deterministic(),
    route: (request, expect) => routes.route(request, expect),
  };
  const result = await validateAll(
    stage.config,
    prepared,
    { kind: 'rendered', rendered, verdict, judged },
    trials,
  );
  return {
    ...result,
    ...(notes.length > 0 && { notes: [...notes, ...(result.notes ?? [])] }),
    ...(verdict.kind === 'interrupted' && { isInterrupted: true }),
  };
}

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (!(error instanceof RenderAwaitsContent)) return error.message;
  return `${error.message}\ntests fetch nothing: add the contents that templates need to "httpResources"`;
}

/** Runs one test. An unexpected error fails the test and becomes its reason. @throws Cancelled */
async function runTest(stage: TestStage, name: string): Promise<TestResult> {
  const started = stage.clock.now();
  let judged: TestOutcome;
  try {
    judged = await checkTest(stage, name);
  } catch (error) {
    if (error instanceof Cancelled) throw error;
    judged = { status: 'failed', reason: reasonOf(error), assertions: [] };
  }
  if (stage.signal.aborted)
    throw new Cancelled('validation tests were cancelled', { cause: stage.signal.reason });
  const { source } = stage.config.validationTests[name]!.origin;
  return { name, source, ...judged, durationMs: stage.clock.now() - started };
}

function summary(tests: readonly TestResult[], durationMs: number): TestReport {
  const count = (status: TestResult['status']): number =>
    tests.filter((test) => test.status === status).length;
  return {
    tests,
    passed: count('passed'),
    failed: count('failed'),
    skipped: count('skipped'),
    unjudged: count('unjudged'),
    durationMs,
  };
}

/**
 * Runs the tests of a configuration, several at a time. Renders share one thread, which is free while validators and
 * HAProxy processes run.
 *
 * @throws Cancelled when the signal aborts
 */
export async function runValidationTests(stage: TestStage): Promise<TestReport> {
  const started = stage.clock.now();
  const names = testNames(stage.config, stage.only);
  const results: TestResult[] = [];
  const queue = names.values();
  const work = async (): Promise<void> => {
    for (const name of queue) {
      const result = await runTest(stage, name);
      results.push(result);
      stage.observer?.finished?.(result, { done: results.length, all: names.length });
    }
  };
  const workers = await Promise.allSettled(
    Array.from({ length: stage.concurrency ?? DEFAULT_CONCURRENCY }, work),
  );
  for (const worker of workers) if (worker.status === 'rejected') throw worker.reason;
  const tests = results.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return summary(tests, stage.clock.now() - started);
}

function claimsValid({ assertions }: ValidationTest): boolean {
  return assertions.some(({ type }) => type === 'haproxy_valid');
}

/** External and custom validators see every render. `haproxy -c` costs a process, so it runs only where a test asserts `haproxy_valid`. */
function kindsFor(test: ValidationTest, { noHaproxy }: TestStage): readonly ValidatorKind[] {
  return claimsValid(test) && noHaproxy === undefined
    ? ['haproxy', 'external', 'custom']
    : ['external', 'custom'];
}

/** Renders a test. A `Refused` error is returned, since a test may expect it; other errors are thrown. */
async function renderOrRefusal(stage: TestStage, prepared: PreparedTest): Promise<Rendered | Refused> {
  try {
    return await stage.render({ prepared });
  } catch (error) {
    if (error instanceof Refused) return error;
    throw error;
  }
}

/** Renders and validates a test without its fixtures. Undefined if a template or validator refuses even that. */
async function validateWithoutObjects(
  stage: TestStage,
  prepared: PreparedTest,
): Promise<Omit<ValidatedRender, 'notes'> | undefined> {
  const empty = { ...prepared, fixtures: {} };
  const judged = await renderOrRefusal(stage, empty);
  if (judged instanceof Refused) return undefined;
  const verdict = await stage.validate(judged, empty, kindsFor(prepared.test, stage));
  return verdict.kind === 'refused' ? undefined : { verdict, judged };
}

/**
 * Validates a test's render of the whole configuration. An operator's rule or validator may refuse a library's
 * fixtures, as it would refuse such objects in a cluster. That only adds a note, if the configuration passes without
 * objects. A refusal by HAProxy always fails.
 *
 * @throws Refused if the render fails for another reason than a template's `fail`.
 */
async function validateWhole(
  stage: TestStage,
  prepared: PreparedTest,
  whole: Rendered | Refused,
): Promise<ValidatedRender> {
  const { test } = prepared;
  if (whole instanceof Refused) {
    const isRule = whole.problems.every((problem) => problem.isRule === true);
    const without = isRule ? await validateWithoutObjects(stage, prepared) : undefined;
    if (without === undefined) throw whole;
    return { ...without, notes: [`templates refuse its fixtures: ${whole.message}`] };
  }
  const verdict = await stage.validate(whole, prepared, kindsFor(test, stage));
  const answer = { verdict, judged: whole, notes: [] };
  if (test.origin.kind === 'config' || verdict.kind !== 'refused' || isRefusedByHaproxy(verdict))
    return answer;
  const without = await validateWithoutObjects(stage, prepared);
  return without === undefined
    ? answer
    : { ...without, notes: [['validators refuse its fixtures:', ...errorsOf(verdict, whole)].join('\n')] };
}
