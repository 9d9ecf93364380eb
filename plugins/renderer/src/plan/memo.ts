import type { FileEntry, Section } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import type { CertificateDeclaration } from '../templates/output.ts';
import type { Body } from './backend-body.ts';
import type { BackendMemo, BuiltSection } from './backend-section.ts';
import type { WrittenCrtList } from './crt-list.ts';
import { DigestTree } from './digest-tree.ts';
import type { Declared } from './file-part.ts';
import { factsOf, type TextFacts } from './text-facts.ts';
import type { BuiltMap } from './map-file.ts';
import { Recent } from './recent.ts';
import type { LaidOut } from './sections.ts';
import { differing } from './window.ts';

function describeFile({ path, kind, digest, reloadOnChange }: FileEntry): string {
  return `${path}\n${kind}\n${digest}\n${reloadOnChange}`;
}

/**
 * Results that one assembly passes to the next. Unchanged parts are not computed again and stay identical objects. The memo never
 * changes a plan: an assembly with an empty memo gives an equal plan. It holds only results that the last renders used.
 */
export class PlanMemo implements BackendMemo {
  readonly bodies = new Recent<Body>();
  readonly profiles = new Recent<{
    readonly name: string;
    readonly text: string;
    readonly facts: TextFacts;
  }>();
  /** The last layout without problems. */
  layout: LaidOut | undefined;
  readonly sectionDigests = new DigestTree<Section>(sha256, ({ digest }) => digest);
  readonly fileDigests = new DigestTree<FileEntry>(sha256, describeFile);
  readonly mainConfig = new MainConfigText();
  /** Keyed by declaration, because repeated declarations are identical objects. */
  readonly certificates = new WeakMap<CertificateDeclaration, Declared>();
  readonly #facts = new Recent<TextFacts>();
  /** By name. */
  readonly maps = new Map<string, BuiltMap>();
  readonly crtLists = new Map<string, WrittenCrtList>();

  /** Hashes a text once while renders keep using it. */
  factsOf(text: string): TextFacts {
    return this.#facts.get(text, () => factsOf(text));
  }

  /** Called once a render. */
  turn(): void {
    for (const part of [this.#facts, this.bodies, this.profiles]) part.turn();
  }
}

interface Known extends TextFacts {
  readonly sections: readonly BuiltSection[];
  readonly text: string;
}

function lengthOf(sections: readonly BuiltSection[]): number {
  return sections.reduce((sum, { text }) => sum + text.length, 0);
}

/** The text of `haproxy.cfg`. Unchanged parts are taken from the previous text. */
class MainConfigText {
  #known: Known = { sections: [], text: '', digest: '', length: 0 };

  of(sections: readonly BuiltSection[]): Known {
    const known = this.#known;
    const { start, next, before } = differing(
      sections,
      known.sections,
      (a, b) => a === b || a.text === b.text,
    );
    if (next.length + before.length === 0 && known.digest !== '') return known;
    const from = lengthOf(known.sections.slice(0, start));
    const to = from + lengthOf(before);
    const text =
      known.text.slice(0, from) + next.map((section) => section.text).join('') + known.text.slice(to);
    const length = sections.reduce((sum, { section }) => sum + section.length, 0);
    this.#known = { sections, text, digest: sha256(text), length };
    return this.#known;
  }
}
