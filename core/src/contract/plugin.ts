import type { z } from 'zod';
import type { ValidatorKind } from './finding.ts';
import type { Hooks } from './hooks.ts';
import type { Clock, Log, Meter } from './observability.ts';
import type { ServiceKey } from './service-key.ts';

/** Version of the plugin contract. HAPTIC refuses plugins of other versions. */
export const API_VERSION = 1;

/** The hooks as one plugin sees them: its taps carry its name, and `validate` is the hook for its `ValidatorKind`. */
export type PluginHooks<H> = H extends Hooks
  ? { readonly [K in Exclude<keyof H, 'validate'>]: PluginHook<H[K]> } & {
      readonly validate: PluginHook<ReturnType<H['validate']['for']>>;
    }
  : { readonly [K in keyof H]: PluginHook<H[K]> };

/** Options for tapping a hook with a deadline other than the default. */
export interface TapOptions {
  /** The plugin's name: `context.name`. */
  readonly name: string;
  /** Milliseconds. By default the deadline of the hook. Synchronous taps cannot be stopped, and the log names slow ones. */
  readonly deadlineMs?: number;
}

/**
 * A tapable hook as plugins see it: only `tap` and `tapPromise`, without the options `before` and `stage`, and only during `setup`.
 * `tap` takes synchronous functions only, since tapable loses the rejection of an asynchronous one.
 */
export type PluginHook<T> = { readonly name: string } & (T extends {
  tap(options: never, fn: infer Sync): void;
}
  ? { tap(options: string | TapOptions, fn: Sync): void }
  : unknown) &
  (T extends { tapPromise(options: never, fn: infer Async): void }
    ? { tapPromise(options: string | TapOptions, fn: Async): void }
    : unknown);

/** Returns undefined if healthy, or the problem. */
export type HealthCheck = () => string | undefined | Promise<string | undefined>;

/** Gives a plugin access to its host. Its functions work without `this`. */
export interface PluginContext<H = Hooks> {
  readonly name: string;
  readonly hooks: PluginHooks<H>;
  readonly log: Log;
  readonly meter: Meter;
  readonly clock: Clock;
  /** Aborted when the host stops. */
  readonly signal: AbortSignal;
  /** Provides a service. @throws PluginError `PLUGIN_SERVICE` if another plugin provides it */
  readonly provide: <T>(key: ServiceKey<T>, service: T) => void;
  /** Returns a service. @throws PluginError `PLUGIN_SERVICE` with the known services if no plugin provides it */
  readonly use: <T>(key: ServiceKey<T>) => T;
  /** Returns a service, or undefined if no plugin provides it. */
  readonly tryUse: <T>(key: ServiceKey<T>) => T | undefined;
  /**
   * Adds a check to the health endpoint. Each probe runs it. It returns undefined if healthy; a text or an error states
   * the problem.
   */
  readonly health: (name: string, check: HealthCheck) => void;
  /** Registers a function to run when the host stops, in reverse order. If the host has stopped, it runs at once. */
  readonly onDispose: (dispose: () => void | Promise<void>) => void;
}

/** The definition of a plugin, described in docs/extend/plugins.md. */
export interface PluginDefinition<S extends z.ZodType = z.ZodType, H = Hooks> {
  readonly name: string;
  readonly apiVersion: typeof API_VERSION;
  /** The zod schema of the plugin's options. Use `z.strictObject`, so that misspelt keys are refused. */
  readonly options: S;
  /** A key in the `spec` of the config that the plugin owns. */
  readonly config?: { readonly key: string; readonly schema: z.ZodType };
  /** Makes the plugin a validator, which taps `validate`. */
  readonly validator?: ValidatorKind;
  /** @deprecated Use `validator`. */
  readonly judge?: ValidatorKind;
  /** Names of plugins that are set up first. */
  readonly after?: readonly string[];
  setup(context: PluginContext<H>, options: z.output<S>): void | Promise<void>;
}

/** Infers the type of the options. Use the result as the default export of the plugin. */
export function definePlugin<S extends z.ZodType>(definition: PluginDefinition<S>): PluginDefinition<S> {
  return definition;
}
