import { closeSync, openSync, readSync } from 'node:fs';
import { sha256 } from '@haptic/core/tools';
import type { TreeStore } from '../files/tree-store.ts';
import { LIMITS, type ApplyRequest, type FilePatch } from '../protocol/index.ts';

/** Maximum size of the buffer that is kept for reuse by the next apply. */
const MOST_KEPT = 4 * 1024 * 1024;

/** Applies patches to stored files. Reuses its buffer, since allocating memory for a large file takes longer than patching it. */
export class FilePatcher {
  readonly #trees: TreeStore;
  #memory = Buffer.alloc(0);
  #used = 0;

  constructor(trees: TreeStore) {
    this.#trees = trees;
  }

  /** The patched contents by digest, valid until the next call. A patch that does not apply is left out, so the file counts as missing. */
  patched({ files }: ApplyRequest): Map<string, Uint8Array> {
    this.#used = 0;
    if (this.#memory.byteLength > MOST_KEPT) this.#memory = Buffer.alloc(0);
    const made = new Map<string, Uint8Array>();
    for (const { path, patch, digest, size } of files) {
      // A small patch can copy a range many times, so limit its output to the maximum request size.
      if (patch === undefined || size > LIMITS.body) continue;
      const source = this.#trees.sourceOf({ path, digest: patch.from });
      if (source === undefined) continue;
      const bytes = this.#take(size);
      if (fill(bytes, source, patch) && sha256(bytes) === digest) made.set(digest, bytes);
    }
    return made;
  }

  #take(size: number): Buffer {
    // When the buffer is full, allocate a new one: the old one still holds the files patched earlier in this apply.
    if (this.#used + size > this.#memory.byteLength) {
      this.#memory = Buffer.allocUnsafeSlow(Math.ceil(1.2 * (this.#used + size)));
      this.#used = 0;
    }
    const taken = this.#memory.subarray(this.#used, this.#used + size);
    this.#used += size;
    return taken;
  }
}

/** Writes the patched content of the file `source` into `target`. False if the file is unreadable or the result has another length. */
function fill(target: Buffer, source: string, { parts }: FilePatch): boolean {
  let handle: number | undefined;
  try {
    handle = openSync(source, 'r');
    let at = 0;
    for (const part of parts) {
      const isNew = typeof part === 'string';
      if (at + (isNew ? Buffer.byteLength(part, 'base64') : part[1]) > target.byteLength) return false;
      at += isNew ? target.write(part, at, 'base64') : readSync(handle, target, at, part[1], part[0]);
    }
    return at === target.byteLength;
  } catch {
    return false;
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
}
