import { shapesSchema, type Shapes } from '@haptic/agent/protocol';
import type { Log } from '@haptic/core/contract';
import { TimeLimit, unlessAborted } from '@haptic/core/tools';
import { impactOnSample } from '@haptic/impact/effects';
import { servedOf } from '@haptic/inspect';
import { printable } from '@haptic/inspect/client';
import type { SampleWarnings, TrafficWarnings } from '@haptic/upgrade/preflight/live-change';
import { inCluster } from './cluster.ts';
import { atUrl } from './remote.ts';
import type { Target } from './target.ts';

const LIMIT_MS = 15_000;
const MOST_WARNINGS = 20;

type Where = Pick<Target, 'kubeconfig' | 'context' | 'namespace' | 'configName' | 'controller'>;

/** The sample of requests that a controller reads from its agents. Undefined if none answers, as before its first start. */
export async function sampleOf(flags: Where, log: Log, signal: AbortSignal): Promise<Shapes | undefined> {
  using limit = new TimeLimit(LIMIT_MS, signal);
  try {
    await using remote =
      flags.controller === undefined ? await inCluster(flags, limit.signal) : atUrl(flags.controller);
    return shapesSchema.parse(
      await unlessAborted(remote.ask('/impact/v1/sample', {}, limit.signal), limit.signal),
    );
  } catch (error) {
    signal.throwIfAborted();
    log.info({ err: error }, 'there is no sample of requests');
    return undefined;
  }
}

/** For preflight. */
export function trafficWarnings(flags: Where, log: Log): TrafficWarnings {
  return async (signal) => {
    const sample = await sampleOf(flags, log, signal);
    return sample?.shapes.length ? warningsOf(sample) : undefined;
  };
}

function warningsOf(sample: Shapes): SampleWarnings {
  return async ({ host }, { before, after }) => {
    const services = { use: host.use.bind(host), tryUse: host.tryUse.bind(host) };
    const impact = await impactOnSample(servedOf(services, before), servedOf(services, after), sample);
    const texts = (impact?.statements ?? [])
      .filter(({ tone }) => tone !== 'repair')
      .map(({ text }) => printable(text));
    return [
      ...texts.slice(0, MOST_WARNINGS),
      ...(texts.length > MOST_WARNINGS
        ? [`and ${texts.length - MOST_WARNINGS} more; "haptic diff --release" lists all`]
        : []),
      ...(impact?.isWhole === false ? ['only a part of the sampled requests could be checked'] : []),
    ];
  };
}
