import { resolve } from 'node:path';
import type { Hooks, Log } from '@haptic/core/contract';
import { startController, type Controller } from '@haptic/core/runtime';
import { enabledPlugins, readHostConfig, type EnabledPlugin, type Preset } from '@haptic/core/host';
import { withOwnGateway } from './own-gateway.ts';
import { ownedKeys } from './owned-keys.ts';
import { clusterPreset } from './index.ts';

export interface Composition {
  readonly preset: Preset<Hooks>;
  /** The host configuration file. By default `haptic.config.yaml` or `haptic.config.json` in the working directory. */
  readonly hostConfig?: string | undefined;
  /** Plugins of the command itself, loaded last. */
  readonly builtIn?: readonly EnabledPlugin<Hooks>[];
  readonly log: Log;
}

/** Sets up the plugins of the preset with the changes of the host configuration. The controller does not run yet. */
export async function compose({ preset, hostConfig, builtIn = [], log }: Composition): Promise<Controller> {
  const where = hostConfig === undefined ? { folder: process.cwd() } : { file: resolve(hostConfig) };
  const plugins = withOwnGateway(await enabledPlugins(preset, await readHostConfig(where)));
  // Accept the config keys of cluster-only plugins, so that a cluster's config can also be rendered and validated locally.
  const foreignKeys = ownedKeys(clusterPreset({}, {}));
  return await startController({ plugins: [...plugins, ...builtIn], log, foreignKeys });
}
