import { closeSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import type { Log } from '@haptic/core/contract';
import { z } from 'zod';
import { sha256 } from '@haptic/core/tools';
import { AppendedFile } from './appended-file.ts';
import type { Durability } from './durable.ts';
import { keepUnreadable, parseRecord, recordText } from './stored-record.ts';

interface Place {
  readonly offset: number;
  readonly length: number;
}

const DIGEST_LENGTH = 64;
/** The file is compacted once it exceeds this many bytes and has doubled in size since the last compaction. */
const LONGEST = 1024 * 1024;

/** Name of the header line, which holds the format version. Padded like a chunk's digest, so that older agents ignore it. */
const HEADER_NAME = 'format'.padEnd(DIGEST_LENGTH, '-');
const HEADER = lineOf(HEADER_NAME, Buffer.from(recordText({})));

/**
 * Stores render plans, so that a new leader can read back what the pod runs. The controller splits each plan into chunks, most of which
 * successive plans share. Each chunk is one line, `<digest> <base64>`.
 */
export class PlanStore {
  readonly #path: string;
  readonly #file: AppendedFile;
  #places = new Map<string, Place>();
  #baseline = 0;
  /** True while chunks of the applied plan may be absent from the disk. `missing` then checks all chunks of a plan, not only new ones. */
  #mayLack = true;

  constructor(baseDir: string, durability: Durability = 'process', log?: Log) {
    this.#path = join(baseDir, 'plans.log');
    this.#file = new AppendedFile(this.#path, durability);
    this.#places = placesIn(this.#path);
    const problem = this.#headerProblem();
    if (problem === undefined) return;
    keepUnreadable(this.#path, problem, log);
    this.#rewrite([]);
  }

  #headerProblem(): string | undefined {
    const place = this.#places.get(HEADER_NAME);
    if (place === undefined) return undefined;
    const handle = openSync(this.#path, 'r');
    try {
      const header = parseRecord(bytesAt(handle, place)?.toString() ?? '', z.object({}));
      return 'problem' in header ? header.problem : undefined;
    } finally {
      closeSync(handle);
    }
  }

  /** Digests of chunks that are neither stored nor in the request. @param added The chunks that the applied plan lacks. */
  missing(chunks: readonly string[], given: ReadonlyMap<string, Uint8Array>, added = chunks): string[] {
    const unstored = (this.#mayLack ? chunks : added).filter((digest) => !this.#places.has(digest));
    const missing = unstored.filter((digest) => !given.has(digest));
    this.#mayLack &&= missing.length > 0;
    return missing;
  }

  write(given: ReadonlyMap<string, Uint8Array>): void {
    const fresh = [...given].filter(([digest]) => !this.#places.has(digest));
    if (fresh.length === 0) return;
    const header = this.#file.size === 0 ? [HEADER] : [];
    const lines = [...header, ...fresh.map(([digest, bytes]) => lineOf(digest, bytes))];
    note(this.#places, lines, this.#file.append(lines.join('')));
    if (header.length > 0) this.#baseline = this.#file.size;
  }

  /** The chunks in order. Undefined when one is missing or damaged; `missing` names it from then on. */
  read(chunks: readonly string[]): readonly Buffer[] | undefined {
    const parts = this.#parts(chunks);
    return parts.every((part) => part !== undefined) ? parts : undefined;
  }

  #parts(chunks: readonly string[]): readonly (Buffer | undefined)[] {
    let handle: number | undefined;
    try {
      if (chunks.length > 0) handle = openSync(this.#path, 'r');
    } catch {
      // An unreadable file counts as having no chunks.
    }
    try {
      return chunks.map((digest) => this.#part(digest, handle));
    } finally {
      if (handle !== undefined) closeSync(handle);
    }
  }

  #part(digest: string, handle: number | undefined): Buffer | undefined {
    const place = this.#places.get(digest);
    const bytes = place === undefined || handle === undefined ? undefined : bytesAt(handle, place);
    if (bytes !== undefined && sha256(bytes) === digest) return bytes;
    this.#places.delete(digest);
    this.#mayLack = true;
    return undefined;
  }

  /** Compacts the file once it has grown enough, keeping only the `needed` chunks. */
  collect(needed: () => Iterable<string>): void {
    if (this.#file.size <= Math.max(LONGEST, 2 * this.#baseline)) return;
    const digests = [...new Set(needed())];
    this.#rewrite(this.#parts(digests).flatMap((bytes, at) => (bytes ? lineOf(digests[at]!, bytes) : [])));
  }

  #rewrite(chunks: readonly string[]): void {
    const lines = [HEADER, ...chunks];
    this.#file.replace(lines.join(''));
    this.#baseline = this.#file.size;
    this.#places = new Map();
    note(this.#places, lines, 0);
  }
}

/** Undefined when the file cannot be read. */
function bytesAt(handle: number, { offset, length }: Place): Buffer | undefined {
  const line = Buffer.alloc(length);
  try {
    readSync(handle, line, 0, length, offset);
  } catch {
    return undefined;
  }
  return Buffer.from(line.toString('latin1', DIGEST_LENGTH + 1, length - 1), 'base64');
}

function lineOf(digest: string, bytes: Uint8Array): string {
  return `${digest} ${Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64')}\n`;
}

function note(places: Map<string, Place>, lines: readonly string[], start: number): void {
  let offset = start;
  for (const line of lines) {
    places.set(line.slice(0, DIGEST_LENGTH), { offset, length: line.length });
    offset += line.length;
  }
}

/** Indexes the file: the offset and length of each line, by the digest that begins it. Ignores an incomplete last line. */
function placesIn(path: string): Map<string, Place> {
  const places = new Map<string, Place>();
  let handle: number;
  try {
    handle = openSync(path, 'r');
  } catch {
    return places;
  }
  try {
    const buffer = Buffer.alloc(64 * 1024);
    let offset = 0;
    let start = 0;
    let digest = '';
    for (let read = readSync(handle, buffer); read > 0; read = readSync(handle, buffer)) {
      for (let at = 0; at < read;) {
        if (digest.length < DIGEST_LENGTH)
          digest += buffer.toString('latin1', at, Math.min(read, at + DIGEST_LENGTH - digest.length));
        const end = buffer.subarray(at, read).indexOf(10);
        if (end === -1) break;
        at += end + 1;
        places.set(digest, { offset: start, length: offset + at - start });
        start = offset + at;
        digest = '';
      }
      offset += read;
    }
  } finally {
    closeSync(handle);
  }
  return places;
}
