import type { DiffTarget, Target } from '@haptic/inspection/target';
import { Option, type Command } from 'commander';
import type { ClusterFlags } from '../cluster-command.ts';
import { milliseconds, shared } from '../flags.ts';

export type TargetFlags = Target & ClusterFlags;
export type DiffFlags = DiffTarget & ClusterFlags;

/** Adds the short form that users of kubectl expect. */
function withShort(short: string, option: Option): Option {
  return Object.assign(option, { short, flags: `${short}, ${option.flags}` });
}

export function addInstallationFlags(command: Command): Command {
  const namespace = new Option(
    '-n, --namespace <name>',
    "the installation's namespace (default: it is searched)",
  );
  const configName = new Option('--config-name <name>', 'which installation, if a namespace has several');
  return command
    .addOption(namespace.env('HAPTIC_NAMESPACE'))
    .addOption(configName.env('HAPTIC_CONFIG_NAME'))
    .addOption(shared.kubeconfig())
    .addOption(shared.context());
}

/** The flags of a command that needs a running controller. */
export function addControllerFlags(command: Command): Command {
  command
    .addOption(withShort('-o', shared.output()))
    .addOption(
      new Option('--timeout <duration>', 'give up after this time')
        .argParser(milliseconds)
        .default(milliseconds('2m'), '2m'),
    )
    .optionsGroup('Of a cluster (the default):');
  return addInstallationFlags(command)
    .optionsGroup('Of a running "haptic up":')
    .addOption(
      new Option('--controller <url>', 'the URL of its page (default: it is found)').env('HAPTIC_CONTROLLER'),
    )
    .optionsGroup('Options:')
    .hook('preAction', checkOneTarget);
}

export function addTargetFlags(command: Command, ofFolders: Option = shared.resources()): Command {
  return addControllerFlags(command)
    .optionsGroup('Of folders:')
    .addOption(ofFolders)
    .addOption(shared.config())
    .addOption(shared.annotations())
    .addOption(shared.hostConfig())
    .addOption(shared.haproxy())
    .optionsGroup('Options:');
}

/** Refuses flags that select more than one target, since one would be ignored. Environment variables are exempt. */
function checkOneTarget(command: Command): void {
  const given = (...names: string[]): string[] =>
    names.filter((name) => command.getOptionValueSource(name) === 'cli').slice(0, 1);
  const targets = [
    ...given('resources', 'config'),
    ...given('controller'),
    ...given('namespace', 'context', 'kubeconfig'),
  ];
  if (targets.length > 1) command.error(`error: --${targets[0]} cannot be used with --${targets[1]}`);
  if (targets[0] === 'config') command.setOptionValue('resources', []);
  if (targets.length > 0 && targets[0] !== 'controller') command.setOptionValue('controller', undefined);
}

/** Collects the values of a flag that may be repeated. */
export function repeated(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}
