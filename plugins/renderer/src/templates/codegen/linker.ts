import { didYouMean, type MergedConfig } from '@haptic/core/contract';
import type { NameRegistry } from '../names/registry.ts';
import { Problems } from '../problems.ts';
import type { TemplateSource } from '../source.ts';
import { bodiesOf, type Body, type IncludeNode } from '../syntax/nodes.ts';
import type { TextMode, TextShape } from '../text/text-mode.ts';
import { Flow } from './flow.ts';
import { Pool } from './pool.ts';
import { checkMemos, isConstant, type MemoBody, type Reads } from './reads.ts';
import { Scope, type StaticType } from './scope.ts';
import { shapeOf, withoutLastLineEnd } from './shape.ts';
import { UnitCompiler, type UnitSource } from './unit.ts';
import { UnitContext, type IncludeTarget, type Macro, type UnitLinker } from './unit-context.ts';
import { matchesGlob } from '../glob.ts';

/** A parsed template with the macros that it sees. */
export interface Template {
  readonly source: TemplateSource;
  readonly body: Body;
  readonly macros: ReadonlyMap<string, Macro>;
}

interface Unit {
  readonly js: string;
  readonly template: Pick<Template, 'source' | 'macros'>;
  readonly from: UnitSource;
  readonly mode: TextMode;
  readonly parameters: IncludeTarget['parameters'];
  /** Set if a macro is being compiled: the default values of its parameters are compiled into the same function as its body. */
  readonly macro: Macro | undefined;
  /** True for an entry point, such as the main template, which no other template calls. */
  readonly isRoot: boolean;
  /** Whether no template includes the snippet, so its parameters are unknown. */
  readonly allowsUnknownNames?: true;
}

/**
 * Limit of compiler passes over one template. Passes repeat until the escaping state at the start of each loop body, such as "inside
 * quotes", is stable. That takes fewer passes, so reaching the limit is a bug.
 */
const PASSES = 50;

/**
 * Compiles templates and macros into functions ("units") and links them into one program. A template gets one function for each way in
 * which it is used: by output format, place (e.g. inside a section), as whole lines or inline, and by parameters.
 */
export class Linker implements UnitLinker {
  readonly pool = new Pool();
  readonly #config: MergedConfig;
  readonly #names: NameRegistry;
  readonly #problems: Problems;
  readonly #snippets: ReadonlyMap<string, Template>;
  readonly #dropped: ReadonlySet<string>;
  readonly #units = new Map<string, Unit>();
  readonly #waiting: Unit[] = [];
  /** Templates that are rendered or included somewhere. */
  readonly #used = new Set<TemplateSource>();
  readonly #reads = new Map<string, Reads>();
  readonly #memos: MemoBody[] = [];

  constructor(parts: {
    readonly config: MergedConfig;
    readonly names: NameRegistry;
    readonly problems: Problems;
    readonly snippets: ReadonlyMap<string, Template>;
    readonly dropped: ReadonlySet<string>;
  }) {
    this.#config = parts.config;
    this.#names = parts.names;
    this.#problems = parts.problems;
    this.#snippets = parts.snippets;
    this.#dropped = parts.dropped;
  }

  /** Compiles an entry point, such as the main template, and returns its function. */
  root(template: Template, mode: TextMode, place: 'main' | 'file'): string {
    const from: UnitSource = { body: template.body, place, shape: 'lines' };
    return this.#unit(`root ${template.source.name}`, {
      template,
      from,
      mode,
      parameters: [],
      macro: undefined,
      isRoot: true,
    });
  }

  /**
   * Finds the snippets that no template includes or imports, and compiles each as if haproxy.cfg included it, to report its mistakes early.
   * Must be called after everything else is compiled. @returns their names
   */
  checkUnused(mode: TextMode): readonly string[] {
    const unused: string[] = [];
    for (const [name, template] of this.#snippets) {
      if (this.#used.has(template.source)) continue;
      unused.push(name);
      const place = this.#declaresSections(template.body, new Set()) ? 'main' : 'body';
      const from: UnitSource = { body: template.body, place, shape: 'lines' };
      const unit = { template, from, mode, parameters: [], macro: undefined, isRoot: false };
      this.#unit(`unused ${name}`, { ...unit, allowsUnknownNames: true });
      this.code();
    }
    return unused;
  }

  /** Whether a snippet, or one that it includes, declares sections or backends. Such a snippet cannot be included inside a section. */
  #declaresSections(body: Body, seen: Set<Body>): boolean {
    if (seen.has(body)) return false;
    seen.add(body);
    return body.some((node) => {
      if (node.kind === 'section' || node.kind === 'backend' || node.kind === 'profiles') return true;
      const included = node.kind === 'include' ? this.includedNames(node) : [];
      const bodies = [...bodiesOf(node), ...included.map((name) => this.#snippets.get(name)!.body)];
      return bodies.some((inner) => this.#declaresSections(inner, seen));
    });
  }

  macroUnit(macro: Macro, mode: TextMode): { readonly js: string; readonly shape: TextShape } {
    const { node, source, macros } = macro;
    const shape = shapeOf(node.body);
    const parameters = node.parameters.map(({ name }) => ({ name: name.name, type: 'value' as const }));
    const from: UnitSource = { body: node.body, place: mode.name === 'haproxy' ? 'body' : 'file', shape };
    const key = `macro ${mode.name} ${source.name} ${node.start}`;
    const unit = { template: { source, macros }, from, mode, parameters, macro, isRoot: false };
    return { js: this.#unit(key, unit), shape };
  }

  includeUnits(
    node: IncludeNode,
    from: TemplateSource,
    mode: TextMode,
    target: IncludeTarget,
  ): readonly string[] {
    const names = this.includedNames(node);
    const { value } = node.snippet;
    if (names.length === 0 && !value.includes('*') && !this.#dropped.has(value)) {
      this.#problems.add(
        from,
        node.snippet.start,
        `there is no snippet "${value}"${didYouMean(value, this.#snippets.keys())}`,
      );
    }
    return names.map((name) => this.#include(this.#snippets.get(name)!, mode, target));
  }

  /** The snippets that an include names, in code-unit order. `*` stands for any characters. */
  includedNames(node: IncludeNode): readonly string[] {
    const parts = node.snippet.value.split('*');
    if (parts.length === 1) return parts.filter((name) => this.#snippets.has(name));
    return [...this.#snippets.keys()].filter((name) => matchesGlob(name, parts)).sort();
  }

  #include(template: Template, mode: TextMode, { place, shape, parameters }: IncludeTarget): string {
    const body = shape === 'inline' ? withoutLastLineEnd(template.body) : template.body;
    if (place !== 'main' && shape === 'inline' && shapeOf(body) === 'lines') {
      this.#problems.add(
        template.source,
        body[0]?.start ?? 0,
        'this snippet is included within a line, and has line breaks: include it alone on a line',
      );
    }
    const given = parameters.map(({ name, type }) => `${name}:${type}`).join(',');
    const key = `include ${mode.name} ${place} ${shape} ${template.source.name} ${given}`;
    const from: UnitSource = { body, place, shape };
    return this.#unit(key, { template, from, mode, parameters, macro: undefined, isRoot: false });
  }

  #unit(key: string, unit: Omit<Unit, 'js'>): string {
    const known = this.#units.get(key);
    if (known !== undefined) return known.js;
    const made = { ...unit, js: `u${this.#units.size}` };
    this.#units.set(key, made);
    this.#used.add(unit.template.source);
    this.#waiting.push(made);
    // Compiles macros that no template calls, to find their errors.
    if (unit.macro === undefined) {
      for (const macro of unit.template.macros.values()) this.macroUnit(macro, unit.mode);
    }
    return made.js;
  }

  code(): string {
    const functions: string[] = [];
    const plainIncludes: string[] = [];
    for (let unit = this.#waiting.pop(); unit !== undefined; unit = this.#waiting.pop()) {
      functions.push(this.#compile(unit));
      if (!unit.isRoot && unit.macro === undefined && unit.parameters.length === 0)
        plainIncludes.push(unit.js);
    }
    checkMemos(this.#memos, this.#reads, this.#problems);
    for (const js of plainIncludes)
      if (isConstant(js, this.#reads)) functions.push(`${js} = remembered(${js});`);
    return functions.join('\n');
  }

  #compile(unit: Unit): string {
    const flow = new Flow();
    let problems = new Problems();
    let compiled = this.#pass(unit, flow, problems);
    for (let pass = 1; pass < PASSES && flow.next(); pass++) {
      problems = new Problems();
      compiled = this.#pass(unit, flow, problems);
    }
    this.#problems.addAll(problems);
    this.#reads.set(unit.js, compiled.context.reads);
    this.#memos.push(...compiled.context.memos);
    return compiled.code;
  }

  #pass(unit: Unit, flow: Flow, problems: Problems): { code: string; context: UnitContext } {
    const { template, from, mode, macro } = unit;
    const { source, macros } = template;
    const allowsUnknownNames = unit.allowsUnknownNames === true;
    const parts = { source, macros, mode, problems, pool: this.pool, linker: this, allowsUnknownNames };
    const context = new UnitContext({ ...parts, config: this.#config, names: this.#names });
    const compiler = new UnitCompiler(context, flow, from.place);
    const scope = new Scope();
    const parameters = unit.parameters.map(({ name, type }) => declareParameter(context, scope, name, type));
    const defaults = macro === undefined ? '' : macroDefaults(macro, compiler, scope, parameters);
    const body = compiler.unit(from, new Scope(scope));
    const result = from.place === 'main' ? '' : 'return o;';
    const temporaries = context.temporaries.length === 0 ? '' : `let ${context.temporaries.join(', ')};`;
    const enter = unit.isRoot ? '' : 'if (rt.enter(c)) yield;';
    const absent =
      unit.isRoot || macro ? '' : `if (rt.absent.has(${this.pool.constant(source.name)})) return "";`;
    const leave = unit.isRoot ? '' : 'rt.leave();';
    const code = `function* ${unit.js}(${['rt', 'c', ...parameters].join(', ')}) { ${temporaries} ${absent} ${enter} ${defaults}
${body}
${leave} ${result} }`;
    return { code, context };
  }
}

function declareParameter(context: UnitContext, scope: Scope, name: string, type: StaticType): string {
  const js = context.variable();
  scope.declare(name, { js, type, kind: 'parameter' });
  return js;
}

function macroDefaults(
  macro: Macro,
  compiler: UnitCompiler,
  scope: Scope,
  parameters: readonly string[],
): string {
  return macro.node.parameters
    .map(({ fallback }, i) => {
      if (fallback === undefined) return '';
      const js = parameters[i]!;
      return `if (${js} === undefined) ${js} = ${compiler.expressions.value(fallback, scope)};`;
    })
    .join(' ');
}
