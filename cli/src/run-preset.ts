import type { Command } from 'commander';
import type { Hooks } from '@haptic/core/contract';
import type { Preset } from '@haptic/core/host';
import { clusterPreset, foldersPreset, type ClusterChoice, type ValidatorChoice } from '@haptic/presets';
import { shared } from './flags.ts';

/** Flags that select and configure the preset of `haptic run`. */
export interface RunPresetFlags extends ClusterChoice, Pick<ValidatorChoice, 'haproxy'> {
  readonly preset: 'cluster' | 'folders';
  readonly annotations?: readonly string[];
}

export function addRunPresetFlags(command: Command): Command {
  return command
    .addOption(shared.preset())
    .addOption(shared.kubeconfig())
    .addOption(shared.context())
    .addOption(shared.namespace())
    .addOption(shared.configName())
    .addOption(shared.annotations())
    .hook('preAction', () => {
      const { preset, annotations } = command.opts<RunPresetFlags>();
      if (preset === 'folders' || annotations === undefined) return;
      command.error(
        "error: '--annotations' needs '--preset folders'; in a cluster, set the chart value libraries.annotations",
      );
    });
}

export function runPreset(flags: RunPresetFlags): Preset<Hooks> {
  const { preset, haproxy, annotations, ...cluster } = flags;
  return preset === 'cluster' ? clusterPreset({ haproxy }, cluster) : foldersPreset({ haproxy }, annotations);
}

/** The preset for a process beside a running controller: servers listen on free loopback ports instead of fixed ones. */
export function asidePreset(flags: RunPresetFlags): Preset<Hooks> {
  const { plugins, ...preset } = runPreset(flags);
  const aside = { host: '127.0.0.1', port: 0 };
  return {
    ...preset,
    plugins: plugins.map((entry) =>
      LISTENING.includes(entry.use) ? { ...entry, options: { ...entry.options, ...aside } } : entry,
    ),
  };
}

const LISTENING = ['@haptic/health', '@haptic/metrics', '@haptic/admission'];
