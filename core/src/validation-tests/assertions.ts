import type { Assertion, RouteExpectation, RouteRequest } from '../contract/config.ts';
import {
  fails,
  HOLDS,
  unjudged,
  type AssertionResult,
  type AssertionOutcome,
  type RenderOutcome,
} from './outcome.ts';
import { describeRequest } from './route-answer.ts';
import { isMatched, checkText } from './text-assertions.ts';
import { isRefusedByHaproxy, verdictFailure } from './verdict-failure.ts';
import { parseJsonPath, readJsonPath } from '../config/json-path.ts';
import type { Json } from '../contract/object.ts';
import { canonicalJson } from '../tools/canonical-json.ts';
import { targetData } from './target-text.ts';

/** Evaluates the assertions that need further renders or a running HAProxy. */
export interface Trials {
  /** Why HAProxy is unavailable; undefined if it is available. */
  readonly noHaproxy: string | undefined;
  deterministic(): Promise<AssertionOutcome>;
  route(request: RouteRequest, expect: RouteExpectation): Promise<AssertionOutcome>;
}

function validatorError(outcome: RenderOutcome, pattern: string | undefined): AssertionOutcome {
  if (outcome.kind === 'rendered') return fails('it rendered without an error');
  if (pattern === undefined || isMatched(outcome.message, pattern)) return HOLDS;
  return fails(`the error does not match /${pattern}/:\n${outcome.message}`);
}

/** Evaluates an assertion that needs a successful render. */
async function validateRendered(
  assertion: Extract<Assertion, { readonly type: 'haproxy_valid' | 'deterministic' | 'routes' }>,
  outcome: RenderOutcome,
  trials: Trials,
): Promise<AssertionOutcome> {
  if (outcome.kind === 'refused') return fails(`rendering failed: ${outcome.message}`);
  if (assertion.type === 'deterministic') return await trials.deterministic();
  if (trials.noHaproxy !== undefined) return unjudged(trials.noHaproxy);
  if (assertion.type === 'routes') {
    // HAProxy's error is not repeated here: the assertion `haproxy_valid` shows it.
    if (isRefusedByHaproxy(outcome.verdict))
      return fails('HAProxy refuses the files, so requests get no answer');
    return await trials.route(assertion.request, assertion.expect);
  }
  const failure = verdictFailure(outcome.verdict, outcome.judged);
  return failure === undefined ? HOLDS : fails(failure);
}

async function assertionOutcomeOf(
  assertion: Assertion,
  outcome: RenderOutcome,
  trials: Trials,
): Promise<AssertionOutcome> {
  switch (assertion.type) {
    case 'haproxy_valid':
    case 'deterministic':
    case 'routes':
      return await validateRendered(assertion, outcome, trials);
    case 'rendering_error':
      return validatorError(outcome, assertion.pattern);
    case 'jsonpath':
      return checkData(assertion, outcome);
    case 'contains':
    case 'not_contains':
    case 'equals':
    case 'match_count':
    case 'match_order':
      return checkText(assertion, outcome);
  }
}

/** Evaluates an assertion against the result of a test's render. */
export async function checkAssertion(
  assertion: Assertion,
  outcome: RenderOutcome,
  trials: Trials,
): Promise<AssertionResult> {
  const judgement = await assertionOutcomeOf(assertion, outcome, trials);
  return {
    type: assertion.type,
    ...(assertion.description === undefined ? {} : { description: assertion.description }),
    ...('target' in assertion ? { target: assertion.target } : {}),
    ...(assertion.type === 'routes' && { target: describeRequest(assertion.request) }),
    ...(judgement.kind === 'fails' && { failure: judgement.failure }),
    ...(judgement.kind === 'unjudged' && { unjudged: judgement.reason }),
  };
}

const WIDEST = 200;

function shown(value: Json): string {
  const text = canonicalJson(value);
  return text.length > WIDEST ? `${text.slice(0, WIDEST)}…` : text;
}

/** Compares the value of a path. A path with wildcards or filters gives the list of all matches. */
function checkData(
  assertion: Extract<Assertion, { readonly type: 'jsonpath' }>,
  outcome: RenderOutcome,
): AssertionOutcome {
  const { target, path: text, expected } = assertion;
  const found = targetData(outcome, assertion);
  if (found.kind === 'none') return fails(found.reason);
  const path = parseJsonPath(text);
  const values = readJsonPath(path, found.data);
  const [first] = values;
  if (first === undefined && (path.single || expected === undefined))
    return fails(`nothing is at ${text} of ${target}`);
  if (expected === undefined) return HOLDS;
  const actual = path.single ? first! : values;
  if (canonicalJson(actual) === canonicalJson(expected)) return HOLDS;
  const is = found.secret ? 'another value (it is secret)' : shown(actual);
  return fails(`${text} of ${target} is ${is}, expected ${shown(expected)}`);
}
