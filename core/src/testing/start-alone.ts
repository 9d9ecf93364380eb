import type { Hooks } from '../contract/hooks.ts';
import type { Clock, Log } from '../contract/observability.ts';
import type { PluginDefinition } from '../contract/plugin.ts';
import { CONFIG_CHANGES, TEMPLATE_NAMES } from '../contract/services.ts';
import { controllerRules, createHooks } from '../host/controller-hooks.ts';
import { Host } from '../host/host.ts';
import { offer, type ServiceOffer } from '../host/services.ts';
import { memoryLog } from './memory-log.ts';

export interface AloneOptions {
  readonly options?: unknown;
  /** Services that other plugins would provide; the core's are added automatically. */
  readonly services?: readonly ServiceOffer[];
  readonly log?: Log;
  readonly clock?: Clock;
}

const ofCore: readonly ServiceOffer[] = [
  offer(TEMPLATE_NAMES, { global() {}, helper() {} }),
  offer(CONFIG_CHANGES, { changed() {} }),
];

/** Starts a host for a test of one plugin, with the plugins that it waits for. No source, renderer or validator is required. */
export function startAlone(
  plugin: PluginDefinition,
  { options, services = [], log = memoryLog(), clock }: AloneOptions,
  others: readonly PluginDefinition[] = [],
): Promise<Host<Hooks>> {
  const { observers, deadlines } = controllerRules;
  const missing = ofCore.filter(({ key }) => services.every((given) => given.key.name !== key.name));
  return Host.start({
    hooks: createHooks(),
    observers,
    deadlines,
    plugins: [...others.map((other) => ({ plugin: other })), { plugin, options }],
    services: [...missing, ...services],
    log,
    ...(clock && { clock }),
  });
}
