import { EXIT, reportFailure } from './exit.ts';
import { createProgram } from './program.ts';
import { createTerminal } from './terminal.ts';

/** Parses and runs a command line, and turns its result into the exit code of the process. */
export async function runProgram(args: readonly string[], terminal = createTerminal()): Promise<void> {
  try {
    const program = await createProgram(terminal, args);
    await program.parseAsync([...args], { from: 'user' });
    process.exitCode ??= EXIT.fine;
  } catch (error) {
    process.exitCode = reportFailure(error, terminal);
  }
}
