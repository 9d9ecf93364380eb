import { mkdir, mkdtempDisposable, readdir, rename, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { Refused } from '@haptic/core/contract';
import { stringify } from 'yaml';
import type { Report } from './report.ts';

/** Writes YAML 1.1 as Kubernetes reads it, so that strings such as `off` are quoted. */
export function toYaml(...documents: readonly object[]): string {
  return documents
    .map((one) => stringify(one, { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false }))
    .join('---\n');
}

/** The values of the chart, below a comment if they close all routes. */
export function valuesYaml({ values, closed }: Pick<Report, 'values' | 'closed'>): string {
  return (closed ? `# ${closed.replaceAll(/\s+/g, ' ')}\n` : '') + toYaml(values);
}

/** @throws Refused if the output folder is not empty: it may hold files of an earlier run that the user has edited. */
export async function assertUnused(folder: string): Promise<void> {
  const names = await readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return [];
    throw new Refused([{ where: folder, message: `expected a folder: ${error.message}` }]);
  });
  if (names.length > 0)
    throw new Refused([{ where: folder, message: 'is not empty; remove it or choose another folder' }]);
}

/** Writes all files or none. */
export async function writeFolder(folder: string, files: Readonly<Record<string, string>>): Promise<void> {
  const target = resolve(folder);
  await mkdir(dirname(target), { recursive: true });
  await using staged = await mkdtempDisposable(`${target}.`);
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(staged.path, name)), { recursive: true });
    await writeFile(join(staged.path, name), text);
  }
  await rename(staged.path, target);
}
