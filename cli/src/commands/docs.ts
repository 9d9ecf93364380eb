import { Command } from 'commander';
import { examples } from '../flags.ts';
import type { Terminal } from '../terminal.ts';
import { annotationsDocsCommand } from './docs-annotations.ts';
import { schemaDocsCommand, templatesDocsCommand } from './docs-templates.ts';

export function docsCommand(terminal: Terminal): Command {
  return new Command('docs')
    .description('Print reference pages from the libraries.')
    .addHelpText('after', examples(['haptic docs templates']))
    .addCommand(annotationsDocsCommand(terminal))
    .addCommand(templatesDocsCommand(terminal))
    .addCommand(schemaDocsCommand(terminal));
}
