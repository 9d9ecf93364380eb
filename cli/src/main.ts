import { keepRunning } from './keep-running.ts';
import { becomeSmall } from './small-process.ts';
import type { Terminal } from './terminal.ts';

/** Runs one command line and sets the process's exit code; returns when everything that it started has ended. */
export async function main(args: readonly string[], terminal?: Terminal): Promise<void> {
  // Imported lazily: the process re-executes itself with memory flags, so earlier imports are loaded twice.
  const { runProgram } = await import('./run-program.ts');
  await runProgram(args, terminal);
}

/** Runs the command line of this process, after restarting Node.js with the memory settings of the command. */
export async function start(args: readonly string[]): Promise<void> {
  keepRunning(args);
  becomeSmall(import.meta.filename, args);
  await main(args);
}

if (import.meta.main) await start(process.argv.slice(2));
