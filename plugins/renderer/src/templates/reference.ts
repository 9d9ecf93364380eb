import type { MemberDoc, MergedConfig } from '@haptic/core/contract';
import { escapeFilterDocs } from './codegen/compiled.ts';
import type { NameRegistry } from './names/registry.ts';
import { methodsByType } from './runtime/methods.ts';
import { extensionPoints, readTemplates } from './sources.ts';
import { tagDocs } from './syntax/tag-docs.ts';

export interface ReferenceEntry {
  readonly kind: 'tag' | 'filter' | 'global' | 'helper' | 'method' | 'extension point';
  readonly name: string;
  readonly signature: string;
  readonly doc: string;
  readonly members?: readonly MemberDoc[];
}

/** Everything that the templates of a configuration can use, from the tables of the compiler. @throws Refused for errors of syntax */
export function templateReference(config: MergedConfig, names: NameRegistry): readonly ReferenceEntry[] {
  const points = Map.groupBy(extensionPoints(readTemplates(config, names)), ({ pattern }) => pattern);
  return [
    ...Object.entries(tagDocs).map(([name, [signature, doc]]) => entry('tag', name, signature, doc)),
    ...Object.entries(escapeFilterDocs).map(([name, doc]) => entry('filter', name, `value | ${name}`, doc)),
    ...names.reference().toSorted((a, b) => a.kind.localeCompare(b.kind, 'en')),
    ...Object.entries(methodsByType).flatMap(([type, methods]) =>
      Object.keys(methods).map((name) => entry('method', name, `${type}.${name}(…)`, 'As in JavaScript.')),
    ),
    ...[...points].map(([pattern, places]) => {
      const by = new Set(places.map(({ source }) => `"${source.name}" of ${source.owner}`));
      const given = places[0]!.given.map((name) => `; gets \`${name}\``).join('');
      return entry('extension point', pattern, pattern, `Included by ${[...by].join(', ')}${given}.`);
    }),
  ];
}

function entry(kind: ReferenceEntry['kind'], name: string, signature: string, doc: string): ReferenceEntry {
  return { kind, name, signature, doc };
}
