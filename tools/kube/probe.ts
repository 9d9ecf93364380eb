import { stat } from 'node:fs/promises';
import { execa } from 'execa';
import type { Program } from './programs.ts';

/** By path and change time. Tests ask for a program hundreds of times, and each start takes a tenth of a second. */
const known = new Map<string, string | undefined>();

/** The version that a program prints; undefined if it does not run or is another program. */
export async function toolVersion(program: Program, binary: string): Promise<string | undefined> {
  const file = await stat(binary).catch(() => undefined);
  if (file === undefined) return undefined;
  const key = `${program.tool} ${binary} ${file.ctimeMs}`;
  known.set(key, known.get(key) ?? (await printedVersion(program, binary)));
  return known.get(key);
}

async function printedVersion(program: Program, binary: string): Promise<string | undefined> {
  const result = await execa(binary, program.versionArgs, {
    reject: false,
    stdin: 'ignore',
    timeout: 30_000,
    // Keeps kubectl and helm from reading the user's settings.
    env: { KUBECONFIG: '/nonexistent' },
  });
  if (result.failed) return undefined;
  return program.versionPattern.exec(result.stdout)?.[1];
}
