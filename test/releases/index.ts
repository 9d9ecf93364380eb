import { globSync } from 'node:fs';
import { join } from 'node:path';
import { compareVersions } from '@haptic/core/tools';

/** What a released version has published and stored. README.md describes the files. */
export interface Released {
  readonly version: string;
  readonly chart: string;
  readonly state: string;
  readonly agentMessages: string;
}

/** Oldest first. */
export const releases: readonly Released[] = globSync('[0-9]*', { cwd: import.meta.dirname })
  .toSorted(compareVersions)
  .map((version) => {
    const path = (name: string): string => join(import.meta.dirname, version, name);
    return { version, chart: path('chart'), state: path('state'), agentMessages: path('agent-messages') };
  });
