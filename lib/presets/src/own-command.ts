import { join } from 'node:path';
import { isSource, packageRoot } from './package-root.ts';

/** The command that starts this program as a child, with the same Node.js and the same flags. */
export function ownCommand(): { readonly command: string; readonly args: readonly string[] } {
  const conditions = process.execArgv.filter((flag) => flag.startsWith('--conditions'));
  const main = isSource ? join(packageRoot, 'cli/src/main.ts') : join(import.meta.dirname, 'main.js');
  return { command: process.execPath, args: [...conditions, main] };
}
