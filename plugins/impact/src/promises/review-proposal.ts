import {
  ADMISSION_LIMITS,
  CONTROLLER,
  describeRef,
  refOf,
  type KubeObject,
  type PluginContext,
  type ProposedChange,
  type ReviewCollector,
} from '@haptic/core/contract';
import { TimeLimit } from '@haptic/core/tools';
import { servedOf } from '@haptic/inspect/why';
import { compareProposal, type Comparison } from '../compare.ts';
import { mayBeKept, namespaceOf, type Change } from '../deletions.ts';
import type { AdmittedChanges } from './admitted.ts';
import { breachesOf, shortList, type Breach, type Steps } from './breaches.ts';
import { waysOf, type Checker, type CheckOptions } from './checker.ts';
import { hasRuleFor, namesItsHost, ownerOf } from './hosts.ts';
import { isOverridden, objectsIn, WATCH } from './kind.ts';
import { byHost, countedRequests, readPromise, type Promised } from './promised.ts';
import { rulesKey } from './own-rules.ts';
import { reviewTogether, type Verdict } from './together.ts';

const judge = 'promise';

export interface Reviewers {
  readonly checker: Checker;
  readonly changes: AdmittedChanges;
}

/** Holds a change of an object against the promises about the hosts that it touches: by itself, and then with simultaneous changes. */
export async function reviewProposal(
  context: PluginContext,
  { checker, changes }: Reviewers,
  change: ProposedChange,
  findings: ReviewCollector,
  signal: AbortSignal,
): Promise<void> {
  const { proposal } = change;
  const namespace = namespaceOf(change);
  using limit = new TimeLimit(timeLeft(context, change), signal);
  const options = { signal: limit.signal, queue: namespace, isAdmission: true };
  if (proposal.watch === WATCH) {
    if ('object' in proposal)
      await reviewPromise(context, checker, change, proposal.object, findings, options);
    const live = context.use(CONTROLLER).served();
    if (live?.view.watches.includes(WATCH) && !changes.changesNothing(change, live.view))
      changes.enter(change, live.view);
    return;
  }
  const comparison = await compareProposal(context, change);
  if (comparison === undefined) return;
  const tried: Steps = new Map();
  const verdicts = [await verdictOf(checker, change, comparison, options, tried)];
  if (verdicts[0]!.errors.length === 0) {
    const { errors, warnings } = await reviewTogether(context, change, {
      changes,
      alone: comparison,
      hosts: [...new Set(touchedRequests(comparison, namespace).map(({ host }) => host))],
      verdictOn: (joint, end) =>
        verdictOf(checker, change, joint, { ...options, signal: end }, new Map(tried)),
      limitMs: timeLeft(context, change),
      signal,
    });
    verdicts.push({
      errors: errors.map((text) => `together with another change of this moment, ${text}`),
      warnings,
    });
  }
  for (const message of shortList(verdicts.flatMap(({ errors }) => errors)))
    findings.add({ judge, severity: 'error', message });
  for (const message of shortList(verdicts.flatMap(({ warnings }) => warnings)))
    findings.add({ judge, severity: 'warning', message });
}

async function verdictOf(
  checker: Checker,
  change: ProposedChange,
  comparison: Comparison,
  options: CheckOptions,
  tried: Steps,
): Promise<Verdict> {
  const { proposal } = change;
  const namespace = namespaceOf(change);
  const requests = touchedRequests(comparison, namespace);
  const breaches = await breachesOf(checker, comparison, requests, options, tried);
  const isDenied = (breach: Breach): boolean => isBinding(breach, change, comparison, namespace);
  const errors = breaches.filter(isDenied).map((breach) => denial(breach, namespace));
  if (errors.length === 0 && 'object' in proposal)
    errors.push(...(await takeovers(checker, comparison, requests, namespace, options)));
  const warnings = breaches.filter((breach) => !isDenied(breach)).map((breach) => warning(breach, namespace));
  if (options.signal.aborted && requests.length > 0)
    warnings.push('there was no time to hold the change against all promises');
  return { errors, warnings };
}

/** The webhook denies a change that is not answered in time, so promises get half of what is left. */
function timeLeft({ tryUse, clock }: PluginContext, { since, deletion }: Change): number {
  const { deadlineMs = 9_000 } = deletion ?? tryUse(ADMISSION_LIMITS) ?? {};
  return Math.max(0, (since + deadlineMs - clock.now()) / 2);
}

/** Those of other namespaces come first, so that a namespace cannot use up their time with its own. */
function touchedRequests({ before, after, touched }: Comparison, namespace: string): readonly Promised[] {
  const hosts = byHost(objectsIn(after.input, WATCH));
  // Templates of the operator may read fields of an object that no route shows.
  const isOwnTouched = rulesKey(before) !== rulesKey(after);
  const isWide = isOwnTouched || touched.keys.values().some((key) => /^[~*]/.test(key));
  const [foreign, own]: [Promised[], Promised[]] = [[], []];
  for (const host of isWide ? hosts.keys() : touched.keys) {
    const isTouched = touched.has(host);
    for (const promised of hosts.get(host) ?? []) {
      if (promised.namespace !== namespace) {
        if (isTouched && hasRuleFor(before, host, promised.namespace)) foreign.push(promised);
      } else if (isTouched || isOwnTouched) own.push(promised);
    }
  }
  return [...foreign, ...own];
}

function isBinding(
  { promised, walked, result }: Breach,
  { proposal, deletion }: Change,
  { before }: Comparison,
  namespace: string,
): boolean {
  if (result.state === 'Undecided' || isOverridden(before.input.config, promised.object)) return false;
  if ('delete' in proposal) {
    const { denyDeletions = false } = promised.object['spec'] as { readonly denyDeletions?: boolean };
    const isKept = denyDeletions && !('deletionTimestamp' in promised.object.metadata);
    // Without `deletion`, an update takes the object out of the watch, as another class does.
    return isKept && promised.namespace === namespace && (!deletion || mayBeKept(deletion.object));
  }
  const { object, watch } = proposal;
  const former = before.input.view.watch(watch).get(namespace, object.metadata.name);
  // Enforced features only keep requests out, so they cannot be the reason why a request of the same namespace gets in.
  if (promised.namespace === namespace) return !isEnforcing(object) || promised.expect.refused === true;
  if (result.state === 'Broken' && [object, former].some(isEnforcing)) return false;
  // Only a Service that answers shows that the walk has guessed the right route.
  if (walked.cannotTell !== undefined && promised.expect.service === undefined) return false;
  return namesItsHost(walked.route) && ownerOf(before, promised.host, walked.route) !== namespace;
}

/** A rule is as old as its object. An old object that gets a rule for a host would free its namespace from the promises about it. */
async function takeovers(
  checker: Checker,
  { before, after }: Comparison,
  requests: readonly Promised[],
  namespace: string,
  options: CheckOptions,
): Promise<readonly string[]> {
  const foreign = requests.filter(
    (one) => one.namespace !== namespace && !isOverridden(before.input.config, one.object),
  );
  const taken = (await waysOf(before, foreign, options.signal)).entries().filter(([{ host }, walked]) => {
    if (walked === undefined || !namesItsHost(walked.route)) return false;
    return (
      ownerOf(after, host, walked.route) === namespace && ownerOf(before, host, walked.route) !== namespace
    );
  });
  return [...(await checker.check(before, new Map(taken), options))]
    .filter(([, { state }]) => state === 'Holds')
    .map(
      ([{ object, host }]) =>
        `this object is older than all rules of ${host}, and would take the host from ${describeRef(refOf(object))}; put the rule into a new object`,
    );
}

/** The owner of a Gateway is the operator of its routes. */
function isEnforcing(object: KubeObject | undefined): boolean {
  return (
    object?.kind === 'HAProxyRoutePolicy' &&
    (object['spec'] as { readonly enforce?: unknown }).enforce === true
  );
}

/** Another namespace learns the name of the promise and the host, but none of its requests. */
function denial({ promised, result }: Breach, namespace: string): string {
  const name = describeRef(refOf(promised.object));
  return promised.namespace === namespace
    ? `the change breaks ${name}: ${promised.text}: ${result.message}; if that is meant, change the promise first`
    : `the change breaks ${name}, which is about ${promised.host}; ask that namespace or the operator`;
}

function warning({ promised, result }: Breach, namespace: string): string {
  const verb = result.state === 'Undecided' ? 'may break' : 'breaks';
  return promised.namespace === namespace
    ? `the change ${verb} ${describeRef(refOf(promised.object))}: ${promised.text}: ${result.message}`
    : `the change ${verb} a promise of another namespace about ${promised.host}`;
}

/** Denies an invalid promise, and warns of requests that do not hold yet. */
async function reviewPromise(
  context: PluginContext,
  checker: Checker,
  { after }: ProposedChange,
  object: KubeObject,
  findings: ReviewCollector,
  options: CheckOptions,
): Promise<void> {
  const { problem } = readPromise(object);
  if (problem !== undefined) return findings.add({ judge, severity: 'error', message: problem });
  const served = servedOf(context, after);
  const results = await checker.check(served, await waysOf(served, countedRequests([object])), options);
  const open = [...results].flatMap(([{ text }, result]) =>
    result.state === 'Holds' ? [] : `${text} does not hold yet, and protects nothing: ${result.message}`,
  );
  for (const message of shortList(open)) findings.add({ judge, severity: 'warning', message });
}
