import { templateReference } from '@haptic/renderer/templates';
import { Command } from 'commander';
import { editorSchema } from '../authors/editor-schema.ts';
import { loadTemplates, type AuthorFlags } from '../authors/load-templates.ts';
import { entriesNamed, referenceMarkdown, referenceText } from '../authors/reference-text.ts';
import { examples, shared } from '../flags.ts';
import type { Terminal } from '../terminal.ts';

export function templatesDocsCommand({ out, style }: Terminal): Command {
  return new Command('templates')
    .description('List the tags, filters, globals, helpers, methods and extension points of templates.')
    .argument('[name]', 'one name, or one kind such as "helpers"')
    .addOption(shared.config())
    .addOption(shared.hostConfig())
    .addOption(shared.output(['text', 'json', 'markdown']))
    .addHelpText(
      'after',
      examples([
        'haptic docs templates routing',
        'haptic docs templates extension-points --config ./libraries',
      ]),
    )
    .action(async (name: string | undefined, flags: AuthorFlags & { readonly output: string }) => {
      const { config, names } = await loadTemplates(flags);
      const all = templateReference(config, names);
      const entries = name === undefined ? all : entriesNamed(all, name);
      if (flags.output === 'json') out(JSON.stringify(entries));
      else out(flags.output === 'markdown' ? referenceMarkdown(entries) : referenceText(entries, style));
    });
}

export function schemaDocsCommand({ out }: Terminal): Command {
  return new Command('schema')
    .description('Print a JSON Schema with which editors complete and check configs and libraries.')
    .addOption(shared.config())
    .addOption(shared.hostConfig())
    .addHelpText('after', examples(['haptic docs schema > haptic.schema.json']))
    .action(async (flags: AuthorFlags) => {
      const { config } = await loadTemplates(flags);
      out(JSON.stringify(editorSchema(config), undefined, 2));
    });
}
