import { HookMap } from 'tapable';
import type { ValidatorKind } from '../contract/finding.ts';
import { PluginError } from '../contract/errors.ts';
import { GuardedTap, type GuardOptions, type HookOptions, type Run } from './guarded-tap.ts';

/** The members of a tapable hook that the host uses. */
export interface AnyHook {
  readonly taps: readonly { readonly name: string }[];
  tap(options: string | object, fn: Run): void;
  tapPromise(options: string | object, fn: Run): void;
  intercept(interceptor: { register(tap: RegisteredTap): RegisteredTap }): void;
}

export interface RegisteredTap {
  readonly name: string;
  readonly type: 'sync' | 'async' | 'promise';
  readonly fn: unknown;
  readonly before?: unknown;
  readonly stage?: number;
  readonly deadlineMs?: number | undefined;
}

export const VALIDATOR_KINDS: readonly ValidatorKind[] = ['haproxy', 'external', 'custom'];

/** Only synchronous hooks of tapable have `call`. */
export function isSync(hook: AnyHook): boolean {
  return typeof (hook as { readonly call?: unknown }).call === 'function';
}

export interface NamedHook {
  readonly key: string;
  /** The name in errors and metrics, such as `validate:haproxy`. */
  readonly name: string;
  readonly hook: AnyHook;
  readonly validates: boolean;
}

export function eachHook(hooks: object): NamedHook[] {
  return Object.entries(hooks).flatMap(([key, hook]: [string, unknown]): NamedHook[] => {
    if (!(hook instanceof HookMap)) return [{ key, name: key, hook: hook as AnyHook, validates: false }];
    return VALIDATOR_KINDS.map((kind) => ({
      key,
      name: `${key}:${kind}`,
      hook: hook.for(kind) as AnyHook,
      validates: true,
    }));
  });
}

/**
 * Wraps all present and future callbacks of a hook: errors name the plugin, calls get deadlines and metrics, and none runs after the host
 * has stopped. It also refuses two uses that tapable mishandles: an async function passed to `tap`, whose rejection is lost, and the
 * option `before`, which moves a callback to the front if the name is unknown.
 */
export function guardHook(hook: AnyHook, options: HookOptions, guard: GuardOptions): void {
  const register = (tap: RegisteredTap): RegisteredTap => {
    checkTap(tap, options.name);
    const guarded = new GuardedTap(tap.name, tap.fn as Run, tap.deadlineMs, options, guard);
    const fn: Run =
      tap.type === 'sync' ? (...args) => guarded.call(args) : (...args) => guarded.promise(args);
    return { ...tap, fn };
  };
  hook.intercept({ register });
}

function checkTap(tap: RegisteredTap, hook: string): void {
  const refuse = (mend: string): never => {
    throw new PluginError('PLUGIN_API', tap.name, `${hook} was tapped wrongly: ${mend}`, { hook });
  };
  if (tap.type === 'async') refuse('use tapPromise instead of tapAsync');
  if (typeof tap.fn !== 'function') refuse('the second argument must be a function');
  if (tap.before !== undefined) refuse('`before` is not supported, name the other plugin in `after`');
  if (tap.stage !== undefined && tap.stage !== 0) refuse('`stage` is not supported, use `after`');
  if (tap.deadlineMs !== undefined && !(tap.deadlineMs > 0)) refuse('`deadlineMs` must be a positive number');
  if (tap.type === 'sync' && isAsyncFunction(tap.fn)) {
    refuse('tap takes a synchronous function, use tapPromise where the hook has it');
  }
}

function isAsyncFunction(fn: unknown): boolean {
  return Object.prototype.toString.call(fn) === '[object AsyncFunction]';
}
