import { closeSync, fstatSync, fsyncSync, ftruncateSync, openSync, readSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { replaceFile, syncPath, writeAll, type Durability } from './durable.ts';

const LINE_END = 10;

/** A file of lines that is appended to, and replaced now and then. Appending is far cheaper than replacing or creating a file. */
export class AppendedFile {
  readonly #path: string;
  readonly #durability: Durability;
  #size: number;
  /** The file's size after the last complete line that this process appended. */
  #wholeAt = 0;

  constructor(path: string, durability: Durability) {
    this.#path = path;
    this.#durability = durability;
    this.#size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  }

  get size(): number {
    return this.#size;
  }

  /** Returns the offset of the new content. @throws when it cannot be written; then the file is unchanged. */
  append(content: string | Uint8Array): number {
    const bytes = typeof content === 'string' ? Buffer.from(content) : content;
    const handle = openSync(this.#path, 'a+', 0o600);
    try {
      const size = wholeSize(handle, this.#wholeAt);
      try {
        writeAll(handle, bytes);
        if (this.#durability === 'power') fsyncSync(handle);
        if (this.#durability === 'power' && size === 0) syncPath(dirname(this.#path));
      } catch (error) {
        ftruncateSync(handle, size);
        throw error;
      }
      this.#size = size + bytes.byteLength;
      this.#wholeAt = this.#size;
      return size;
    } finally {
      closeSync(handle);
    }
  }

  /** Atomic: readers see the old content or the new one. */
  replace(content: string): void {
    replaceFile(this.#path, content, this.#durability);
    this.#size = Buffer.byteLength(content);
  }
}

/** Truncates a partial last line, left by a crash during a write. Returns the new file size. */
function wholeSize(handle: number, known: number): number {
  const { size } = fstatSync(handle);
  if (size === known) return size;
  const last = Buffer.alloc(1);
  if (size === 0 || (readSync(handle, last, 0, 1, size - 1) === 1 && last[0] === LINE_END)) return size;
  const tail = Buffer.alloc(Math.min(size, 64 * 1024));
  let end = size;
  while (end > 0) {
    const from = Math.max(0, end - tail.byteLength);
    const read = readSync(handle, tail, 0, end - from, from);
    const at = tail.subarray(0, read).lastIndexOf(LINE_END);
    if (at !== -1) {
      end = from + at + 1;
      break;
    }
    end = from;
  }
  ftruncateSync(handle, end);
  return end;
}
