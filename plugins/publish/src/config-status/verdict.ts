import {
  formatProblem,
  redactText,
  Refused,
  type ConfigVersion,
  type Rejection,
  type RejectionReason,
} from '@haptic/core/contract';
import { shorten } from '../shorten.ts';

export interface ConfigVerdict {
  readonly version: ConfigVersion;
  readonly reason: 'ValidationSucceeded' | RejectionReason;
  /** All validation errors; empty if the configuration was accepted. */
  readonly errors: readonly string[];
}

const MOST_ERRORS = 50;
/** Maximum length of one error in the status, in characters. */
const LONGEST_ERROR = 1_000;

export function acceptance(version: ConfigVersion): ConfigVerdict {
  return { version, reason: 'ValidationSucceeded', errors: [] };
}

/** Builds the status for a rejected configuration. Its text is bounded, and secrets are redacted. */
export function rejection(
  error: Error,
  { reason, version }: Rejection & { version: ConfigVersion },
): ConfigVerdict {
  const texts = error instanceof Refused ? error.problems.map(formatProblem) : [error.message];
  const shown = texts.slice(0, MOST_ERRORS).map((text) => shorten(redactText(text), LONGEST_ERROR));
  const left = texts.length - shown.length;
  return { version, reason, errors: left > 0 ? [...shown, `… and ${left} more`] : shown };
}
