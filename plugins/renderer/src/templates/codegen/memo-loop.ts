import type { ForNode, MemoNode } from '../syntax/nodes.ts';
import { checkOutput } from './text-writer.ts';

/** Returns the `{% memo %}` block if it is the loop's whole body and has the loop variable among its keys. */
export function memoOfItem({ names, body }: ForNode): MemoNode | undefined {
  const [memo] = body;
  if (names.length !== 1 || body.length !== 1 || memo?.kind !== 'memo') return undefined;
  const keys = new Set(memo.keys.map(({ name }) => name));
  return keys.has(names[0]!.name) && !keys.has('loop') ? memo : undefined;
}

/** Generates code that records the memoised result of one iteration. The loop writes all results at its end. */
export function addTurn(id: string, kept: string): string {
  return `m${id}.add(l${id}[i${id}], ${kept});`;
}

interface Loop {
  /** Suffix of the loop's generated variables: `l<id>` is the list, `n<id>` its length, `i<id>` the index. */
  readonly id: string;
  /** Generated code for the `{% memo %}` block's cache key, without the loop item. */
  readonly key: string;
  readonly site: number;
  readonly isText: boolean;
}

/** Wraps a loop's code so that it runs only for items without a cached result; see `MemoLoop`. */
export function overMissingItems(iterations: string, { id, key, site, isText }: Loop): string {
  const end = `rt.memo.endLoop(k${id}, m${id}, ${site});`;
  return `if (n${id} > 0) { const k${id} = ${key}, m${id} = rt.memo.loop(k${id}, l${id});
{ const l${id} = m${id}.missing, n${id} = l${id}.length; ${iterations} }
${isText ? `o += ${end} ${checkOutput(site)}` : end} }`;
}
