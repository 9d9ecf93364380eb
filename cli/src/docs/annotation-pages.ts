import { OWN_PREFIX } from '@haptic/ingress';
import type { AnnotationEntry } from './annotation-entries.ts';
import { code, table } from './table.ts';

/** Escapes the characters of Markdown outside of code. */
function prose(text: string): string {
  return text.replace(/`[^`]*`|[*_~<$[]/g, (found) => (found.length > 1 ? found : `\\${found}`));
}

/** The annotation reference as Markdown, with one table for each annotation prefix. */
export function annotationsMarkdown(entries: readonly AnnotationEntry[]): string {
  return Array.from(
    Map.groupBy(entries, ({ prefix }) => prefix),
    ([prefix, group]) => {
      const columns = prefix === OWN_PREFIX ? 5 : 6;
      const rows = group.map((entry) =>
        [
          [entry.name.slice(prefix.length), ...entry.aliases].map(code).join(', '),
          prose([entry.doc, ...entry.notes].join(' ')),
          prose(entry.accepts),
          entry.default === undefined ? '' : code(entry.default),
          entry.appliesTo.join(', '),
          entry.means.map((name) => code(name.slice(OWN_PREFIX.length))).join(', '),
        ].slice(0, columns),
      );
      return `## ${code(prefix)}\n\n${table(['annotation', 'effect', 'value', 'default', 'on', 'in HAPTIC'].slice(0, columns), rows)}`;
    },
  ).join('\n\n');
}

export function annotationsText(entries: readonly AnnotationEntry[]): string {
  return entries
    .map((entry) => {
      const fields = {
        value: entry.accepts,
        default: entry.default,
        on: entry.appliesTo.join(', '),
        aliases: entry.aliases.join(', '),
        means: entry.means.join(', '),
      };
      const lines = Object.entries(fields).flatMap(([key, text]) => (text ? `${key}:`.padEnd(9) + text : []));
      return [entry.name, entry.doc, ...entry.notes, ...lines].join('\n  ');
    })
    .join('\n\n');
}
