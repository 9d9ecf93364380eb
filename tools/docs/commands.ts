import type { Command, Option } from 'commander';
import { code, table } from '../../cli/src/docs/table.ts';
import { createProgram } from '../../cli/src/program.ts';
import { createTerminal } from '../../cli/src/terminal.ts';
import { page, plain, unaligned } from './page.ts';

const INTRODUCTION = `\`npx haptic\` in a clone, \`haptic\` in the image. \`haptic help COMMAND\` prints the same texts. An option wins over its environment variable.
Results go to the standard output, messages to the standard error; \`NO_COLOR\` turns colours off. [On one machine](../operate/one-machine.md) and
[Inspect](../operate/inspect.md) show the commands in use.

| exit code | meaning |
| - | - |
| 0 | success, or a normal stop |
| 1 | a negative answer: a refused render, a failed test, a difference, a shutdown that missed its deadline |
| 2 | the command could not start: a wrong command line, an unusable configuration, an unreadable file, no HAProxy, a port that is taken |`;

export async function commandsPage(): Promise<string> {
  const commands = below(await createProgram(createTerminal(), []));
  const rows = commands.map((command) => {
    const name = nameOf(command);
    return [
      `[${code(name)}](#${name.replaceAll(' ', '-')})`,
      plain(command.description().split(/(?<=\.) /)[0]!),
    ];
  });
  return page('Commands', 'the help of the commands', [
    INTRODUCTION,
    unaligned(table(['command', 'what it does'], rows)),
    ...commands.flatMap(section),
  ]);
}

function below(command: Command): readonly Command[] {
  return command.commands.flatMap((child) => [child, ...below(child)]);
}

function nameOf(command: Command): string {
  return command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`;
}

function section(command: Command): readonly string[] {
  const help = command.createHelp();
  const rows = [
    ...help
      .visibleArguments(command)
      .map((one) => [code(one.name()), plain(help.argumentDescription(one)), '']),
    ...help
      .visibleOptions(command)
      .filter(({ long }) => long !== '--help')
      .map((option) => [
        code(option.flags),
        meaningOf(option, help.optionDescription(option)),
        option.envVar ? code(option.envVar) : '',
      ]),
  ];
  const notes = afterHelp(command);
  return [
    `## ${nameOf(command)}`,
    plain(command.description()),
    ...(rows.length > 0 ? [unaligned(table(['option', 'meaning', 'variable'], rows))] : []),
    ...(notes === '' ? [] : [`\`\`\`console\n${notes}\n\`\`\``]),
  ];
}

/** The help of an option without its variable, which has a column. */
function meaningOf({ envVar }: Option, description: string): string {
  return plain(description.replace(` (env: ${envVar})`, '').replace(`, env: ${envVar}`, ''));
}

/** The examples and notes below the options in a command's help. */
function afterHelp(command: Command): string {
  let printed = '';
  command.configureOutput({ writeOut: (text) => void (printed += text) }).outputHelp();
  return printed
    .slice(command.helpInformation().length)
    .replace(/^Examples:\n/m, '')
    .replaceAll(/^ {2}/gm, '')
    .trim();
}
