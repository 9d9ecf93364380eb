import { Bug, Cancelled, PluginError, Refused, Retry } from '../contract/errors.ts';
import type { Clock, Log, Meter, MetricDefinition } from '../contract/observability.ts';
import { messageOf } from '../tools/as-error.ts';
import { DeadlineExceeded, withDeadline } from '../tools/deadline.ts';
import { isValidatorCollector, type ValidatorCollector } from './validator-collector.ts';
import type { PendingRuns } from './pending.ts';

/** A plugin's callback for any hook. */
export type Run = (...args: unknown[]) => unknown;

/** Decides what a failed tap means: an error for the caller of a stage, a log line for an observer, an error finding for a validator. */
export type HookRole = 'stage' | 'observer' | 'validator';

/** Milliseconds, or a function of the hook's arguments. */
export type Deadline = number | ((...args: never[]) => number);

export interface HookOptions {
  readonly name: string;
  readonly role: HookRole;
  readonly deadline: Deadline;
}

/** Dependencies shared by all hook callbacks of a plugin host. */
export interface GuardOptions {
  readonly log: Log;
  readonly meter: Meter;
  readonly clock: Clock;
  readonly pending: PendingRuns;
  /** Aborted when the host stops. Taps do not run afterwards. */
  readonly stopped: AbortSignal;
}

export const HOOK_DURATION: MetricDefinition = {
  name: 'haptic_plugin_hook_duration_seconds',
  help: 'How long a tap of a plugin took, failures included',
  labels: ['plugin', 'hook'],
};

const PLUGIN_ERRORS: MetricDefinition = {
  name: 'haptic_plugin_errors_total',
  help: 'Failures and time-outs of taps',
  labels: ['plugin', 'hook'],
};

interface Settlement {
  readonly args: readonly unknown[];
  done(result: unknown): unknown;
  failed(error: unknown): unknown;
}

/** Wraps a plugin's hook callback with a deadline, metrics, and errors that name the plugin. */
export class GuardedTap {
  readonly #plugin: string;
  readonly #run: Run;
  readonly #ownDeadline: number | undefined;
  readonly #hook: HookOptions;
  readonly #guard: GuardOptions;

  constructor(
    plugin: string,
    run: Run,
    ownDeadline: number | undefined,
    hook: HookOptions,
    guard: GuardOptions,
  ) {
    this.#plugin = plugin;
    this.#run = run;
    this.#ownDeadline = ownDeadline;
    this.#hook = hook;
    this.#guard = guard;
  }

  call(args: readonly unknown[]): unknown {
    const settle = this.#settlement(args);
    let result: unknown;
    try {
      result = this.#measuredCall(settle.args);
    } catch (error) {
      return settle.failed(error);
    }
    return settle.done(result);
  }

  async promise(args: readonly unknown[]): Promise<unknown> {
    const settle = this.#settlement(args);
    let result: unknown;
    try {
      result = await this.#measuredPromise(settle.args);
    } catch (error) {
      return settle.failed(error);
    }
    return settle.done(result);
  }

  /** Prepares the callback's arguments and the handlers of its result and errors, which depend on the `HookRole`. */
  #settlement(args: readonly unknown[]): Settlement {
    const { role } = this.#hook;
    if (role === 'validator') {
      const record = this.#collector(args).open(this.#plugin, signalOf(args));
      const own = [args[0], record.collector, ...args.slice(2)];
      return { args: own, done: () => record.finish(), failed: (error) => record.fail(error) };
    }
    if (role === 'observer') {
      return { args, done: () => undefined, failed: (error) => this.#logObserver(error) };
    }
    return { args, done: (result) => result, failed: rethrow };
  }

  #measuredCall(args: readonly unknown[]): unknown {
    const start = this.#guard.clock.now();
    try {
      this.#refuseWhenStopped();
      signalOf(args)?.throwIfAborted();
      return refusePromise(this.#run(...args));
    } catch (error) {
      throw this.#blame(error, signalOf(args));
    } finally {
      const took = this.#measure(start);
      if (took > this.#deadline(args)) {
        this.#guard.log.warn({ plugin: this.#plugin, hook: this.#hook.name, durationMs: took }, SLOW);
      }
    }
  }

  async #measuredPromise(args: readonly unknown[]): Promise<unknown> {
    const { clock, pending } = this.#guard;
    const start = clock.now();
    const outer = signalOf(args);
    try {
      this.#refuseWhenStopped();
      return await withDeadline(
        (signal) => {
          const work = this.#work(withSignal(args, signal));
          return pending.track(this.#plugin, this.#hook.name, work);
        },
        { ms: this.#deadline(args), signal: outer, clock },
      );
    } catch (error) {
      throw this.#blame(error, outer);
    } finally {
      this.#measure(start);
    }
  }

  /** Turns a synchronous exception into a rejection: a JavaScript plugin may pass a plain function to `tapPromise`. */
  async #work(args: readonly unknown[]): Promise<unknown> {
    return await this.#run(...args);
  }

  #refuseWhenStopped(): void {
    if (this.#guard.stopped.aborted) throw new Cancelled('the host has stopped');
  }

  #deadline(args: readonly unknown[]): number {
    if (this.#ownDeadline !== undefined) return this.#ownDeadline;
    const { deadline } = this.#hook;
    return typeof deadline === 'number' ? deadline : deadline(...(args as never[]));
  }

  #measure(start: number): number {
    const took = this.#guard.clock.now() - start;
    this.#guard.meter.observe(HOOK_DURATION, took / 1000, this.#labels());
    return took;
  }

  #labels(): { plugin: string; hook: string } {
    return { plugin: this.#plugin, hook: this.#hook.name };
  }

  /** Wraps an error in a PluginError, except `Cancelled`, `Refused` and `Retry`, which are expected outcomes. */
  #blame(cause: unknown, signal: AbortSignal | undefined): Error {
    if (cause instanceof Cancelled || cause instanceof Refused || cause instanceof Retry) return cause;
    if (signal?.aborted === true) return new Cancelled('cancelled', { cause });
    this.#guard.meter.count(PLUGIN_ERRORS, this.#labels());
    if (cause instanceof PluginError && cause.plugin === this.#plugin) return cause;
    const hook = this.#hook.name;
    const code = cause instanceof DeadlineExceeded ? 'PLUGIN_TIMEOUT' : 'PLUGIN_HOOK';
    const text = messageOf(cause);
    const message = code === 'PLUGIN_TIMEOUT' ? `${hook} ${text}` : `${hook} failed: ${text}`;
    return new PluginError(code, this.#plugin, message, { hook, cause });
  }

  #logObserver(error: unknown): void {
    if (error instanceof Cancelled) return;
    this.#guard.log.error({ ...this.#labels(), err: error }, 'an observer failed');
  }

  #collector(args: readonly unknown[]): ValidatorCollector {
    if (isValidatorCollector(args[1])) return args[1];
    throw new Bug(`${this.#hook.name} must be called with a validator collector: use runValidators`);
  }
}

function rethrow(error: unknown): never {
  throw error;
}

const SLOW = 'a synchronous tap took longer than its deadline';

/** Refuses a promise as the result of `tap`. tapable ignores the result, so its rejection would be lost. */
function refusePromise(result: unknown): unknown {
  if (!(result instanceof Promise)) return result;
  result.catch(() => {});
  throw new TypeError(
    'tap was given a function that returns a promise, use tapPromise where the hook has it',
  );
}

/** The signal of the hook's context, which is the last argument of every hook that has one. */
function signalOf(args: readonly unknown[]): AbortSignal | undefined {
  const last = args.at(-1);
  if (typeof last !== 'object' || last === null || !('signal' in last)) return undefined;
  return last.signal instanceof AbortSignal ? last.signal : undefined;
}

function withSignal(args: readonly unknown[], signal: AbortSignal): readonly unknown[] {
  if (signalOf(args) === undefined) return args;
  return [...args.slice(0, -1), Object.freeze({ ...(args.at(-1) as object), signal })];
}
