import { gzipSync } from 'node:zlib';
import type { RenderPlan } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import { planParts, type PlanPart, type Row } from './plan-parts.ts';

/** A part of a plan as agents store it. */
export interface PlanChunk {
  readonly digest: string;
  /** The chunk as gzipped JSON. */
  readonly bytes: Buffer;
}

interface CutChunk extends PlanChunk {
  /** The key of the chunk's first row. */
  readonly key: string;
  readonly rows: readonly Row[];
}

/**
 * The chunks whose first row lies in one input array. A plan holds each long list as several arrays (`PlanPart.rows`), whose ends need not
 * be chunk boundaries. The next plan reuses the segment if it has the same arrays.
 */
interface Segment {
  readonly isFirst: boolean;
  /** The input array, and the following ones up to the next chunk boundary. Undefined stands for the end of the list. */
  readonly sources: readonly (readonly Row[] | undefined)[];
  readonly chunks: readonly CutChunk[];
}

/** Consecutive rows of one list of a plan, from one chunk boundary to another. */
interface Run extends Omit<PlanPart, 'rows'> {
  readonly rows: readonly Row[];
}

/** On average a chunk has this many rows. The hash of a row decides whether a chunk begins there, so an added row changes one chunk. */
const ROWS = 32;

/** Splits plans into chunks. Successive plans share most chunks, which are not compressed again. */
export class PlanChunks {
  readonly #plans = new WeakMap<RenderPlan, readonly PlanChunk[]>();
  /** The chunks of the previous plan, by the name of the list that they hold, e.g. `backends`. */
  #last: ReadonlyMap<string, readonly Segment[]> = new Map();

  of(plan: RenderPlan): readonly PlanChunk[] {
    const known = this.#plans.get(plan);
    if (known !== undefined) return known;
    const parts = new Map<string, readonly Segment[]>();
    for (const part of planParts(plan))
      parts.set(part.name, segmentsOf(part, this.#last.get(part.name) ?? []));
    const list = ([] as PlanChunk[]).concat(...parts.values().map(chunksIn));
    this.#last = parts;
    this.#plans.set(plan, list);
    return list;
  }
}

function chunksIn(segments: readonly Segment[]): readonly CutChunk[] {
  return ([] as CutChunk[]).concat(...segments.map(({ chunks }) => chunks));
}

/**
 * Splits one list of a plan into chunks. Keeps each segment of the previous plan (`former`) whose input arrays are the same objects, so
 * only the rows in and next to changed arrays are read.
 */
function segmentsOf(part: PlanPart, former: readonly Segment[]): readonly Segment[] {
  const unused = new Map(former.map((segment) => [segment.sources[0], segment]));
  const kept = part.rows.map((rows, index) => {
    const known = unused.get(rows);
    const isSame =
      known?.isFirst === (index === 0) &&
      known.sources.every((source, at) => source === part.rows[index + at]);
    if (!isSame) return undefined;
    unused.delete(rows);
    return known;
  });
  const reusable = chunksIn([...unused.values()]);
  return kept.map((segment, index) => segment ?? segmentAt(part, index, reusable));
}

function segmentAt(part: PlanPart, index: number, former: readonly CutChunk[]): Segment {
  const isFirst = index === 0;
  const boundaryIn = (rows: readonly Row[]): number => rows.findIndex((row) => isStart(part.keyOf(row)));
  const own = part.rows[index]!;
  const sources: (readonly Row[] | undefined)[] = [own];
  const start = isFirst ? 0 : boundaryIn(own);
  if (start === -1) return { isFirst, sources, chunks: [] };
  let rows = start === 0 ? own : own.slice(start);
  for (let end = -1; end === -1;) {
    const next = part.rows[index + sources.length];
    sources.push(next);
    if (next === undefined) break;
    end = boundaryIn(next);
    rows = rows.concat(end === -1 ? next : next.slice(0, end));
  }
  return { isFirst, sources, chunks: cut({ ...part, rows }, former) };
}

/** Splits a list into chunks, reusing the previous plan's chunks where their rows are unchanged. */
function cut(part: Run, former: readonly CutChunk[]): readonly CutChunk[] {
  const { rows, keyOf } = part;
  const chunks: CutChunk[] = [];
  for (let at = 0, next = 0; at < rows.length; at += chunks.at(-1)!.rows.length) {
    if (!isAt(part, at, former, next)) {
      const key = keyOf(rows[at]!);
      next = former.findIndex((chunk) => chunk.key === key);
      if (!isAt(part, at, former, next)) {
        chunks.push(build(part, key, rows.slice(at, endOf(part, at))));
        next += 1;
        continue;
      }
    }
    chunks.push(former[next++]!);
  }
  return chunks;
}

/** Whether the previous plan's chunk `former[index]` can be reused: its rows recur from row `at` on, and end at a chunk boundary. */
function isAt({ rows, keyOf }: Run, at: number, former: readonly CutChunk[], index: number): boolean {
  const known = former[index]?.rows;
  if (known === undefined || at + known.length > rows.length) return false;
  for (let row = 0; row < known.length; row += 1) if (!sameRow(known[row]!, rows[at + row]!)) return false;
  const after = rows[at + known.length];
  return after === undefined || Object.is(after, former[index + 1]?.rows[0]) || isStart(keyOf(after));
}

function endOf({ rows, keyOf }: Run, at: number): number {
  let end = at + 1;
  while (end < rows.length && !isStart(keyOf(rows[end]!))) end += 1;
  return end;
}

/** Compares by identity. `[key, value]` pairs are compared by their elements, since an unchanged pair may be a new array. */
function sameRow(a: Row, b: Row): boolean {
  return Object.is(a, b) || (Array.isArray(a) && Array.isArray(b) && a[0] === b[0] && a[1] === b[1]);
}

function isStart(key: string): boolean {
  let sum = 0;
  for (let at = 0; at < key.length; at += 1) sum = (Math.imul(sum, 31) + key.charCodeAt(at)) | 0;
  // Mix in higher bits, because the low bits of this hash are poorly distributed.
  return ((sum ^ (sum >>> 11)) & (ROWS - 1)) === 0;
}

function build({ name, stored }: Run, key: string, rows: readonly Row[]): CutChunk {
  // Small zlib buffers: initialising the default ones takes longer than compressing a chunk, and each result would retain 16 KiB.
  const bytes = gzipSync(JSON.stringify({ name, rows: stored ? rows.map(stored) : rows }), {
    level: 1,
    windowBits: 12,
    memLevel: 5,
    chunkSize: 2_048,
  });
  return { digest: sha256(bytes), bytes, key, rows };
}
