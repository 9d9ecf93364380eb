import {
  chunksOf,
  MAIN_CONFIG,
  type Chunks,
  type FileEntry,
  type Rendered,
  type Section,
} from '@haptic/core/contract';
import { chunkParts, type FilePatch } from '@haptic/agent/protocol';

/** Smaller files are sent as a whole, bytes. */
const SMALLEST = 4_096;

/** The difference between two versions of a file; undefined when the complete file is shorter. */
export function filePatch(path: string, next: Rendered, before: Rendered): FilePatch | undefined {
  const old = entryOf(before, path);
  const now = entryOf(next, path);
  if (old === undefined || now === undefined || now.size < SMALLEST) return undefined;
  const bytes = piecesOf(next, path);
  const parts =
    path === MAIN_CONFIG
      ? sectionParts(bytes, chunksOf(next.plan, 'sections'), chunksOf(before.plan, 'sections'))
      : middlePart(bytes, piecesOf(before, path));
  const fresh = parts.reduce((sum, part) => sum + (typeof part === 'string' ? part.length : 0), 0);
  return fresh < now.size ? { from: old.digest, parts } : undefined;
}

function entryOf({ plan: { files } }: Rendered, path: string): FileEntry | undefined {
  let low = 0;
  for (let high = files.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (files[middle]!.path < path) low = middle + 1;
    else high = middle;
  }
  return files[low]?.path === path ? files[low] : undefined;
}

/** The content of a file as a list of buffers, to avoid concatenating them. */
type Pieces = readonly Uint8Array[];

function piecesOf({ files }: Rendered, path: string): Pieces {
  return files.pieces?.(path) ?? [files.read(path)];
}

function rangeOf(pieces: Pieces, from: number, length: number): Buffer {
  const found: Uint8Array[] = [];
  for (let index = 0, at = 0; index < pieces.length && at < from + length; at += pieces[index++]!.length) {
    if (at + pieces[index]!.length > from) found.push(pieces[index]!.subarray(Math.max(0, from - at)));
  }
  return Buffer.concat(found, length);
}

/** A patch that copies the common prefix and suffix from the old file and sends only the bytes between them. */
function middlePart(next: Pieces, before: Pieces): FilePatch['parts'] {
  const pieces = commonEnds(next, before);
  const between = (all: Pieces): Buffer => Buffer.concat(all.slice(pieces.start, all.length - pieces.end));
  const [fresh, old] = [between(next), between(before)];
  const most = Math.min(fresh.length, old.length);
  let [start, end] = [0, 0];
  while (start < most && fresh[start] === old[start]) start += 1;
  while (end < most - start && fresh[fresh.length - 1 - end] === old[old.length - 1 - end]) end += 1;
  const head = lengthOf(before, 0, pieces.start);
  const tail = head + old.length - end;
  return [
    [0, head + start],
    toBase64(fresh.subarray(start, fresh.length - end)),
    [tail, lengthOf(before) - tail],
  ];
}

/** A patch for haproxy.cfg that copies unchanged sections from the old file, even if they moved. */
function sectionParts(bytes: Pieces, next: Chunks<Section>, before: Chunks<Section>): FilePatch['parts'] {
  const shared = new Set(next).intersection(new Set(before));
  const [now, old] = [spansOf(next, shared), spansOf(before, shared)];
  const digests = (spans: readonly Span[]): string[] => spans.map(({ digest }) => digest);
  const offsets = [0];
  for (const { length } of old) offsets.push(offsets.at(-1)! + length);
  const parts: FilePatch['parts'] = [];
  /** `index` and `at`: the next section and its offset in the new file. `fresh`: changed bytes before `at` that the patch still lacks. */
  let [index, at, fresh] = [0, 0, 0];
  const addFresh = (): void => {
    if (fresh > 0) parts.push(toBase64(rangeOf(bytes, at - fresh, fresh)));
    fresh = 0;
  };
  for (const part of chunkParts(digests(now), digests(old))) {
    if (typeof part === 'string') {
      fresh += now[index]!.length;
      at += now[index++]!.length;
      continue;
    }
    const [from, count] = part;
    const length = offsets[from + count]! - offsets[from]!;
    addFresh();
    parts.push([offsets[from]!, length]);
    at += length;
    index += count;
  }
  addFresh();
  return parts;
}

type Span = Pick<Section, 'digest' | 'length'>;

const chunkSpans = new WeakMap<readonly Section[], Span>();
let chunkCount = 0;

/**
 * The units in which two versions of haproxy.cfg are compared: one for each section, but only one for a whole array of sections (chunk)
 * that both plans share. A serial number stands in for the digest of such an array.
 */
function spansOf(chunks: Chunks<Section>, shared: ReadonlySet<readonly Section[]>): readonly Span[] {
  return chunks.flatMap((chunk) => {
    if (!shared.has(chunk)) return chunk;
    if (!chunkSpans.has(chunk))
      chunkSpans.set(chunk, { digest: `chunk ${++chunkCount}`, length: lengthOf(chunk) });
    return chunkSpans.get(chunk)!;
  });
}

function lengthOf(items: readonly { readonly length: number }[], from = 0, to = items.length): number {
  let sum = 0;
  for (let at = from; at < to; at += 1) sum += items[at]!.length;
  return sum;
}

/** Two lists differ only from the index `start` on, and not in their last `end` items. */
interface Ends {
  readonly start: number;
  readonly end: number;
}

/** Finds the common prefix and suffix of two lists, comparing by identity. */
function commonEnds<T>(next: readonly T[], before: readonly T[]): Ends {
  const most = Math.min(next.length, before.length);
  let [start, end] = [0, 0];
  while (start < most && Object.is(next[start], before[start])) start += 1;
  while (end < most - start && Object.is(next.at(-1 - end), before.at(-1 - end))) end += 1;
  return { start, end };
}

export function toBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64');
}
