import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { isAbsolute } from 'node:path';
import type { ControllerAccess, ValidatorBinary, LoadedPlugin } from '@haptic/core/contract';
import type { BuildFacts } from './options.ts';

/** The body of `/build`. Two processes with the same body validate configurations identically. */
export interface Build extends BuildFacts {
  /** Version of the validator's HAProxy. */
  readonly haproxyVersion: string;
  readonly plugins: readonly (LoadedPlugin & {
    /** Hash of the file, for a plugin mounted as a file. */ readonly digest?: string;
  })[];
}

export async function describeBuild(
  controller: Pick<ControllerAccess, 'plugins'>,
  validator: Pick<ValidatorBinary, 'version'>,
  facts: () => Promise<BuildFacts>,
): Promise<Build> {
  const [build, haproxyVersion, plugins] = await Promise.all([
    facts(),
    validator.version(),
    Promise.all(controller.plugins().map(withDigest)),
  ]);
  return { ...build, haproxyVersion, plugins };
}

/** Mounted plugins have no version, so their files are hashed. */
async function withDigest(plugin: LoadedPlugin): Promise<LoadedPlugin & { readonly digest?: string }> {
  if (!isAbsolute(plugin.use)) return plugin;
  return {
    ...plugin,
    digest: createHash('sha256')
      .update(await readFile(plugin.use))
      .digest('hex'),
  };
}
