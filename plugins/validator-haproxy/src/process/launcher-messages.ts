import type { ProcessResult } from './run-process.ts';

/** Messages to the launcher process. They need no version, since both processes run the same code. */
export type LauncherRequest =
  | {
      readonly kind: 'run';
      readonly id: number;
      readonly binary: string;
      readonly args: readonly string[];
      readonly timeoutMs: number;
      readonly maxOutput: number;
    }
  | { readonly kind: 'call-off'; readonly id: number };

/** The answer to a `run` request. */
export type LauncherAnswer =
  | { readonly id: number; readonly result: ProcessResult }
  /** The program could not be started. */
  | { readonly id: number; readonly error: string };
