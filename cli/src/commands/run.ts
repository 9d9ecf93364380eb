import { Command, Option } from 'commander';
import { createLogger, stopSignal, type LogLevel } from '@haptic/core/host';
import { compose } from '@haptic/presets/compose';
import { examples, milliseconds, shared } from '../flags.ts';
import { logLevelPlugin } from '../log-level.ts';
import { runController } from '../run-controller.ts';
import { addRunPresetFlags, runPreset, type RunPresetFlags } from '../run-preset.ts';

interface RunFlags extends RunPresetFlags {
  readonly shutdownDelay: number;
  readonly hostConfig?: string;
  readonly logLevel: LogLevel;
}

export function runCommand(): Command {
  return addRunPresetFlags(new Command('run'))
    .description(
      'Run the controller. It reads objects from the API of a cluster, or from folders that the host configuration names.',
    )
    .addOption(shared.hostConfig())
    .addOption(shared.haproxy())
    .addOption(
      new Option('--shutdown-delay <duration>', 'how long to work on after readiness ends, at shutdown')
        .argParser(milliseconds)
        .default(0, '0s')
        .env('HAPTIC_SHUTDOWN_DELAY'),
    )
    .addOption(shared.logLevel('info'))
    .addHelpText(
      'after',
      examples([
        'haptic run --namespace haptic --config-name haptic',
        'haptic run --preset folders --host-config /etc/haptic/haptic.config.yaml',
      ]),
    )
    .action(run);
}

async function run(
  { hostConfig, logLevel, shutdownDelay, ...flags }: RunFlags,
  command: Command,
): Promise<void> {
  using stop = stopSignal();
  const log = createLogger({ level: logLevel });
  try {
    // The configuration's log level applies only if neither `--log-level` nor its environment variable is set.
    const isConfigured = command.getOptionValueSource('logLevel') === 'default';
    const builtIn = isConfigured ? [{ plugin: logLevelPlugin(log) }] : [];
    const controller = await compose({ preset: runPreset(flags), hostConfig, builtIn, log });
    await runController(controller, stop.signal, log, shutdownDelay);
  } finally {
    log.flush();
  }
}
