import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { z } from '@haptic/core/contract';
import { runningFolders } from '@haptic/deploy-agent/private-folder';

const FILE = 'page.json';
const record = z.object({ page: z.string(), cwd: z.string() });

export type RunningUp = z.infer<typeof record>;

/** Lets other commands find this `haptic up`. Its private folder is removed when it ends, also when it is killed. */
export function announceUp(privateFolder: string, page: string): void {
  writeFileSync(join(privateFolder, FILE), JSON.stringify({ page, cwd: process.cwd() }));
}

/** Each `haptic up` of this user that serves. */
export function runningUps(): readonly RunningUp[] {
  return runningFolders().flatMap((folder) => {
    try {
      return record.parse(JSON.parse(readFileSync(join(folder, FILE), 'utf8')));
    } catch {
      // It is still starting, has ended just now, or has no page.
      return [];
    }
  });
}

export function isStartedHere({ cwd }: RunningUp): boolean {
  return relative(cwd, process.cwd()) === '';
}
