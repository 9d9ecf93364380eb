import type { HeaderEdit } from '../model.ts';

/** HAProxy's actions for lists of headers skip these names. */
const IMMUTABLE =
  /^(?:connection|expect|keep-alive|proxy-(?:authenticate|authorization|connection)|te|trailer|upgrade)$/;

/**
 * Header edits as the arguments of `del-headers-bin` and of `add-headers-bin` after it, each in base64. Undefined if a value
 * comes from the request.
 */
export function headerLists(edits: readonly HeaderEdit[]): { del?: string; add?: string } | undefined {
  const removed = new Set<string>();
  let added: [string, string][] = [];
  for (const edit of edits) {
    const [name, value] = [edit.name.toLowerCase(), edit.kind === 'remove' ? '' : edit.value];
    if (typeof value !== 'string' || IMMUTABLE.test(name)) return undefined;
    if (edit.kind !== 'add') {
      removed.add(name);
      added = added.filter(([other]) => other !== name);
    }
    if (value !== '') added.push([name, value]);
  }
  return {
    ...(removed.size > 0 && { del: packed([...removed, '']) }),
    ...(added.length > 0 && { add: packed([...added.flat(), '', '']) }),
  };
}

/** Each text after its length. */
function packed(texts: readonly string[]): string {
  const bytes = texts
    .map((text) => Buffer.from(text))
    .flatMap((text) => [Buffer.from(varint(text.length)), text]);
  return Buffer.concat(bytes).toString('base64');
}

/** HAProxy's encoding of integers, from its documentation of the peers protocol. */
function varint(value: number): number[] {
  if (value < 240) return [value];
  const bytes = [(value | 240) & 255];
  let rest = (value - 240) >> 4;
  for (; rest >= 128; rest = (rest - 128) >> 7) bytes.push((rest | 128) & 255);
  return [...bytes, rest];
}
