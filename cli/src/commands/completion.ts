import { Argument, Command, Option } from 'commander';
import { examples } from '../flags.ts';
import type { Terminal } from '../terminal.ts';

/** Each script asks the program for the candidates, and falls back to the names of files. */
const SCRIPTS = {
  bash: `_haptic() {
  local IFS=$'\\n'
  COMPREPLY=($(haptic completion bash --words -- "\${COMP_WORDS[@]:1:COMP_CWORD}"))
}
complete -o default -F _haptic haptic`,
  zsh: `_haptic() {
  local -a found=(\${(f)"$(haptic completion zsh --words -- "\${(@)words[2,CURRENT]}")"})
  if (( $#found )); then compadd -a found; else _files; fi
}
compdef _haptic haptic`,
  fish: `function __haptic
  set -l word (commandline -ct)
  haptic completion fish --words -- (commandline -opc)[2..] "$word" | string match -r '.+'; or __fish_complete_path "$word"
end
complete -c haptic -f -a '(__haptic)'`,
};

type Commands = Readonly<Record<string, (terminal: Terminal) => Promise<Command>>>;

export function completionCommand(terminal: Terminal, commands: Commands): Command {
  return new Command('completion')
    .description('Print the script that completes commands and options in a shell.')
    .addArgument(new Argument('<shell>', 'the shell').choices(Object.keys(SCRIPTS)))
    .addOption(new Option('--words', 'print the candidates for the last of the further arguments').hideHelp())
    .allowExcessArguments()
    .addHelpText(
      'after',
      examples([
        'source <(haptic completion bash)',
        'source <(haptic completion zsh)',
        'haptic completion fish | source',
      ]),
    )
    .action(async (shell: keyof typeof SCRIPTS, flags: { readonly words?: true }, { args }: Command) => {
      if (flags.words === undefined) return terminal.out(SCRIPTS[shell]);
      const words = args.slice(1);
      const typed = words.pop() ?? '';
      const [name = 'help', ...before] = words;
      const command = Object.hasOwn(commands, name) ? await commands[name]!(terminal) : undefined;
      const all = command ? candidates(command, before, typed) : [...Object.keys(commands), 'help'];
      for (const word of all) if (word.startsWith(typed)) terminal.out(word);
    });
}

function candidates(command: Command, before: readonly string[], typed: string): readonly string[] {
  const nested = command.commands.find((child) => child.name() === before[0]);
  if (nested !== undefined) return candidates(nested, before.slice(1), typed);
  const options = command.createHelp().visibleOptions(command);
  // Bash splits `--output=json` into three words, so skip the `=`.
  const last = before.findLast((word) => word !== '=') ?? '';
  const open = options.find(({ long, short, required }) => required && [long, short].includes(last));
  if (open !== undefined) return open.argChoices ?? [];
  if (typed.startsWith('-')) return options.flatMap(({ long }) => long ?? []);
  return [
    ...command.commands.map((child) => child.name()),
    ...(command.registeredArguments[0]?.argChoices ?? []),
  ];
}
