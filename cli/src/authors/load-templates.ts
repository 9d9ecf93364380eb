import { Refused, TEMPLATE_NAMES, type MergedConfig } from '@haptic/core/contract';
import { createLogger, stopSignal } from '@haptic/core/host';
import { isNameRegistry, type NameRegistry } from '@haptic/renderer/templates';
import { compose } from '@haptic/presets/compose';
import { onceOnlyPreset } from '@haptic/presets';

export interface AuthorFlags {
  readonly config?: string;
  readonly hostConfig?: string;
}

export interface LoadedTemplates {
  readonly config: MergedConfig;
  /** The names available to templates, including the globals and helpers of all plugins. */
  readonly names: NameRegistry;
}

/** Merges a configuration without compiling or rendering it. Needs no HAProxy. @throws Refused */
export async function loadTemplates(flags: AuthorFlags): Promise<LoadedTemplates> {
  using stop = stopSignal();
  // Discard the log: configuration problems are thrown and would otherwise be printed twice.
  const log = createLogger({ destination: { write: () => undefined } });
  const preset = onceOnlyPreset({ haproxyOptional: true }, flags);
  await using controller = await compose({ preset, hostConfig: flags.hostConfig, log });
  const { host, pipeline } = controller;
  const names = host.use(TEMPLATE_NAMES);
  if (!isNameRegistry(names)) throw new Refused('this command knows the templates of @haptic/renderer only');
  return { config: pipeline.merge(await pipeline.load({ signal: stop.signal, caller: 'validate' })), names };
}
