import { onTestFinished } from 'vitest';
import { endChildrenWithThisProcess } from './end-with-parent.ts';

// An interrupted or killed process runs no clean-up functions.
endChildrenWithThisProcess();

type Cleanup = () => void | Promise<void>;

const ofFile: Cleanup[] = [];

/**
 * Runs the function at the end of the current test, or of the file if no test is running, in reverse order. Tests marked `concurrent`
 * cannot use it: vitest knows only one current test.
 */
export function onCleanup(cleanup: Cleanup): void {
  try {
    onTestFinished(cleanup);
  } catch {
    ofFile.push(cleanup);
  }
}

/** Runs the functions that belong to no test. A program that uses the helpers without vitest calls it before it ends. */
export async function cleanUp(): Promise<void> {
  for (const cleanup of ofFile.splice(0).reverse()) await cleanup();
}
