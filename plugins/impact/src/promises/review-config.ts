import { isDeepStrictEqual } from 'node:util';
import {
  describeRef,
  isJsonObject,
  PREVIEWS,
  refOf,
  type HookContext,
  type Json,
  type JsonObject,
  type MergedConfig,
  type PluginContext,
  type ReviewCollector,
  type ValidatedChange,
} from '@haptic/core/contract';
import { TimeLimit } from '@haptic/core/tools';
import { servedOf, type Served } from '@haptic/inspect/why';
import { breachesOf, shortList, type Breach } from './breaches.ts';
import { waysOf, type Checker, type CheckOptions } from './checker.ts';
import { objectsAbout } from './few-objects.ts';
import { isOverridden, objectsIn, WATCH } from './kind.ts';
import { countedRequests, type Promised } from './promised.ts';
import { writtenResults } from './status.ts';

const judge = 'promise';

/** The longest delay of a new configuration. */
const CONFIG_REVIEW_MS = 60_000;

/** The most entries of the override that a refusal proposes. */
const MOST_NAMED = 10;

type Failure = Pick<Breach, 'promised' | 'result'>;

/** The requests for which a configuration was refused. The load gate tries it again and again, and they are enough for that. */
const refusals = new WeakMap<MergedConfig, ReadonlySet<Promised>>();

/** Holds a new configuration against all promises. The walk knows only the shipped rules, so HAProxy gets each request. */
export async function reviewConfig(
  context: PluginContext,
  checker: Checker,
  change: ValidatedChange,
  findings: ReviewCollector,
  { signal, caller }: HookContext,
): Promise<void> {
  const { input, rendered } = change.after;
  const requests = countedRequests(objectsIn(input, WATCH)).filter(
    ({ object }) => !isOverridden(input.config, object),
  );
  const live = requests.length > 0 ? await change.before() : undefined;
  if (live === undefined) return;
  // Both renders of a preflight come from the new program. Only the statuses tell what holds with the running one.
  const written =
    caller === 'preflight' ? await writtenResults(context, objectsIn(input, WATCH), signal) : undefined;
  const isHarmless =
    live.rendered.plan.id === rendered.plan.id || onlyEnforces(live.input.config, input.config);
  using limit = new TimeLimit(CONFIG_REVIEW_MS, signal);
  const options = { alwaysAsks: true, signal: limit.signal, queue: 'config' };
  const [before, after] = [servedOf(context, live), servedOf(context, change.after)];
  const review = async (some: readonly Promised[]) => {
    const { held = [], others = [] } = Object.groupBy(some, (one) =>
      written?.get(one) === 'holding' ? 'held' : 'others',
    );
    const results = await checker.check(after, await waysOf(after, held), options);
    const failures: readonly Failure[] = [
      ...[...results].flatMap(([promised, result]) => (result.state === 'Holds' ? [] : { promised, result })),
      ...(isHarmless ? [] : await breachesOf(checker, { before, after }, others, options)),
    ];
    const sure = failures.filter(({ result }) => result.state !== 'Undecided');
    return { failures, binding: await unlessEnforced(context, checker, [before, after], sure, options) };
  };
  const again = await review(requests.filter((one) => refusals.get(input.config)?.has(one)));
  const { failures, binding } = again.binding.length > 0 ? again : await review(requests);
  refusals.set(input.config, new Set(binding.map(({ promised }) => promised)));
  report(failures, binding, findings);
}

function report(failures: readonly Failure[], binding: readonly Failure[], findings: ReviewCollector): void {
  if (binding.length > 0) {
    const owners = binding.map(({ promised }) => promised.object.metadata);
    const names = [...new Set(owners.map(({ namespace, name }) => `${namespace}/${name}`))];
    const namespaces = [...new Set(owners.map(({ namespace }) => `${namespace}/*`))];
    const listed = [names, namespaces].find(({ length }) => length <= MOST_NAMED) ?? ["'*'"];
    const way = `to apply it all the same, list the promises in the config: promises: { override: [${listed.join(', ')}] }`;
    for (const message of [...shortList(binding.map(describe)), way])
      findings.add({ judge, severity: 'error', message });
  }
  const others = new Set(failures).difference(new Set(binding));
  for (const message of shortList([...others].map(describe)))
    findings.add({ judge, severity: 'warning', message });
}

/** Such a change may be an emergency, so it does not even wait for a test HAProxy. */
function onlyEnforces(one: MergedConfig, other: MergedConfig): boolean {
  const rest = (config: MergedConfig) => ({ ...config, digest: '', settings: withEnforced(config, {}) });
  return isDeepStrictEqual(rest(one), rest(other));
}

function withEnforced({ settings }: MergedConfig, enforced: Json): JsonObject {
  return { ...settings, features: { ...(settings['features'] as JsonObject), enforced } };
}

function describe({ promised, result }: Failure): string {
  const verb = result.state === 'Undecided' ? 'may break' : 'breaks';
  return `the configuration ${verb} ${describeRef(refOf(promised.object))}: ${promised.text}: ${result.message}`;
}

function enforcedOf({ input }: Served): Json {
  const { features } = input.config.settings;
  return (isJsonObject(features) ? features['enforced'] : undefined) ?? {};
}

/** The breaches that remain with the former `settings.features.enforced`. */
async function unlessEnforced(
  context: PluginContext,
  checker: Checker,
  [before, after]: readonly [Served, Served],
  breaches: readonly Failure[],
  options: CheckOptions,
): Promise<readonly Failure[]> {
  if (breaches.length === 0 || isDeepStrictEqual(enforcedOf(before), enforcedOf(after))) return breaches;
  const previews = context.use(PREVIEWS);
  const requests = breaches.map(({ promised }) => promised);
  const objects = objectsAbout(after, new Set(requests.map(({ host }) => host)));
  const input = previews.variant!(
    after.input,
    { settings: withEnforced(after.input.config, enforcedOf(before)) },
    objects,
  );
  const served = servedOf(context, await previews.render(input, [], options.signal));
  const results = await checker.check(served, await waysOf(served, requests), options);
  return breaches.filter(({ promised }) => !['Holds', 'Undecided'].includes(results.get(promised)!.state));
}
