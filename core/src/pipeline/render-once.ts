import type { Fleet, FleetFacts, Hooks, ValidatorBinary, MergedConfig, Rendered } from '../contract/index.ts';
import type { Clock, Log, ResourceSource, Verdict } from '../contract/index.ts';
import { withDeadline } from '../tools/deadline.ts';
import { Watching } from '../store/index.ts';
import type { Pipeline } from './pipeline.ts';

export interface OnceOptions {
  readonly pipeline: Pipeline;
  readonly clock: Clock;
  readonly log: Log;
  readonly hooks: Pick<Hooks, 'validate'>;
  readonly fleet: Fleet | undefined;
  /** Undefined without a HAProxy program. */
  readonly validator: ValidatorBinary | undefined;
}

/** One render over the live store. */
export interface RenderedOnce {
  readonly config: MergedConfig;
  readonly rendered: Rendered;
  /** The combined verdict of all validators; undefined if the render was not validated. */
  readonly verdict?: Verdict;
}

/** The folders of HAProxy that a render assumes when no pod has reported its own. */
const paths: FleetFacts['paths'] = Object.freeze({
  base: '/etc/haproxy',
  workerSocket: '/var/run/haproxy/worker.sock',
});

/** The newest supported version, used without a HAProxy program. */
const NEWEST = '3.4.0';

export async function fleetFacts({ fleet, validator }: OnceOptions): Promise<FleetFacts> {
  const facts = fleet?.facts() ?? { paths };
  const haproxyVersion = facts.haproxyVersion ?? (await validator?.version()) ?? NEWEST;
  return Object.freeze({ ...facts, haproxyVersion });
}

/** Loads the configuration, renders the current objects once and, if wanted, asks all validators. @throws Refused */
export async function renderOnce(
  options: OnceOptions & { readonly source: ResourceSource },
  signal: AbortSignal,
  isValidated: boolean,
): Promise<RenderedOnce> {
  const { pipeline, source, clock, log } = options;
  const context = { signal, caller: 'validate' } as const;
  const merged = pipeline.merge(await pipeline.load(context));
  const watching = new Watching(source, merged.watchedResources, log);
  try {
    await withDeadline(() => watching.synced(), { ms: Infinity, signal, clock });
    const { config } = pipeline.prepare(merged, ({ watch }) => watching.isServed(watch));
    const subject = { config, view: watching.view(), fleet: await fleetFacts(options) };
    if (!isValidated) return { config, rendered: await pipeline.render(subject, context) };
    const { rendered, verdict } = await pipeline.evaluate(subject, context);
    return { config, rendered, verdict };
  } finally {
    watching.stop();
  }
}
