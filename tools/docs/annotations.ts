import { OWN_PREFIX } from '@haptic/ingress';
import { annotationEntries } from '../../cli/src/docs/annotation-entries.ts';
import { annotationsMarkdown } from '../../cli/src/docs/annotation-pages.ts';
import { loadTables } from '../../cli/src/docs/load-tables.ts';
import { DIALECTS } from '../../lib/presets/src/shipped-libraries.ts';

/** A page for each library of annotations, by its path in docs. */
export async function annotationPages(): Promise<Readonly<Record<string, string>>> {
  const tables = await loadTables({ annotations: DIALECTS });
  const entries = annotationEntries(tables);
  const pages = [{ name: 'HAPTIC', prefixes: [OWN_PREFIX] }, ...tables.dialects].map(({ name, prefixes }) => {
    const text = [
      `# Annotations of ${name}`,
      '`npm run docs` writes this page from the library. [Annotations](../../concepts/annotations.md) explains defaults, variables and mistakes.',
      // Aligned columns would make the page five times as large.
      annotationsMarkdown(entries.filter(({ prefix }) => prefix === prefixes[0])).replace(
        '\n|',
        '\n<!-- prettier-ignore -->\n|',
      ),
    ];
    return [`annotations/${name.toLowerCase()}.md`, text.join('\n\n')] as const;
  });
  return Object.fromEntries(pages);
}
