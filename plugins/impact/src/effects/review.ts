import type { Shapes } from '@haptic/agent/protocol';
import type { PluginContext, ReviewCollector, StoreView } from '@haptic/core/contract';
import type { TrafficImpact } from '@haptic/inspect';
import type { Served } from '@haptic/inspect/why';
import { compare, compareProposal, type Comparison } from '../compare.ts';
import { mayBeKept, namespaceOf, type Change } from '../deletions.ts';
import { readSample } from '../sample/agents.ts';
import { predict, type HostImpact, type Impact } from './predict.ts';
import { statementsOf } from './statements.ts';

/** Its value is a reason. It counts for the change that adds or alters it, so a forgotten one lets no later change pass. */
export const ACCEPT = 'impact.haproxy-haptic.org/accept';
/** A deletion carries no new text, so this one counts for as long as the object has it. */
export const ACCEPT_DELETION = `${ACCEPT}-deletion`;
/** A denial rests on at least so many sampled requests of the host, and so many that would be harmed. */
const LEAST_SAMPLED = { ofHost: 50, harmed: 10 };
const MOST_WARNINGS = 5;
/** Processor time for the walks. */
const LIMITS_MS = { admission: 500, operator: 10_000 };

/** The hosts whose shapes are needed, as agents group them. */
function hostsToRead({ before, touched }: Comparison): 'all' | readonly string[] {
  const { keys } = touched;
  if (keys.has('*')) return 'all';
  if (keys.values().some((key) => /^[~*]/.test(key))) {
    const known = new Set(before.tables.values().map(({ name }) => name.slice(name.indexOf('/') + 1)));
    return ['*', ...known.values().filter((host) => touched.has(host))];
  }
  const hasRules = (host: string): boolean => before.tablesOf(host).some(({ name }) => !name.includes('^'));
  // A wildcard or the default backend may have served a host before it had rules.
  return keys.values().every(hasRules) ? [...keys] : [...keys, '*'];
}

async function impactOf(
  context: PluginContext,
  comparison: Comparison,
  limitMs: number,
  signal: AbortSignal,
) {
  if (comparison.touched.keys.size === 0) return undefined;
  return await predict(comparison, await readSample(context, hostsToRead(comparison), signal), limitMs);
}

/** Warns the author of a change, and denies one that harms more than `denyAbovePercent` of a host's requests. */
export async function reviewProposal(
  context: PluginContext,
  change: Change,
  findings: ReviewCollector,
  { denyAbovePercent, signal }: { readonly denyAbovePercent: number; readonly signal: AbortSignal },
): Promise<void> {
  const comparison = await compareProposal(context, change);
  const impact = comparison && (await impactOf(context, comparison, LIMITS_MS.admission, signal));
  if (comparison === undefined || impact === undefined) return;
  const statements = statementsOf(impact, namespaceOf(change)).filter(({ tone }) => tone !== 'repair');
  const texts = statements.slice(0, MOST_WARNINGS).map(({ text }) => text);
  if (statements.length > MOST_WARNINGS)
    texts.push(`and ${statements.length - MOST_WARNINGS} more; \`haptic diff\` lists all`);
  if (!impact.isWhole && impact.hosts.length > 0)
    texts.push('only a part of the sampled requests could be checked');
  const objection = objectionTo(change, impact, denyAbovePercent);
  const wayOut = objection && missingAcceptance(change, comparison.before.input.view);
  if (wayOut) {
    const advice = `${objection}. ${wayOut}`;
    return findings.add({ judge: context.name, severity: 'error', message: [...texts, advice].join('; ') });
  }
  for (const message of texts) findings.add({ judge: context.name, severity: 'warning', message });
}

function objectionTo({ deletion }: Change, impact: Impact, percent: number): string | undefined {
  if (exceeds(impact, percent)) return `more than ${percent} % of a host's requests would be harmed`;
  // A client that deletes several objects goes on after a denial. A route that is kept must keep its guards, however small their share.
  const isExposed = ({ sampled, effects }: HostImpact): boolean =>
    sampled >= LEAST_SAMPLED.ofHost &&
    effects.some(({ result, tone }) => result.kind === 'unguarded' && tone === 'harm');
  return deletion && percent < 100 && impact.hosts.some(isExposed)
    ? 'requests would lose a guard'
    : undefined;
}

function exceeds({ hosts }: Impact, percent: number): boolean {
  return (
    percent < 100 &&
    hosts.some(
      ({ harmed, harmedSampled, requests, sampled }) =>
        sampled >= LEAST_SAMPLED.ofHost &&
        harmedSampled >= LEAST_SAMPLED.harmed &&
        100 * harmed > percent * requests,
    )
  );
}

/** Says how the author can accept the harm. Undefined if the change needs no acceptance, or has it. */
function missingAcceptance({ proposal, deletion }: Change, view: StoreView): string | undefined {
  if ('delete' in proposal) {
    if (deletion === undefined || deletion.isForced || !mayBeKept(deletion.object)) return undefined;
    if (deletion.object.metadata.annotations?.[ACCEPT_DELETION]) return undefined;
    return `To delete it anyway, use kubectl delete --force, or first set its annotation ${ACCEPT_DELETION} to a text, such as the reason`;
  }
  const { namespace = '', name, annotations } = proposal.object.metadata;
  const reason = annotations?.[ACCEPT] ?? '';
  const former = view.watch(proposal.watch).get(namespace, name)?.metadata.annotations?.[ACCEPT];
  if (reason !== '' && reason !== former) return undefined;
  return `To apply the change anyway, set the annotation ${ACCEPT} to a new text, such as the reason`;
}

function forOperator(impact: Impact | undefined): TrafficImpact | undefined {
  if (impact === undefined || impact.hosts.length === 0) return undefined;
  const sampled = impact.hosts.reduce((sum, host) => sum + host.sampled, 0);
  return { sampled, isWhole: impact.isWhole, statements: statementsOf(impact) };
}

/** For `haptic diff` against a controller. Undefined if no touched host has a sample. */
export async function impactInController(
  context: PluginContext,
  before: Served,
  after: Served,
  signal: AbortSignal,
) {
  return forOperator(await impactOf(context, compare(before, after), LIMITS_MS.operator, signal));
}

/** For commands that render by themselves, with the sample of a controller. Undefined if no touched host has a sample. */
export async function impactOnSample(
  before: Served,
  after: Served,
  sample: Shapes,
): Promise<TrafficImpact | undefined> {
  return forOperator(await predict(compare(before, after), sample, LIMITS_MS.operator));
}
