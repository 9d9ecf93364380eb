import { Held, Refused, type Problem, type RejectionReason } from '../contract/index.ts';

/** A configuration that failed its validation, with the reason for its status. */
export class ConfigRefusal extends Refused {
  readonly reason: RejectionReason;

  constructor(reason: RejectionReason, problems: readonly Problem[]) {
    super(problems);
    this.reason = reason;
  }
}

/** A valid configuration that the hook `reviewConfig` has refused. */
export class ReviewRefusal extends ConfigRefusal {
  constructor(problems: readonly Problem[]) {
    super('LoadGateFailed', problems);
  }
}

/** @param stage `load`: the configuration could not be loaded or merged. `config`: its validation failed. */
export function rejectionReason(stage: 'load' | 'config', error: Error): RejectionReason {
  if (error instanceof Held || error instanceof ConfigRefusal) return error.reason;
  return stage === 'load' && error instanceof Refused ? 'ConfigInvalid' : 'LoadGateFailed';
}
