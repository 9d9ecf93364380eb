import { MAIN_CONFIG, type FileEntry, type Rendered, type Section } from '@haptic/core/contract';
import type { FilePatch } from '@haptic/agent/protocol';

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
      ? sectionParts(bytes, next.plan.sections, before.plan.sections)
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

/** The content of a file, which is never joined. */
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

/** Keeps the common beginning and end. */
function middlePart(next: Pieces, before: Pieces): FilePatch['parts'] {
  const pieces = commonEnds(next, before, 0, Object.is);
  const between = (all: Pieces): Buffer => Buffer.concat(all.slice(pieces.start, all.length - pieces.end));
  const [fresh, old] = [between(next), between(before)];
  const most = Math.min(fresh.length, old.length);
  let [start, end] = [0, 0];
  while (start < most && fresh[start] === old[start]) start += 1;
  while (end < most - start && fresh[fresh.length - 1 - end] === old[old.length - 1 - end]) end += 1;
  const head = lengthOf(before.slice(0, pieces.start));
  const tail = head + old.length - end;
  return [
    [0, head + start],
    toBase64(fresh.subarray(start, fresh.length - end)),
    [tail, lengthOf(before) - tail],
  ];
}

/** Keeps equal sections of the main configuration, wherever they are. */
function sectionParts(
  bytes: Pieces,
  next: readonly Section[],
  before: readonly Section[],
): FilePatch['parts'] {
  const stamped = isStamped(next) && isStamped(before) ? 1 : 0;
  const { start, end } = commonEnds(next, before, stamped, (a, b) => keyOf(a) === keyOf(b));
  const middle = {
    from: lengthOf(before.slice(0, start)),
    sections: before.slice(start, before.length - end),
  };
  const offsets = new Map<string, number>();
  let offset = middle.from;
  for (const section of middle.sections) {
    offsets.set(keyOf(section), offset);
    offset += section.length;
  }
  const parts = new PatchParts(bytes);
  const stamp = lengthOf(next.slice(0, stamped));
  if (stamped > 0) parts.add(stamp, undefined);
  const formerStamp = lengthOf(before.slice(0, stamped));
  if (start > stamped) parts.add(middle.from - formerStamp, formerStamp);
  for (const section of next.slice(start, next.length - end))
    parts.add(section.length, offsets.get(keyOf(section)));
  if (end > 0) parts.add(parts.missing, offset);
  return parts.end();
}

function lengthOf(items: readonly { readonly length: number }[]): number {
  return items.reduce((sum, { length }) => sum + length, 0);
}

/** The stamp is the first section and differs whenever another section does. */
function isStamped([first]: readonly Section[]): boolean {
  return first?.kind === 'stamp';
}

/** Numbers of equal items at the beginning and at the end. The first `from` items are not compared. */
function commonEnds<T>(
  next: readonly T[],
  before: readonly T[],
  from: number,
  isEqual: (a: T, b: T) => boolean,
): { readonly start: number; readonly end: number } {
  const most = Math.min(next.length, before.length);
  const same = (a: T, b: T): boolean => Object.is(a, b) || isEqual(a, b);
  let start = from;
  while (start < most && same(next[start]!, before[start]!)) start += 1;
  let end = 0;
  while (end < most - start && same(next[next.length - 1 - end]!, before[before.length - 1 - end]!)) end += 1;
  return { start, end };
}

function keyOf({ kind, name, digest }: Section): string {
  return `${kind}\0${name}\0${digest}`;
}

/** Collects the parts of a patch and joins adjacent ones. */
class PatchParts {
  readonly #bytes: Pieces;
  readonly #parts: FilePatch['parts'] = [];
  #at = 0;
  #kept: { readonly from: number; length: number } | undefined;
  #fresh: { readonly from: number; length: number } | undefined;

  constructor(bytes: Pieces) {
    this.#bytes = bytes;
  }

  /** Number of bytes that are still to be added. */
  get missing(): number {
    return lengthOf(this.#bytes) - this.#at;
  }

  /** Adds `length` bytes: from the offset `kept` of the old file, or new ones. */
  add(length: number, kept: number | undefined): void {
    if (kept === undefined) {
      this.#flushKept();
      this.#fresh ??= { from: this.#at, length: 0 };
      this.#fresh.length += length;
    } else {
      this.#flushFresh();
      if (this.#kept !== undefined && this.#kept.from + this.#kept.length !== kept) this.#flushKept();
      this.#kept ??= { from: kept, length: 0 };
      this.#kept.length += length;
    }
    this.#at += length;
  }

  end(): FilePatch['parts'] {
    this.#flushKept();
    this.#flushFresh();
    return this.#parts;
  }

  #flushKept(): void {
    if (this.#kept !== undefined) this.#parts.push([this.#kept.from, this.#kept.length]);
    this.#kept = undefined;
  }

  #flushFresh(): void {
    if (this.#fresh === undefined) return;
    const { from, length } = this.#fresh;
    this.#parts.push(toBase64(rangeOf(this.#bytes, from, length)));
    this.#fresh = undefined;
  }
}

export function toBase64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64');
}
