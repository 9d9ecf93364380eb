import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { helmBinary } from '../../../tools/kube/index.ts';
import { pidsOf, place, start } from '../../e2e/haptic-process.ts';
import { tempDir } from '../../haproxy/temp-dir.ts';
import { hapticCommand, installedCommand } from '../../program/index.ts';

export async function fileWith(text: string): Promise<string> {
  const file = join(await tempDir(), 'file.yaml');
  await writeFile(file, text);
  return file;
}

/** Runs a command to its end. Returns its exit code and all output, as `0: …`. */
export async function haptic(...args: readonly string[]): Promise<string> {
  const [node, ...program] = hapticCommand;
  const env = { KUBECONFIG: '/dev/null', NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] };
  const options = { all: true, reject: false, extendEnv: false, env } as const;
  const { exitCode, all } = await execa(node, [...program, ...args], options);
  return `${exitCode}: ${all}`;
}

async function preflightArguments(values: object): Promise<readonly string[]> {
  const programs = [`--helm=${await helmBinary()}`, `--haproxy=${await haproxyBinary('3.4')}`];
  return ['preflight', '-f', await fileWith(JSON.stringify(values)), ...programs];
}

export async function preflight(values: object, ...args: readonly string[]): Promise<string> {
  return await haptic(...(await preflightArguments(values)), ...args);
}

/** `peakMiB`: the largest sum of the peaks of all processes that ran at one time, Helm and HAProxy included. */
export async function measuredPreflight(values: object, ...args: readonly string[]) {
  const [node, ...program] = installedCommand;
  const at = await place();
  const running = start(node, [...program, ...(await preflightArguments(values)), ...args], at);
  let peakKiB = 0;
  for (;;) {
    const peaks = (await pidsOf(at, '')).map(async (pid) => {
      const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '');
      return Number(/^VmHWM:\s*(\d+)/m.exec(status)?.[1] ?? 0);
    });
    peakKiB = Math.max(
      peakKiB,
      (await Promise.all(peaks)).reduce((sum, one) => sum + one, 0),
    );
    const code = await Promise.race([running.ended, sleep(100)]);
    if (code !== undefined)
      return {
        output: `${code}: ${running.stdout()}${running.stderr()}`,
        peakMiB: Math.round(peakKiB / 1024),
      };
  }
}
