import { readFileSync } from 'node:fs';
import { createRequire, findPackageJSON, registerHooks } from 'node:module';
import { basename, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { z } from 'zod';
import { PluginError } from '../../contract/errors.ts';
import { didYouMean } from '../../contract/nearest.ts';
import type { PluginDefinition } from '../../contract/plugin.ts';
import { messageOf } from '../../tools/as-error.ts';
import { systemClock } from '../clock.ts';
import { withDeadline } from '../../tools/deadline.ts';
import { checkDefinition } from '../definition.ts';

const IMPORT_DEADLINE_MS = 30_000;

export interface ImportedPlugin<H> {
  readonly plugin: PluginDefinition<z.ZodType, H>;
  /** Version of the package that the module belongs to, if any. */
  readonly version: string | undefined;
}

export function isPath(use: string): boolean {
  return use.startsWith('/') || use.startsWith('./') || use.startsWith('../');
}

/**
 * Imports a plugin by package name or path. Packages are looked up beside the host configuration first, then among the host's
 * own.
 */
export async function importPlugin<H>(
  use: string,
  file: string,
  known: readonly string[],
): Promise<ImportedPlugin<H>> {
  const found = resolvePlugin(use, file, known);
  shareOwnModules();
  const url = pathToFileURL(found).href;
  let module: { readonly default?: unknown };
  try {
    // A top-level await may never settle. The timer keeps Node.js running until the deadline, so that there is an error
    // message.
    module = await withDeadline(() => import(url) as Promise<typeof module>, {
      ms: IMPORT_DEADLINE_MS,
      clock: systemClock,
    });
  } catch (cause) {
    const text = messageOf(cause);
    throw new PluginError('PLUGIN_IMPORT', use, `cannot be imported: ${text}`, { cause });
  }
  return { plugin: checkDefinition<H>(use, module.default), version: versionOf(url) };
}

/** @throws PluginError `PLUGIN_IMPORT` when there is no such module. */
export function resolvePlugin(use: string, file: string, known: readonly string[]): string {
  const bases = isPath(use) ? [file] : [file, import.meta.url];
  for (const base of bases) {
    try {
      return createRequire(base).resolve(use);
    } catch {
      // Try the next folder.
    }
  }
  const mend = isPath(use)
    ? 'no such module; is its volume mounted?'
    : `no such package${didYouMean(use, known)}; install it beside the host configuration or give a path`;
  throw new PluginError('PLUGIN_IMPORT', use, `cannot be found from ${file}: ${mend}`);
}

function versionOf(url: string): string | undefined {
  const file = findPackageJSON(url);
  // Without a package.json in any parent folder, Node.js 24 returns the module itself.
  if (file === undefined || basename(file) !== 'package.json') return undefined;
  const { version } = JSON.parse(readFileSync(file, 'utf8')) as { readonly version?: unknown };
  return typeof version === 'string' ? version : undefined;
}

let registered = false;

/**
 * Resolves imports of `@haptic/core/…` and `haptic/…` in plugins to the modules that this host runs. A plugin on a mounted volume has
 * no packages beside it. A plugin with a copy of its own would use other error classes and service keys.
 */
function shareOwnModules(): void {
  if (registered) return;
  registered = true;
  const { file, exports } = hapticManifest(import.meta.filename);
  const condition = import.meta.filename.endsWith('.ts') ? 'source' : 'default';
  registerHooks({
    resolve(specifier, context, nextResolve) {
      const [, from, entry] = /^(@haptic\/core|haptic)\/(.+)$/.exec(specifier) ?? [];
      if (entry === undefined) return nextResolve(specifier, context);
      const target = exports[`./${entry}`]?.[condition];
      if (target !== undefined) return nextResolve(pathToFileURL(resolve(file, '..', target)).href, context);
      // In a checkout the core has further entries, which its own packages import.
      if (from !== 'haptic' && condition === 'source')
        return nextResolve(specifier, { ...context, parentURL: import.meta.url });
      const known = Object.keys(exports).map((name) => `haptic${name.slice(1)}`);
      throw new Error(
        `there is no ${specifier}${didYouMean(specifier, known)}; there are ${known.join(', ')}`,
      );
    },
  });
}

interface Manifest {
  readonly file: string;
  readonly exports: Readonly<Record<string, { readonly source: string; readonly default: string }>>;
}

/** The package.json of `haptic`. In a checkout it is above that of the core. */
function hapticManifest(below: string): Manifest {
  const file = findPackageJSON(pathToFileURL(below))!;
  const { name, exports } = JSON.parse(readFileSync(file, 'utf8')) as Manifest & { readonly name: string };
  return name === '@haptic/core' ? hapticManifest(resolve(file, '../../package.json')) : { file, exports };
}
