/** A generated page: its title, the mark that names its source, and its paragraphs. */
export function page(title: string, source: string, paragraphs: readonly string[]): string {
  return [`# ${title}`, `<!-- Written by \`npm run docs\` from ${source}. -->`, ...paragraphs].join('\n\n');
}

/** Text of a comment or help as Markdown: `<name>` would be a tag, and `*` an emphasis. Names of pages become links. */
export function plain(text: string): string {
  return text
    .replaceAll(/`[^`]*`|[*_<$[]/g, (found) => (found.length > 1 ? found : `\\${found}`))
    .replaceAll(/docs\/(\w+)\/([\w-]+)\.md(#[\w-]+)?/g, '[$2](../$1/$2.md$3)')
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/** Keeps prettier from aligning the columns of a table with long cells, which would make the page several times as large. */
export function unaligned(table: string): string {
  return `<!-- prettier-ignore -->\n${table}`;
}
