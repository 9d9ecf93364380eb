import { z } from 'zod';
import { API_VERSION, METER, type PluginDefinition, type Meter } from '@haptic/core/contract';
import type { AgentHooks, ApplyMode } from '../hooks.ts';
import { SCRAPE } from '../services.ts';
import { PROTOCOL_VERSION, stageSchema, type ApplyAnswer } from '../protocol/index.ts';
import {
  BUILD_INFO,
  APPLIES,
  APPLY_DURATION,
  FALL_BACKS,
  GENERATION,
  KNOWN_BAD_HITS,
  REJECTIONS,
  RELOADS,
  ROLLBACKS,
  SKEW,
} from './definitions.ts';

const options = z.strictObject({
  version: z.string().min(1),
});

/** Collects the metrics of the agent. The `health` plugin serves them. */
const metrics: PluginDefinition<typeof options, AgentHooks> = {
  name: 'metrics',
  apiVersion: API_VERSION,
  options,
  async setup(context, { version }) {
    // Loaded only where metrics are enabled, to save memory.
    const { PrometheusMeter } = await import('@haptic/prometheus');
    const meter = new PrometheusMeter(context.clock);
    context.provide(METER, meter);
    context.provide(SCRAPE, { contentType: meter.contentType, text: () => meter.scrape() });
    meter.gauge(BUILD_INFO, 1, { version, protocol: String(PROTOCOL_VERSION) });
    beginWithZero(meter);
    context.hooks.applied.tap(context.name, (answer, mode) => measureApply(meter, answer, mode));
  },
};
export default metrics;

/** Updates the metrics after an apply. */
function measureApply(meter: Meter, answer: ApplyAnswer, mode: ApplyMode): void {
  const { outcome, stage } = answer;
  meter.count(APPLIES, { mode, outcome });
  meter.observe(APPLY_DURATION, answer.durationMs / 1_000, { outcome });
  if (stage !== undefined) meter.count(REJECTIONS, { stage });
  if (answer.fellBack) meter.count(FALL_BACKS);
  if (answer.rolledBack) meter.count(ROLLBACKS);
  for (const name of answer.skew) meter.count(SKEW, { kind: kindOf(name) });
  meter.gauge(GENERATION, answer.generation);
}

/** The metric label for a feature unknown to this agent: `op map.foo` gives `op`. Dropping the name bounds the label's values. */
function kindOf(skew: string): string {
  return /^(?:mode|op|file kind)(?= )/.exec(skew)?.[0].replace(' ', '_') ?? 'other';
}

/** Creates the counters with 0, so that Prometheus can compute a rate from the first event on. */
function beginWithZero(meter: Meter): void {
  for (const metric of [FALL_BACKS, ROLLBACKS, KNOWN_BAD_HITS]) meter.count(metric, {}, 0);
  for (const result of ['loaded', 'refused', 'unknown']) meter.count(RELOADS, { result }, 0);
  for (const stage of stageSchema.options) meter.count(REJECTIONS, { stage }, 0);
}
