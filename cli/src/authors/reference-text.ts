import { didYouMean, Refused } from '@haptic/core/contract';
import type { ReferenceEntry } from '@haptic/renderer/templates';
import type { Terminal } from '../terminal.ts';

/** The entries with a name, such as `memo` or `routing.backends`, or of a kind, such as `filters`. @throws Refused if there is none */
export function entriesNamed(entries: readonly ReferenceEntry[], wanted: string): readonly ReferenceEntry[] {
  const namesOf = ({ name, kind }: ReferenceEntry) => [name, `${kind.replace(' ', '-')}s`];
  const found = entries.filter((entry) => namesOf(entry).includes(wanted.split('.')[0]!));
  if (found.length > 0) return found;
  throw new Refused(
    `templates have nothing named ${JSON.stringify(wanted)}${didYouMean(wanted, entries.flatMap(namesOf))}`,
  );
}

export function referenceText(entries: readonly ReferenceEntry[], style: Terminal['style']): string {
  return layout(
    entries,
    (title) => style('strong', title),
    (name, doc, indent) => `${indent}  ${style('strong', name)}\n${indent}      ${doc}`,
  );
}

export function referenceMarkdown(entries: readonly ReferenceEntry[]): string {
  return layout(
    entries,
    (title) => `## ${title}\n`,
    (name, doc, indent) =>
      `${indent}- \`${name}\`: ${doc.replaceAll(/(`[^`]*`)|</g, (_, code?: string) => code ?? '\\<')}`,
  );
}

function layout(
  entries: readonly ReferenceEntry[],
  heading: (title: string) => string,
  item: (name: string, doc: string, indent: string) => string,
): string {
  const sections = [...Map.groupBy(entries, ({ kind }) => kind)].map(([kind, ofKind]) => {
    const items = (kind === 'method' ? byType(ofKind) : ofKind).flatMap(
      ({ signature, doc, members = [] }) => [
        item(signature, doc, ''),
        ...members.map((member) => item(`${signature}.${member.name}`, member.doc, '  ')),
      ],
    );
    return [heading(`${kind[0]!.toUpperCase()}${kind.slice(1)}s`), ...items].join('\n');
  });
  return sections.join('\n\n');
}

/** Combines the methods of each type into one reference entry. */
function byType(methods: readonly ReferenceEntry[]): readonly ReferenceEntry[] {
  return [...Map.groupBy(methods, ({ signature }) => signature.split('.')[0]!)].map(([signature, all]) => {
    return { ...all[0]!, signature, doc: `${all.map(({ name }) => name).join(', ')}. ${all[0]!.doc}` };
  });
}
