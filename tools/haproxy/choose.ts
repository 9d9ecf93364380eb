import { delimiter, isAbsolute, join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { cacheDirectory } from '../cache/cache-directory.ts';
import { anyHaproxy, anyPresentHaproxy, HaproxyUnavailable } from './index.ts';
import { versionOf } from './probe.ts';

/** Sets `HAPTIC_HAPROXY` for a command line that names no HAProxy. `haptic up` in a terminal offers a download if there is none. */
export async function chooseHaproxy(args: readonly string[]): Promise<void> {
  const isNamed =
    process.env['HAPTIC_HAPROXY'] !== undefined || args.some((arg) => /^--haproxy(=|$)/.test(arg));
  if (isNamed || args[0] === 'agent' || (await isUsableInPath())) return;
  try {
    const binary = (await anyPresentHaproxy()) ?? (await offerDownload(args));
    if (binary !== undefined) process.env['HAPTIC_HAPROXY'] = binary;
  } catch (error) {
    // The command goes on, and fails if it needs a HAProxy.
    if (!(error instanceof HaproxyUnavailable)) throw error;
    console.error(error.message);
  }
}

/** Debian 12 and others still have HAProxy 2. */
async function isUsableInPath(): Promise<boolean> {
  for (const folder of (process.env['PATH'] ?? '').split(delimiter).filter(isAbsolute)) {
    const version = await versionOf(join(folder, 'haproxy'));
    if (version !== undefined) return Number.parseInt(version) >= 3;
  }
  return false;
}

async function offerDownload(args: readonly string[]): Promise<string | undefined> {
  const isServing = args[0] === 'up' && !args.includes('--help') && !args.includes('-h');
  if (!isServing || !process.stdin.isTTY || !process.stderr.isTTY) return undefined;
  const question = `No HAProxy 3 was found. Download one from Debian's archive into ${cacheDirectory()}? [Y/n] `;
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C and Ctrl-D reject the question.
  const answer = await lines.question(question).catch(() => 'no');
  lines.close();
  return /^\s*(y(es)?)?\s*$/i.test(answer) ? await anyHaproxy({ log: console.error }) : undefined;
}
