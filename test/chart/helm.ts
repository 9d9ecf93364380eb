import { execa } from 'execa';
import { readdirSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { stringify } from 'yaml';
import { helmBinary } from '../../tools/kube/index.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { Rendered } from './manifests.ts';

export const chart = join(import.meta.dirname, '../../chart');

/** Values of typical installations, which all tests of the chart share. They include the files that the chart has for platforms. */
export const profiles: readonly { readonly name: string; readonly file: string }[] = [
  join(import.meta.dirname, 'profiles'),
  join(chart, 'platforms'),
].flatMap((folder) =>
  readdirSync(folder).map((file) => ({ name: basename(file, '.yaml'), file: join(folder, file) })),
);

/** The flag for the values of a profile. */
export const profile = (name: string): string =>
  `--values=${profiles.find((one) => one.name === name)!.file}`;

export interface HelmOptions {
  /** Values as on a command line with `--values`. */
  readonly values?: object;
  readonly args?: readonly string[];
  readonly kubeconfig?: string;
  /** Another program than Helm 4. */
  readonly binary?: string;
}

/** Runs Helm with its own folders. @throws Error with what Helm says */
export async function helm(command: readonly string[], options: HelmOptions = {}): Promise<string> {
  const { values, args = [], kubeconfig = '/dev/null' } = options;
  const dir = await tempDir();
  const flags = [...args];
  if (values !== undefined) {
    await writeFile(join(dir, 'values.yaml'), stringify(values));
    flags.push(`--values=${join(dir, 'values.yaml')}`);
  }
  const env = {
    GOGC: process.env['GOGC'],
    HOME: dir,
    HELM_CACHE_HOME: dir,
    HELM_CONFIG_HOME: dir,
    HELM_DATA_HOME: dir,
    KUBECONFIG: kubeconfig,
  };
  const { stdout } = await execa(options.binary ?? (await helmBinary()), [...command, ...flags], {
    env,
    extendEnv: false,
    timeout: 600_000,
  });
  return stdout;
}

export interface RenderOptions extends HelmOptions {
  readonly release?: string;
  readonly namespace?: string;
}

/** The manifests as Helm prints them. */
export function renderText({
  release = 'haptic',
  namespace = 'ingress',
  ...options
}: RenderOptions = {}): Promise<string> {
  return helm(['template', release, chart, `--namespace=${namespace}`], options);
}

export async function render(options: RenderOptions = {}): Promise<Rendered> {
  return new Rendered(await renderText(options));
}
