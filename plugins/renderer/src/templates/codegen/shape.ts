import type { Body, Node } from '../syntax/nodes.ts';
import type { TextShape } from '../text/text-mode.ts';

function hasLines(node: Node): boolean {
  switch (node.kind) {
    case 'text':
      return node.text.includes('\n');
    case 'output':
      return node.alone;
    case 'include':
    case 'memo':
      return node.alone;
    case 'if':
      return node.branches.some(({ body }) => body.some(hasLines)) || (node.otherwise ?? []).some(hasLines);
    case 'for':
      return node.body.some(hasLines) || (node.otherwise ?? []).some(hasLines);
    default:
      return false;
  }
}

/** Classifies a body's output: with a line break it is `lines`, and may only be printed on a line of its own. */
export function shapeOf(body: Body): TextShape {
  return body.some(hasLines) ? 'lines' : 'inline';
}

/** The body for use within a line, without its last line end. */
export function withoutLastLineEnd(body: Body): Body {
  const last = body.at(-1);
  if (last?.kind === 'text' && last.text.endsWith('\n')) {
    return [...body.slice(0, -1), { ...last, text: last.text.slice(0, -1) }];
  }
  if (last?.kind === 'output' && last.alone)
    return [...body.slice(0, -1), { ...last, alone: false, lineEnd: false }];
  return body;
}
