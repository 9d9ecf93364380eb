import type { ObjectRef, Provenance, Section } from '@haptic/core/contract';
import type { BuiltSection, SharedProfile } from './backend-section.ts';
import type { MainText } from './main-text.ts';
import { stampSection } from './stamp.ts';

function lineCount(text: string): number {
  let lines = 0;
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) lines++;
  return lines;
}

/** A section with the `defaults` profile that it inherits from, if any. */
type Located = BuiltSection & { readonly profile?: SharedProfile | undefined };

/** Finds the section of a line. Lines are counted on first use, because a render without errors needs none. */
export function sectionLocator({ built, textId }: MainText): (line: number) => Provenance | undefined {
  let sections: readonly Located[] = [];
  let ends: readonly number[] | undefined;
  return (line) => {
    if (ends === undefined) {
      sections = [stampSection(textId), ...built.toArray()];
      let last = 0;
      ends = sections.map(({ text }) => (last += lineCount(text)));
    }
    const index = ends.findIndex((end) => line <= end);
    const section = line < 1 ? undefined : sections[index]?.section;
    if (section?.kind === 'profile') return provenanceOfUsers(section, sections);
    return section?.kind === 'stamp' ? undefined : section?.provenance;
  };
}

/** Names the objects of all backends that use the `defaults` profile, because an error in it affects them all. */
function provenanceOfUsers({ name, provenance }: Section, sections: readonly Located[]): Provenance {
  const objects = new Map<string, ObjectRef>();
  for (const { section, profile } of sections) {
    if (profile?.name !== name) continue;
    for (const ref of section.provenance.objects) {
      objects.set(`${ref.apiVersion}\0${ref.kind}\0${ref.namespace}\0${ref.name}`, ref);
    }
  }
  return Object.freeze({ ...provenance, objects: Object.freeze([...objects.values()]) });
}
