import type { Provenance } from '@haptic/core/contract';
import type { Span } from '../expression/ast.ts';
import type { KnownGlobal, KnownHelper } from '../names/known.ts';
import type { TemplateSource } from '../source.ts';

/** A place in a template. Compiled code refers to it by number. */
export interface Site extends Span {
  readonly source: TemplateSource;
}

/** Values that generated code refers to by index, such as `K[3]`, so that they need not be written into the code as source text. */
export class Pool {
  readonly sites: Site[] = [];
  readonly constants: unknown[] = [];
  readonly globals: KnownGlobal[] = [];
  #memos = 0;

  site(source: TemplateSource, { start, end }: Span): number {
    return this.sites.push({ source, start, end }) - 1;
  }

  constant(value: unknown): string {
    return `K[${this.constants.push(value) - 1}]`;
  }

  memo(): number {
    return this.#memos++;
  }

  helper(helper: KnownHelper): string {
    const known = this.constants.indexOf(helper);
    return known === -1 ? this.constant(helper) : `K[${known}]`;
  }

  global(global: KnownGlobal): number {
    const known = this.globals.indexOf(global);
    return known === -1 ? this.globals.push(global) - 1 : known;
  }

  /** Generates code for a tag's provenance: its snippet and line, without Kubernetes objects. */
  provenance(source: TemplateSource, offset: number): string {
    const { line } = source.place(offset);
    const provenance: Provenance = { snippet: source.name, source: source.owner, line, objects: [] };
    return this.constant(Object.freeze(provenance));
  }
}
