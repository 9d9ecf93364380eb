import type { FindingCollector } from '../contract/finding.ts';

/** Collects the findings of one validator in one run. Findings after `finish` or `fail` are dropped. */
export interface ValidatorRecord {
  /** Passed to the validator. Adds its name to findings. */
  readonly collector: FindingCollector;
  finish(): void;
  fail(error: unknown): void;
}

/** The collector that `validate` hooks are called with. It records which validators started, finished and failed. */
export interface ValidatorCollector extends FindingCollector {
  open(validator: string, signal: AbortSignal | undefined): ValidatorRecord;
}

export function isValidatorCollector(value: unknown): value is ValidatorCollector {
  return typeof value === 'object' && value !== null && 'open' in value && typeof value.open === 'function';
}
