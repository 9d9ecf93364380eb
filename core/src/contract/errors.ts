import type { ObjectRef } from './object.ts';

/** Error codes of plugins. docs/reference/errors.md describes each code and its solution. */
export const PLUGIN_ERROR_CODES = [
  'PLUGIN_IMPORT',
  'PLUGIN_API',
  'PLUGIN_OPTIONS',
  'PLUGIN_ORDER',
  'PLUGIN_SET',
  'PLUGIN_SETUP',
  'PLUGIN_HOOK',
  'PLUGIN_TIMEOUT',
  'PLUGIN_SERVICE',
  'PLUGIN_DISPOSE',
] as const;
export type PluginErrorCode = (typeof PLUGIN_ERROR_CODES)[number];

/** A failure of a plugin, with the hook if known. */
export class PluginError extends Error {
  override readonly name = 'PluginError';
  readonly code: PluginErrorCode;
  readonly plugin: string;
  readonly hook: string | undefined;

  constructor(
    code: PluginErrorCode,
    plugin: string,
    message: string,
    options: { readonly hook?: string; readonly cause?: unknown } = {},
  ) {
    super(`${plugin}: ${message}`, { cause: options.cause });
    this.code = code;
    this.plugin = plugin;
    this.hook = options.hook;
  }
}

/** One problem in a user's input: where, what, and what was expected. */
export interface Problem {
  /** `file:line:column`, `snippet:line:column` or a path such as `spec.maps.host`. */
  readonly where: string;
  readonly message: string;
  /** The source line with a caret below it. */
  readonly excerpt?: string;
  /** Watched objects that cause the problem, if any. */
  readonly objects?: readonly ObjectRef[];
  /** True if a template rejected the data on purpose by calling `fail`, rather than hitting an error. */
  readonly isRule?: true;
}

/** Invalid input of a user, with all problems at once. Not retried, because only a change of the input helps. */
export class Refused extends Error {
  override readonly name = 'Refused';
  readonly problems: readonly Problem[];

  constructor(problems: readonly Problem[] | string) {
    const list = typeof problems === 'string' ? [{ where: '', message: problems }] : problems;
    super(list.map(formatProblem).join('\n'));
    this.problems = list;
  }
}

/** Why a configuration set is incomplete: a library is missing or has another revision than the config refers to. */
export type HoldReason = 'LibraryMissing' | 'RevisionMismatch';

/**
 * Why a configuration was rejected. `ConfigInvalid`: its content is invalid. `LoadGateFailed`: its tests failed, its
 * render failed, or a validator other than HAProxy refused it.
 */
export type RejectionReason = HoldReason | 'ConfigInvalid' | 'HAProxyValidationFailed' | 'LoadGateFailed';

/** The config and its libraries do not match yet, as during an upgrade. Loading is repeated at the next change. */
export class Held extends Refused {
  readonly reason: HoldReason;

  constructor(reason: HoldReason, problems: readonly Problem[]) {
    super(problems);
    this.reason = reason;
  }
}

/** `where: message`, with the excerpt below. */
export function formatProblem(problem: Problem): string {
  const head = problem.where === '' ? problem.message : `${problem.where}: ${problem.message}`;
  return problem.excerpt === undefined ? head : `${head}\n${problem.excerpt}`;
}

/** A temporary failure. Retried with a growing delay. */
export class Retry extends Error {
  override readonly name = 'Retry';
}

/** Thrown when work is aborted. It is not a failure, so it is neither reported nor counted. */
export class Cancelled extends Error {
  override readonly name = 'Cancelled';
  constructor(message = 'cancelled', options?: ErrorOptions) {
    super(message, options);
  }
}

/** An internal error. Logged with its stack and counted; the serving configuration stays. */
export class Bug extends Error {
  override readonly name = 'Bug';
}
