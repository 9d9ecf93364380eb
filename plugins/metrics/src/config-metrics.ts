import {
  validatorOf,
  type Hooks,
  type Meter,
  type PluginHooks,
  type RejectionReason,
} from '@haptic/core/contract';
import { CONFIG_HELD, CONFIG_REJECTED, CONFIG_VALIDATED } from './definitions.ts';

const HELD: readonly RejectionReason[] = ['LibraryMissing', 'RevisionMismatch'];
const REJECTED: readonly RejectionReason[] = [
  'ConfigInvalid',
  'HAProxyValidationFailed',
  'LoadGateFailed',
  ...HELD,
];
const PASSED = 'ValidationSucceeded';

const HAPROXY = 'haproxy';

/** Picks one of the validators that refused a configuration, so that the refusal counts once: HAProxy, or else the first. */
function firstOf(validators: readonly string[]): string {
  return validators.includes(HAPROXY) ? HAPROXY : (validators[0] ?? '');
}

export function measureConfig(
  {
    rendered,
    judged,
    configAccepted,
    configRejected,
  }: Pick<PluginHooks<Hooks>, 'rendered' | 'judged' | 'configAccepted' | 'configRejected'>,
  name: string,
  meter: Meter,
): void {
  const show = (current?: RejectionReason | typeof PASSED): void => {
    for (const reason of [PASSED, ...REJECTED])
      meter.gauge(CONFIG_VALIDATED, Number(reason === current), { reason });
    meter.gauge(CONFIG_HELD, Number(HELD.some((reason) => reason === current)));
  };
  show();
  const rejected = (reason: RejectionReason, validator: string, by = 1): void =>
    meter.count(CONFIG_REJECTED, { reason, validator }, by);
  for (const reason of REJECTED) rejected(reason, reason === 'HAProxyValidationFailed' ? HAPROXY : '', 0);
  configAccepted.tap(name, () => show(PASSED));
  /** The validator that refused the new configuration; empty if none did. */
  let refusedBy = '';
  rendered.tap(name, (_plan, { caller }) => {
    if (caller === 'load-gate') refusedBy = '';
  });
  judged.tap(name, (_plan, { kind, findings }, { caller }) => {
    if (kind !== 'refused') return;
    const errors = findings.filter(({ severity }) => severity === 'error');
    const validator = firstOf(errors.map(validatorOf));
    if (caller === 'load-gate') refusedBy = validator;
    // Count only reconciles here. A refused new configuration is counted in the `configRejected` hook.
    if (caller === 'reconcile')
      rejected(validator === HAPROXY ? 'HAProxyValidationFailed' : 'LoadGateFailed', validator);
  });
  configRejected.tap(name, (_error, { reason }) => {
    show(reason);
    rejected(reason, refusedBy);
    refusedBy = '';
  });
}
