import { Command } from 'commander';
import { didYouMean } from '@haptic/core/contract';
import { DIALECTS } from '@haptic/presets/shipped-libraries';
import { annotationEntries } from '../docs/annotation-entries.ts';
import { annotationsMarkdown, annotationsText } from '../docs/annotation-pages.ts';
import { loadTables, type TablesChoice } from '../docs/load-tables.ts';
import { Negative } from '../exit.ts';
import { examples, shared } from '../flags.ts';
import type { Terminal } from '../terminal.ts';

interface DocsFlags extends TablesChoice {
  readonly output: 'text' | 'markdown' | 'json';
}

export function annotationsDocsCommand(terminal: Terminal): Command {
  return new Command('annotations')
    .description(
      'Describe the annotations that the libraries declare; without flags, those of all shipped ones.',
    )
    .argument('[text]', 'only annotations with this text in their name')
    .addOption(shared.annotations())
    .addOption(shared.config())
    .addOption(shared.hostConfig())
    .addOption(shared.output(['text', 'markdown', 'json']))
    .addHelpText(
      'after',
      examples([
        'haptic docs annotations rewrite',
        'haptic docs annotations --config ./libraries --output markdown',
      ]),
    )
    .action((text: string | undefined, flags: DocsFlags) => describe(text ?? '', flags, terminal));
}

async function describe(text: string, flags: DocsFlags, terminal: Terminal): Promise<void> {
  const { annotations = flags.config === undefined ? DIALECTS : [], output } = flags;
  const all = annotationEntries(await loadTables({ ...flags, annotations }));
  const found = all.filter(({ name, prefix, aliases }) =>
    [name, ...aliases.map((alias) => prefix + alias)].some((one) => one.includes(text)),
  );
  if (found.length === 0) {
    const names = all.flatMap(({ name, prefix }) => [name, name.slice(prefix.length)]);
    terminal.err(`no annotation has ${JSON.stringify(text)} in its name${didYouMean(text, names)}`);
    throw new Negative();
  }
  terminal.out({ text: annotationsText, markdown: annotationsMarkdown, json: JSON.stringify }[output](found));
}
