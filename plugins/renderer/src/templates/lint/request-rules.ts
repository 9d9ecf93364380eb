import type { Template } from '../codegen/linker.ts';
import type { Templates } from '../sources.ts';
import { bodiesOf, type Body, type Node, type TextNode } from '../syntax/nodes.ts';
import type { Spot } from './finding.ts';
import { callsIn, included } from './uses.ts';

/** A line of a template that begins with `http-request`, or begins a proxy. */
export interface RequestRule extends Spot {
  /** The `http-request` action, such as `deny` or `set-var`. Empty for a line that begins a proxy, such as `frontend web`. */
  readonly action: string;
  /** The text of the line after the action, including any template tags. */
  readonly rest: string;
  /** For each enclosing `if` and `for`, the branch that contains the line. */
  readonly branches: ReadonlyMap<Node, Body>;
}

interface Section {
  readonly rules: RequestRule[];
  /** The snippets and macros already visited in this section, which also stops recursion. */
  readonly seen: Set<Body>;
}

/** The rules of each proxy in the order in which they are written, through includes and macros. */
export function requestRules(templates: Templates): readonly (readonly RequestRule[])[] {
  const sections: Section[] = [];
  const open = (): Section => sections[sections.push({ rules: [], seen: new Set() }) - 1]!;
  const walk = (template: Template, section: Section, branches: RequestRule['branches']): void => {
    if (section.seen.has(template.body)) return;
    section.seen.add(template.body);
    for (const node of template.body.filter(({ kind }) => kind !== 'macro')) {
      if (node.kind === 'text')
        for (const rule of rulesIn(node, template)) section.rules.push({ ...rule, branches });
      for (const other of insertedBy(node, template, templates)) walk(other, section, branches);
      const inner = node.kind === 'section' || node.kind === 'backend' ? open() : section;
      const isChoice = node.kind === 'if' || node.kind === 'for';
      for (const body of bodiesOf(node))
        walk({ ...template, body }, inner, isChoice ? new Map(branches).set(node, body) : branches);
    }
  };
  walk(templates.main, open(), new Map());
  return sections.flatMap(({ rules }) => byProxy(rules));
}

/** One `section` tag may hold several proxies. */
function byProxy(rules: readonly RequestRule[]): readonly (readonly RequestRule[])[] {
  let proxy = 0;
  return [...Map.groupBy(rules, ({ action }) => (action === '' ? ++proxy : proxy)).values()];
}

function insertedBy(node: Node, { macros }: Template, templates: Templates): readonly Template[] {
  if (node.kind === 'include') return included(node, templates);
  const called = node.kind === 'output' ? callsIn(node).flatMap(({ name }) => macros.get(name) ?? []) : [];
  return called.map((macro) => ({ ...macro, body: macro.node.body }));
}

function* rulesIn({ start, end }: TextNode, { source }: Template): Generator<Omit<RequestRule, 'branches'>> {
  const toLineEnd = /.*/y;
  for (const match of source.text
    .slice(start, end)
    .matchAll(/^([ \t]*)(?:http-request[ \t]+([a-z-]+)|(?:frontend|backend|listen|defaults)\s)/gm)) {
    toLineEnd.lastIndex = start + match.index + match[0].length;
    yield {
      source,
      offset: start + match.index + match[1]!.length,
      action: match[2] ?? '',
      rest: toLineEnd.exec(source.text)![0],
    };
  }
}
