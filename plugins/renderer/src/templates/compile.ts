import { Bug, type MergedConfig, type PlannedEvent } from '@haptic/core/contract';
import { Linker, type Template } from './codegen/linker.ts';
import type { NameRegistry } from './names/registry.ts';
import { Problems } from './problems.ts';
import { Program, type Code, type Roots, type UnitFunction } from './program.ts';
import { library } from './runtime/library.ts';
import { allTemplates, extensionPoints, parseTemplates, includesOf, type Templates } from './sources.ts';
import type { Body } from './syntax/nodes.ts';
import { haproxyMode } from './text/haproxy-mode.ts';
import { pemMode, plainMode } from './text/plain-mode.ts';
import type { TextMode } from './text/text-mode.ts';
import { yamlMode } from './text/yaml-mode.ts';

export interface CompileOptions {
  /** Snippets that were dropped because a required watch is not served. Including one of them yields no text. */
  readonly dropped?: ReadonlySet<string>;
}

/** Compiles all templates of a configuration. @throws Refused with all problems of all templates. */
export function compileConfig(
  config: MergedConfig,
  names: NameRegistry,
  options: CompileOptions = {},
): Program {
  return new Program(config, compileCode(config, names, options));
}

/** @throws Refused */
export function compileCode(config: MergedConfig, names: NameRegistry, options: CompileOptions): Code {
  const problems = new Problems();
  const dropped = options.dropped ?? new Set();
  const templates = parseTemplates(config, names, dropped, problems);
  const { snippets } = templates;
  const linker = new Linker({ config, names, problems, snippets, dropped });
  checkCycles(templates, linker, problems);
  const roots = (group: ReadonlyMap<string, Template>, mode: TextMode) =>
    [...group]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, template]) => ({
        name,
        source: template.source,
        js: linker.root(template, mode, 'file'),
      }));
  const main = linker.root(templates.main, haproxyMode, 'main');
  const files = roots(templates.files, plainMode);
  const certificates = roots(templates.certificates, pemMode);
  const resources = roots(templates.resources, yamlMode);
  const code = linker.code();
  const unused = linker.checkUnused(haproxyMode);
  problems.throwIfAny();
  const all = [...files, ...certificates, ...resources];
  const units = load(code, [main, ...all.map(({ js }) => js)], linker.pool.constants);
  const run = (list: typeof all): Roots['files'] =>
    list.map((root) => ({ ...root, run: units.get(root.js)! }));
  const compiled: Roots = {
    main: units.get(main)!,
    files: run(files),
    certificates: run(certificates),
    resources: run(resources),
  };
  const named = new Map(allTemplates(templates).map(({ content, body }) => [content, namedIn(body)]));
  return {
    config,
    roots: compiled,
    pool: linker.pool,
    unused: unusedSnippets(unused, config, templates),
    named,
  };
}

function namedIn(body: Body): readonly string[] {
  const nodes = [...includesOf(body), ...body.filter((node) => node.kind === 'import')];
  return nodes.map(({ snippet }) => snippet.value).filter((name) => !name.includes('*'));
}

/**
 * Evaluates the generated code. Text of templates occurs there only in JSON strings, and names from templates do not occur at
 * all.
 */
function load(
  code: string,
  roots: readonly string[],
  constants: readonly unknown[],
): Map<string, UnitFunction> {
  const source = `"use strict"; ${code}\nreturn [${roots.join(', ')}];`;
  try {
    // oxlint-disable-next-line typescript/no-implied-eval -- compiling templates is what this is for
    const make = new Function('K', ...Object.keys(library), source) as (
      ...parts: unknown[]
    ) => UnitFunction[];
    const units = make(constants, ...Object.values(library));
    return new Map(roots.map((js, i) => [js, units[i]!]));
  } catch (cause) {
    throw new Bug('a template was compiled to code that is none', { cause });
  }
}

/** Refuses snippets that include themselves, directly or through others. */
function checkCycles(templates: Templates, linker: Linker, problems: Problems): void {
  const finished = new Set<string>();
  const open: string[] = [];
  const visit = (name: string): void => {
    if (finished.has(name)) return;
    open.push(name);
    const { source, body } = templates.snippets.get(name)!;
    for (const node of includesOf(body)) {
      for (const included of linker.includedNames(node)) {
        const at = open.indexOf(included);
        if (at === -1) visit(included);
        else {
          const circle = [...open.slice(at), included].join(' → ');
          problems.add(source, node.start, `the include is a circle: ${circle}`);
        }
      }
    }
    open.pop();
    finished.add(name);
  };
  for (const name of templates.snippets.keys()) visit(name);
}

/** A warning for each snippet that no template includes, on the library or config that defines it. */
function unusedSnippets(
  names: readonly string[],
  { templateSnippets }: MergedConfig,
  templates: Templates,
): Code['unused'] {
  if (names.length === 0) return new Map();
  const patterns = [...new Set(extensionPoints(templates).map(({ pattern }) => pattern))].toSorted();
  const warningOf = (name: string): PlannedEvent => {
    const { kind, source } = templateSnippets[name]!.origin;
    return {
      object: {
        apiVersion: 'haproxy-haptic.org/v1alpha1',
        kind: kind === 'config' ? 'HAProxyTemplateConfig' : 'HAProxyTemplateLibrary',
        namespace: '',
        name: source,
      },
      reason: 'SnippetUnused',
      message: `no template includes the snippet "${name}", so it has no effect; included by name are ${patterns.join(', ')}`,
    };
  };
  return new Map(names.map((name) => [name, warningOf(name)]));
}
