/** A list of digests, in which `[index, count]` stands for a range of another list. */
export type ChunkParts = (string | [from: number, count: number])[];

const MOST_ARGUMENTS = 4_096;
/** After this many `indexOf` searches for digests, `chunkParts` builds a Map instead, which costs about as much as those searches. */
const MOST_SEARCHES = 32;

/** Expands the ranges. Undefined when a range is outside of the other list, or the result is longer than `most`. */
export function expandChunks(
  parts: Readonly<ChunkParts>,
  base: readonly string[],
  most: number,
): readonly string[] | undefined {
  const list: string[] = [];
  for (const part of parts) {
    if (typeof part === 'string') list.push(part);
    else {
      const [from, count] = part;
      if (from + count > base.length || list.length + count > most) return undefined;
      for (let at = from; at < from + count; at += MOST_ARGUMENTS)
        list.push(...base.slice(at, Math.min(at + MOST_ARGUMENTS, from + count)));
    }
  }
  return list.length > most ? undefined : list;
}

/** Compresses a list by replacing the runs that also occur in `base` with `[index, count]` ranges. */
export function chunkParts(list: readonly string[], base: readonly string[]): ChunkParts {
  let places: ReadonlyMap<string, number> | undefined;
  const parts: ChunkParts = [];
  for (let at = 0; at < list.length;) {
    if (parts.length === MOST_SEARCHES) places = new Map(base.map((digest, index) => [digest, index]));
    const from = places === undefined ? base.indexOf(list[at]!) : (places.get(list[at]!) ?? -1);
    if (from === -1) {
      parts.push(list[at]!);
      at += 1;
      continue;
    }
    let count = 1;
    while (at + count < list.length && list[at + count] === base[from + count]) count += 1;
    parts.push([from, count]);
    at += count;
  }
  return parts;
}
