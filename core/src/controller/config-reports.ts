import { Refused, Retry, type ConfigVersion, type MergedConfig, type Rejection } from '../contract/index.ts';
import type { LoadedConfig, Prepared } from './config-gate.ts';
import { rejectionReason } from './errors.ts';
import type { LoopContext } from './state.ts';

/** The job that failed: loading a configuration, or validating it. */
export type Stage = 'load' | 'config';

export interface Failure {
  readonly stage: Stage;
  readonly error: Error;
  readonly version: ConfigVersion | undefined;
  readonly candidate: LoadedConfig | undefined;
  /** Whether an earlier configuration serves. */
  readonly serving: boolean;
}

/** Tells the log and the hooks what became of each configuration, without repeating itself. */
export class ConfigReports {
  readonly #context: Pick<LoopContext, 'hooks' | 'log'>;
  /** Why the last load or validation failed. */
  #problem: Error | undefined;
  /** Set while the newest configuration is refused at loading. A later verdict is about the serving one and must not hide this. */
  #loadRefusal: readonly [Error, Rejection] | undefined;
  /** The candidate configuration whose refusal was reported. */
  #refused: LoadedConfig | undefined;
  /** The uid and generation of the config resource that was last passed to the `configAccepted` hook. */
  #reported: ConfigVersion | undefined;

  constructor(context: Pick<LoopContext, 'hooks' | 'log'>) {
    this.#context = context;
  }

  /** Why the newest configuration does not serve. */
  get problem(): Error | undefined {
    return this.#loadRefusal?.[0] ?? this.#problem;
  }

  /** A configuration was loaded that must be validated. */
  loaded(): void {
    this.#loadRefusal = undefined;
  }

  /** A configuration was loaded that serves already. */
  unchanged(serving: Prepared): void {
    const { problem } = this;
    const [{ version }, known] = [serving, this.#reported];
    const isReported = version?.uid === known?.uid && version?.generation === known?.generation;
    this.#loadRefusal = undefined;
    if (problem !== undefined)
      this.#context.log.info({ config: serving.config.digest }, 'the configuration is the serving one again');
    if (problem !== undefined || !isReported) this.#callAccepted(serving);
    this.#problem = undefined;
  }

  accepted(serving: Prepared): void {
    this.#problem = undefined;
    this.#logAccepted(serving.config);
    this.#callAccepted(serving);
  }

  failed({ stage, error, version, candidate, serving }: Failure): void {
    const { hooks, log } = this.#context;
    const isRepeated = this.#refused === candidate && this.#problem?.message === error.message;
    this.#problem = error;
    const facts = Object.freeze({ reason: rejectionReason(stage, error), ...(version && { version }) });
    if (stage === 'load') this.#loadRefusal = error instanceof Refused ? [error, facts] : undefined;
    if (error instanceof Retry) {
      log.warn({ err: error, serving }, 'a configuration got no verdict, it is validated again');
    } else if (stage === 'load' || !isRepeated) {
      this.#refused = candidate;
      log.error({ err: error, serving }, 'a configuration was rejected');
      hooks.configRejected.call(...(this.#loadRefusal ?? [error, facts]));
    }
  }

  /** Repeats the refusal of a newer configuration: observers keep the last call. */
  #callAccepted({ config, version }: Prepared): void {
    this.#reported = version;
    this.#context.hooks.configAccepted.call(config, version);
    if (this.#loadRefusal !== undefined) this.#context.hooks.configRejected.call(...this.#loadRefusal);
  }

  #logAccepted(config: MergedConfig): void {
    const { log } = this.#context;
    for (const { kind, name, of, by } of config.overrides) {
      log.info({ kind, name, of, by }, 'the configuration overrides a library');
    }
    for (const yielded of config.yielded ?? []) {
      log.warn({ ...yielded }, 'an entry only shares its name with one of a library, so both are in force');
    }
    for (const test of config.controller.skipTests) {
      const of = config.validationTests[test]?.origin.source;
      log.warn({ test, of }, 'the configuration leaves out a test of a library');
    }
    log.info({ config: config.digest }, 'accepted a configuration');
  }
}
