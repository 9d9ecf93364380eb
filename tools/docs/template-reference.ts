import { templateReference } from '@haptic/renderer/templates';
import { loadTemplates } from '../../cli/src/authors/load-templates.ts';
import { referenceMarkdown } from '../../cli/src/authors/reference-text.ts';

export async function templateReferencePage(): Promise<string> {
  const { config, names } = await loadTemplates({});
  return `# Reference of templates

<!-- Written by \`npm run docs\` from the tables of the compiler and the plugins. -->

Everything that [templates](../extend/templates.md) can use. \`haptic docs templates NAME\` prints one entry.

${referenceMarkdown(templateReference(config, names))}
`;
}
