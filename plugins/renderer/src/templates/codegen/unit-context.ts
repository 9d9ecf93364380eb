import type { MergedConfig } from '@haptic/core/contract';
import type { Span } from '../expression/ast.ts';
import type { KnownHelper } from '../names/known.ts';
import type { NameRegistry } from '../names/registry.ts';
import type { Problems } from '../problems.ts';
import type { TemplateSource } from '../source.ts';
import type { IncludeNode, MacroNode, MemoNode } from '../syntax/nodes.ts';
import type { TextMode, TextShape } from '../text/text-mode.ts';
import type { Pool } from './pool.ts';
import { noReads, type MemoBody, type Reads } from './reads.ts';
import type { Scope, StaticType } from './scope.ts';

/** A macro with its template and the macros that it can call. */
export interface Macro {
  readonly node: MacroNode;
  readonly source: TemplateSource;
  readonly macros: ReadonlyMap<string, Macro>;
}

/**
 * Where a template's output goes. `main`: between sections, where only declarations are allowed. `body`: into a section
 * or backend. `file`: into a separate file.
 */
export type UnitPlace = 'main' | 'body' | 'file';

export interface IncludeTarget {
  readonly place: UnitPlace;
  readonly shape: TextShape;
  readonly parameters: readonly { readonly name: string; readonly type: StaticType }[];
}

/** The linker functions that are needed while compiling one template or macro. */
export interface UnitLinker {
  /** Compiles a macro for an escaping mode and returns its function. */
  macroUnit(macro: Macro, mode: TextMode): { readonly js: string; readonly shape: TextShape };
  /** The compiled functions of all snippets that an include names, in order. Reports unknown names. */
  includeUnits(
    node: IncludeNode,
    from: TemplateSource,
    mode: TextMode,
    target: IncludeTarget,
  ): readonly string[];
}

/** The state shared while compiling one template or macro (a "unit"). */
export class UnitContext {
  readonly source: TemplateSource;
  readonly config: MergedConfig;
  readonly names: NameRegistry;
  readonly macros: ReadonlyMap<string, Macro>;
  readonly mode: TextMode;
  readonly pool: Pool;
  /** True if no template includes this snippet, so an unknown name may be a parameter that an include would pass. */
  readonly allowsUnknownNames: boolean;
  readonly #linker: UnitLinker;
  readonly #problems: Problems;
  /** The names that the template reads, then those of each open `{% memo %}` block, outermost first. */
  readonly #reads: Reads[] = [noReads()];
  readonly memos: MemoBody[] = [];
  #counter = 0;
  readonly #temporaries: string[] = [];

  constructor(parts: {
    readonly source: TemplateSource;
    readonly config: MergedConfig;
    readonly names: NameRegistry;
    readonly macros: ReadonlyMap<string, Macro>;
    readonly mode: TextMode;
    readonly pool: Pool;
    readonly linker: UnitLinker;
    readonly problems: Problems;
    readonly allowsUnknownNames: boolean;
  }) {
    this.source = parts.source;
    this.config = parts.config;
    this.names = parts.names;
    this.macros = parts.macros;
    this.mode = parts.mode;
    this.pool = parts.pool;
    this.allowsUnknownNames = parts.allowsUnknownNames;
    this.#linker = parts.linker;
    this.#problems = parts.problems;
  }

  problem({ start }: { readonly start: number }, message: string): void {
    this.#problems.add(this.source, start, message);
  }

  site(span: Span): number {
    return this.pool.site(this.source, span);
  }

  get reads(): Reads {
    return this.#reads[0]!;
  }

  readsGlobal(name: string, { start }: Span): void {
    const where = this.source.where(start);
    for (const { globals } of this.#reads) if (!globals.has(name)) globals.set(name, where);
  }

  /** Generates the code that refers to a helper function. */
  helper(helper: KnownHelper): string {
    if (this.names.ofPlugins?.has(helper.name) !== false) this.reads.callsPlugin = true;
    return this.pool.helper(helper);
  }

  /** Compiles the body of a memo and collects the names that it reads. */
  memo<T>(node: MemoNode, compile: (reads: Reads) => T): T {
    const reads = noReads();
    this.#reads.push(reads);
    this.memos.push({ node, source: this.source, reads });
    const result = compile(reads);
    this.#reads.pop();
    return result;
  }

  /** Returns an unused name for the compiled code. */
  variable(): string {
    return `v${this.#counter++}`;
  }

  temporary(): string {
    const name = `t${this.#counter++}`;
    this.#temporaries.push(name);
    return name;
  }

  get temporaries(): readonly string[] {
    return this.#temporaries;
  }

  macroUnit(macro: Macro): { readonly js: string; readonly shape: TextShape } {
    const unit = this.#linker.macroUnit(macro, this.mode);
    for (const reads of this.#reads) reads.units.add(unit.js);
    return unit;
  }

  includeUnits(node: IncludeNode, target: IncludeTarget): readonly string[] {
    const units = this.#linker.includeUnits(node, this.source, this.mode, target);
    for (const reads of this.#reads) for (const unit of units) reads.units.add(unit);
    return units;
  }

  visibleNames(scope: Scope): string[] {
    return [
      ...scope.names(),
      ...this.names.globals.keys(),
      ...this.names.helpers.keys(),
      ...this.macros.keys(),
    ];
  }
}
