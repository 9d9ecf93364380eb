import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { helmBinary } from '../../../tools/kube/index.ts';
import { tempDir } from '../../haproxy/temp-dir.ts';
import { hapticCommand } from '../../program/index.ts';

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

export async function preflight(values: object, ...args: readonly string[]): Promise<string> {
  const programs = [`--helm=${await helmBinary()}`, `--haproxy=${await haproxyBinary('3.4')}`];
  return await haptic('preflight', '-f', await fileWith(JSON.stringify(values)), ...programs, ...args);
}
