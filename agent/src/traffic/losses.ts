import { readFileSync, writeFileSync } from 'node:fs';
import { z } from 'zod';
import { detached } from './route-counts.ts';

/** Frontends of the running worker and of replaced ones. */
const MOST_SOURCES = 1000;
const storedSchema = z.object({ format: z.literal(1), accounted: z.record(z.string(), z.number()) });

interface Source {
  /** The highest number of a record. */
  written: number;
  /** Records that were counted, or counted as lost. */
  accounted: number;
  /** The smallest difference of the two since the last `settle`. */
  gap: number;
  isActive: boolean;
}

/**
 * Finds lost records by gaps in their numbers. A file tells the next agent how far a reader has seen the counts, so that the records which
 * this agent takes with it count as lost, too.
 */
export class Losses {
  lost = 0;
  readonly #file: string;
  readonly #sources = new Map<string, Source>();
  #stored = '';

  constructor(file: string) {
    this.#file = file;
    for (const [name, accounted] of Object.entries(stored(file)))
      this.#sources.set(name, { written: accounted, accounted, gap: 0, isActive: false });
  }

  note(name: string, number: number): void {
    let source = this.#sources.get(name);
    if (source === undefined) {
      source = { written: 0, accounted: 0, gap: 0, isActive: true };
      this.#sources.set(detached(name), source);
    }
    if (number > source.written) source.written = number;
    const gap = source.written - ++source.accounted;
    if (gap < source.gap) source.gap = gap;
    source.isActive = true;
  }

  /** Counts the gaps that have lasted since the last call: the threads of HAProxy overtake each other. */
  settle(): void {
    for (const [name, source] of Array.from(this.#sources)) {
      const lost = Math.max(0, source.gap);
      this.lost += lost;
      source.accounted += lost;
      source.gap = source.written - source.accounted;
      // The sources that have been silent longest come first.
      if (source.isActive && this.#sources.delete(name)) this.#sources.set(name, source);
      source.isActive = false;
    }
    for (const name of this.#sources.keys().take(Math.max(0, this.#sources.size - MOST_SOURCES)))
      this.#sources.delete(name);
  }

  /** Notes that a reader has seen the counts. @throws Error if the file cannot be written */
  reported(): void {
    const accounted = Object.fromEntries([...this.#sources].map(([name, one]) => [name, one.accounted]));
    const text = JSON.stringify({ format: 1, accounted });
    if (text !== this.#stored) writeFileSync(this.#file, text);
    this.#stored = text;
  }
}

function stored(file: string): Record<string, number> {
  try {
    return storedSchema.parse(JSON.parse(readFileSync(file, 'utf8'))).accounted;
  } catch {
    // All earlier records of the running workers then count as lost.
    return {};
  }
}
