import { InvalidArgumentError, Option, type Command } from 'commander';
import { nearest, parseDuration } from '@haptic/core/contract';
import { LOG_LEVELS, type LogLevel } from '@haptic/core/host';
import { DIALECTS } from '@haptic/presets/shipped-libraries';

export function examples(lines: readonly string[]): string {
  return `\nExamples:\n${lines.map((line) => `  $ ${line}`).join('\n')}`;
}

/** Flags of several commands. Each has an environment variable, except the flags that may be repeated. */
export const shared = {
  hostConfig: (): Option =>
    new Option('--host-config <file>', 'the host configuration (plugins and their options)').env(
      'HAPTIC_HOST_CONFIG',
    ),
  logLevel: (fallback: LogLevel): Option =>
    new Option('--log-level <level>', 'how much is logged')
      .choices(LOG_LEVELS)
      .default(fallback)
      .env('HAPTIC_LOG_LEVEL'),
  output: (formats: readonly string[] = ['text', 'json']): Option =>
    new Option('--output <format>', 'text for people, other formats for scripts')
      .choices(formats)
      .default('text')
      .env('HAPTIC_OUTPUT'),
  haproxy: (): Option =>
    new Option('--haproxy <path>', 'the HAProxy program (default: haproxy from the PATH)').env(
      'HAPTIC_HAPROXY',
    ),
  config: (): Option =>
    new Option('--config <dir>', "the configuration's folder (default: the shipped libraries)").env(
      'HAPTIC_CONFIG',
    ),
  resources: (): Option =>
    new Option('--resources <dir>', 'a folder of Kubernetes objects; may be repeated').argParser(
      (value: string, previous: readonly string[] | undefined) => [...(previous ?? []), value],
    ),
  annotations: (): Option =>
    new Option('--annotations <name>', 'also read the annotations of this controller; may be repeated')
      .choices(DIALECTS)
      .argParser((name: string, previous: readonly string[] | undefined) => {
        if (DIALECTS.includes(name)) return [...(previous ?? []), name];
        throw new InvalidArgumentError(`Allowed choices are ${DIALECTS.join(', ')}.`);
      }),
  preset: (): Option =>
    new Option('--preset <name>', 'where configuration and objects come from')
      .choices(['cluster', 'folders'])
      .default('cluster')
      .env('HAPTIC_PRESET'),
  kubeconfig: (): Option =>
    new Option('--kubeconfig <file>', 'how to reach the cluster (default: as kubectl, KUBECONFIG first)').env(
      'HAPTIC_KUBECONFIG',
    ),
  context: (): Option =>
    new Option('--context <name>', 'a context of the kubeconfig (default: the current one)').env(
      'HAPTIC_CONTEXT',
    ),
  namespace: (): Option =>
    new Option(
      '--namespace <name>',
      "the installation's namespace (default: the pod's or the context's)",
    ).env('HAPTIC_NAMESPACE'),
  configName: (): Option =>
    new Option('--config-name <name>', 'the HAProxyTemplateConfig (default: haptic)').env(
      'HAPTIC_CONFIG_NAME',
    ),
} as const;

const mandatoryOptions = new WeakSet<Option>();

/** Marks an option as mandatory. Commander itself would report a misspelt option as missing instead of unknown. */
export function mandatory(option: Option): Option {
  mandatoryOptions.add(option);
  return option;
}

/** Reports missing mandatory options. Runs before the action of a command. */
export function checkMandatory(command: Command): void {
  for (const option of command.options) {
    if (!mandatoryOptions.has(option) || command.getOptionValue(option.attributeName()) !== undefined)
      continue;
    command.error(`error: required option '${option.flags}' not specified`);
  }
}

/** Reports a misspelt nested command. Runs before `checkMandatory`, which would report options of the outer command. */
export function checkNestedCommand(command: Command): void {
  const { args, commands } = command;
  const [word] = args;
  if (word === undefined || commands.length === 0) return;
  const found = nearest(
    word,
    commands.map((nested) => nested.name()),
  );
  const suggestion = found === undefined ? '' : `\n(Did you mean ${found}?)`;
  command.error(`error: unknown command '${word}'${suggestion}`);
}

/** The value of a flag that is a duration, such as `2s`, `500ms` or `1m30s`. */
export function milliseconds(text: string): number {
  try {
    return parseDuration(text);
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
}

export function portNumber(text: string): number {
  const port = Number(text);
  if (!/^\d+$/.test(text) || port < 1 || port > 65_535)
    throw new InvalidArgumentError('expected a port from 1 to 65535');
  return port;
}
