import { startSha256 } from '@haptic/core/tools';
import { isOneIn, rechunk, type Chunk, type Chunking, type Sequence, type Splice } from '@haptic/collections';
import { encoded, factsOf, type TextFacts } from './text-facts.ts';

/** The bytes of a file with one line for each item, such as a map. */
export interface LineText extends TextFacts {
  readonly chunks: readonly Chunk<Uint8Array>[];
  /** Checkpoints of the hash state along the file. Rehashing resumes at the last checkpoint before a change. */
  readonly hashes: readonly ReturnType<typeof startSha256>[];
}

export const NO_LINES: LineText = { ...factsOf(''), chunks: [], hashes: [] };

export function lineFormat<T>(
  keyOf: (item: T) => string,
  lineOf: (item: T) => string,
): Chunking<T, Uint8Array> {
  return { ends: (item) => isOneIn(64, keyOf(item)), build: (items) => encoded(items.map(lineOf).join('')) };
}

/** Chunks between two hash checkpoints. Taking one costs as much as hashing a few kilobytes. */
const CHUNKS_PER_HASH = 24;

export function lineText<T>(
  known: LineText,
  edits: readonly Splice<unknown>[],
  items: Sequence<T>,
  format: Chunking<T, Uint8Array>,
): LineText {
  const chunks = rechunk(known.chunks, edits, items, format);
  let same = 0;
  while (same < chunks.length && chunks[same] === known.chunks[same]) same++;
  const hashes = known.hashes.slice(0, Math.floor(same / CHUNKS_PER_HASH));
  const hash = hashes.at(-1)?.copy() ?? startSha256();
  for (let at = hashes.length * CHUNKS_PER_HASH; at < chunks.length; at++) {
    hash.update(chunks[at]!.value);
    if ((at + 1) % CHUNKS_PER_HASH === 0) hashes.push(hash.copy());
  }
  const length = chunks.reduce((sum, { value }) => sum + value.length, 0);
  return { digest: hash.digest('hex'), length, chunks, hashes };
}

export function piecesOf({ chunks }: LineText): readonly Uint8Array[] {
  return chunks.map(({ value }) => value);
}
