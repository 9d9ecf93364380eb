import type { Labels, MetricDefinition } from '@haptic/core/contract';
import { PrometheusMeter } from '@haptic/prometheus';
import { VALIDATION_DURATION } from './definitions.ts';

/** The duration metric of all plugin hook calls. Those of validators have `hook="validate:<kind>"`. */
const HOOK_DURATION = 'haptic_plugin_hook_duration_seconds';
const VALIDATING = 'validate:';

/** Also reports the durations of validators as a separate metric. */
export class ControllerMeter extends PrometheusMeter {
  override observe(definition: MetricDefinition, value: number, labels: Labels = {}): void {
    super.observe(definition, value, labels);
    const { plugin: judge, hook } = labels;
    if (definition.name !== HOOK_DURATION || judge === undefined || hook?.startsWith(VALIDATING) !== true)
      return;
    super.observe(VALIDATION_DURATION, value, { judge });
  }
}
