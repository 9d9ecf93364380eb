import { didYouMean } from '@haptic/core/contract';
import type { Template } from '../codegen/linker.ts';
import type { CallExpression } from '../expression/ast.ts';
import { matchesGlob } from '../glob.ts';
import { allTemplates, extensionPoints, includesOf, type Templates } from '../sources.ts';
import type { Body, IncludeNode } from '../syntax/nodes.ts';
import type { Finding } from './finding.ts';

const UNESCAPED = {
  raw: '"raw" writes the value unescaped, so whoever controls it can add directives; remove the filter unless the value is trusted',
  expr: '"expr" lets HAProxy evaluate the value, so whoever controls it can read headers and the environment; remove the filter unless the value is trusted',
};

/** All calls of macros, helpers and filters in a part of a syntax tree. */
export function callsIn(tree: unknown): readonly CallExpression[] {
  if (typeof tree !== 'object' || tree === null) return [];
  const inner = Object.values(tree).flatMap(callsIn);
  return 'kind' in tree && tree.kind === 'call' ? [tree as CallExpression, ...inner] : inner;
}

export function included({ snippet }: IncludeNode, { snippets }: Templates): readonly Template[] {
  const names = [...snippets.keys()].filter((name) => matchesGlob(name, snippet.value.split('*')));
  return names.toSorted().map((name) => snippets.get(name)!);
}

export function unescapedValues(templates: Templates): readonly Finding[] {
  return allTemplates(templates).flatMap(({ source, body }) =>
    callsIn(body).flatMap(({ name, nameSpan }) =>
      name === 'raw' || name === 'expr'
        ? [{ rule: name, source, offset: nameSpan.start, message: UNESCAPED[name] }]
        : [],
    ),
  );
}

/** Snippets and macros that no render can reach. */
export function unusedParts(templates: Templates): readonly Finding[] {
  const reached = reachedBodies(templates);
  const prefixes = extensionPoints(templates).map(({ pattern }) => pattern.split('*')[0]!);
  return allTemplates(templates).flatMap(({ source, body }): readonly Finding[] => {
    const macros = body.filter((node) => node.kind === 'macro');
    const idle = macros.filter((macro) => !reached.has(macro.body));
    if (reached.has(body) || idle.length < macros.length) {
      return idle.map(({ name }) => ({
        rule: 'unused-macro',
        source,
        offset: name.start,
        message: `no template calls the macro "${name.name}"`,
      }));
    }
    const meant = prefixes.map(
      (prefix) =>
        prefix +
        source.name
          .split('-')
          .slice(prefix.split('-').length - 1)
          .join('-'),
    );
    const message = `no template uses the snippet "${source.name}"${didYouMean(source.name, meant)}`;
    return [{ rule: 'unused-snippet', source, offset: 0, message }];
  });
}

function reachedBodies(templates: Templates): ReadonlySet<Body> {
  const reached = new Set<Body>();
  const visit = ({ body, macros }: Pick<Template, 'body' | 'macros'>, defaults?: unknown): void => {
    if (reached.has(body)) return;
    reached.add(body);
    const run = body.filter(({ kind }) => kind !== 'macro');
    for (const snippet of includesOf(run).flatMap((node) => included(node, templates))) visit(snippet);
    for (const macro of callsIn([run, defaults]).flatMap(({ name }) => macros.get(name) ?? [])) {
      visit({ body: macro.node.body, macros: macro.macros }, macro.node.parameters);
    }
  };
  for (const root of allTemplates({ ...templates, snippets: new Map() })) visit(root);
  return reached;
}
