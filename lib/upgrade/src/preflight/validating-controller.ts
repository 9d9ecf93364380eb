import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import {
  PluginError,
  Refused,
  type ConfigSource,
  type Hooks,
  type KubeObject,
  type Log,
  type PluginContext,
} from '@haptic/core/contract';
import type { Controller } from '@haptic/core/runtime';
import type { Preset } from '@haptic/core/host';
import { CONFIG_NAME } from '@haptic/kube';
import { compose } from '@haptic/presets/compose';
import { clusterPreset, onceOnlyPreset, type ClusterChoice } from '@haptic/presets';

export interface ValidatingOptions {
  readonly haproxy?: string | undefined;
  readonly haproxyOptional?: boolean;
  /** For plugins of the operator that read from the cluster. Undefined without a cluster. */
  readonly connection?: ClusterChoice | undefined;
  readonly log: Log;
}

const HOST_CONFIG = 'haptic.config.yaml';
/** The mount path of the plugin ConfigMap in controller pods. */
const MOUNT = '/etc/haptic';

/**
 * Starts a controller that only renders and validates, with the plugins that the ConfigMap `host` configures.
 *
 * @param sources The config and its libraries. If undefined, they and the watched objects are read from the cluster.
 * @param folder The ConfigMap's files are written here.
 * @throws Refused if no controller can start with these files
 */
export async function validatingController(
  host: KubeObject | undefined,
  sources: readonly ConfigSource[] | undefined,
  folder: string,
  options: ValidatingOptions,
): Promise<Controller> {
  if (host === undefined) throw new Refused('the ConfigMap with the host configuration is missing');
  const files = (host['data'] ?? {}) as Readonly<Record<string, string>>;
  const moved = (text: string): string =>
    Object.keys(files).reduce(
      (result, name) => result.replaceAll(`${MOUNT}/${name}`, join(folder, name)),
      text,
    );
  for (const [name, text] of Object.entries(files))
    await writeFile(join(folder, basename(name)), name === HOST_CONFIG ? moved(text) : text);
  try {
    const preset = validatingPreset(sources, options);
    return await compose({ preset, hostConfig: join(folder, HOST_CONFIG), log: options.log });
  } catch (error) {
    const causes: readonly unknown[] = error instanceof AggregateError ? error.errors : [error];
    if (!causes.some((cause) => failsEverywhere(cause, folder))) throw error;
    throw new Refused((error as Error).message.replaceAll(folder, MOUNT));
  }
}

/**
 * Whether a plugin error in this preflight would also occur in the controller's pods, as invalid options would. A failed `setup`, or a
 * failed import from a volume that only those pods mount, may be specific to this process.
 */
function failsEverywhere(error: unknown, folder: string): boolean {
  if (!(error instanceof PluginError)) return false;
  if (error.code === 'PLUGIN_IMPORT')
    return ['./', folder, '@haptic/'].some((own) => error.plugin.startsWith(own));
  return ['PLUGIN_API', 'PLUGIN_OPTIONS', 'PLUGIN_ORDER', 'PLUGIN_SET'].includes(error.code);
}

/** The plugins of `haptic run` for a dry run. Those with side effects are not started; only their options are checked. */
export function validatingPreset(
  sources: readonly ConfigSource[] | undefined,
  { haproxy, haproxyOptional = false, connection }: ValidatingOptions,
): Preset<Hooks> {
  const active = new Set(onceOnlyPreset({}, {}).plugins.map(({ use }) => use));
  if (connection !== undefined) active.add('@haptic/kube-connection');
  if (sources === undefined) active.add('@haptic/source-crd');
  const load = ({ name, hooks, provide }: PluginContext): void => {
    provide(CONFIG_NAME, sources!.at(-1)!.name);
    hooks.load.tap(name, (collector) => collector.provide(sources!));
  };
  const preset = clusterPreset({ haproxy, haproxyOptional }, connection ?? {});
  const plugins = preset.plugins.map((entry) => {
    if (active.has(entry.use)) return entry;
    const setup = entry.use === '@haptic/source-crd' ? load : () => undefined;
    return { ...entry, plugin: { ...entry.plugin, setup } };
  });
  return { ...preset, plugins };
}
