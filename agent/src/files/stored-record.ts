import { copyFileSync, readFileSync } from 'node:fs';
import type { Log } from '@haptic/core/contract';
import type { z } from 'zod';
import { AppendedFile } from './appended-file.ts';
import type { Durability } from './durable.ts';

/** Version of all files that the agent and the supervisor keep. A record without a `format` has version 1. */
export const FORMAT = 1;

export type StoredRecord<T> = { readonly value: T } | { readonly problem: string };

/** Reads one JSON record, or says why it cannot be read. */
export function parseRecord<S extends z.ZodType>(text: string, schema: S): StoredRecord<z.output<S>> {
  let record: unknown;
  try {
    record = JSON.parse(text);
  } catch {
    return { problem: 'it is not JSON' };
  }
  const { format = FORMAT } = (record ?? {}) as { readonly format?: unknown };
  if (format !== FORMAT) return { problem: `it has format ${String(format)}, expected ${FORMAT}` };
  const parsed = schema.safeParse(record);
  if (parsed.success) return { value: parsed.data };
  const [issue] = parsed.error.issues;
  return { problem: `${issue?.path.join('.') || 'the record'}: ${issue?.message ?? 'broken'}` };
}

/** Serialises a record with its format. Versions before the format was introduced ignore the field. */
export function recordText(record: object): string {
  return JSON.stringify({ format: FORMAT, ...record });
}

/** Reports a file that cannot be read, and keeps a copy of it: the original is going to be overwritten. */
export function keepUnreadable(path: string, problem: string, log: Log | undefined): void {
  const copy = `${path}.unreadable`;
  log?.error({ path, problem, copy }, 'cannot read a stored file; a copy is kept');
  try {
    copyFileSync(path, copy);
  } catch (error) {
    log?.error({ err: error, copy }, 'cannot keep a copy of an unreadable file');
  }
}

/** Size in bytes below which the file is never compacted to its last record. */
const LONGEST = 64 * 1024;
const MOST_RECORDS = 8;

interface LastRecordOptions<S extends z.ZodObject> {
  readonly path: string;
  readonly schema: S;
  readonly durability: Durability;
  readonly log?: Log | undefined;
}

/**
 * A small record that changes often. Each version is appended as a line, and the last whole line counts. Replacing the file each time would
 * take milliseconds: file systems flush a file that replaces another one.
 */
export class LastRecord<S extends z.ZodObject> {
  readonly #options: LastRecordOptions<S>;
  readonly #file: AppendedFile;

  constructor(options: LastRecordOptions<S>) {
    this.#options = options;
    this.#file = new AppendedFile(options.path, options.durability);
  }

  /** The last record; undefined when there is none, or it cannot be read. */
  read(): z.output<S> | undefined {
    const { path, schema, log } = this.#options;
    let text: string;
    try {
      text = readFileSync(path, 'utf8');
    } catch {
      return undefined;
    }
    const end = text.lastIndexOf('\n');
    if (end === -1) return undefined;
    const record = parseRecord(text.slice(text.lastIndexOf('\n', end - 1) + 1, end), schema);
    if ('value' in record) return record.value;
    keepUnreadable(path, record.problem, log);
    return undefined;
  }

  /** @throws when the record cannot be written; then the previous record counts. */
  write(record: z.output<S>): void {
    const line = `${recordText(record)}\n`;
    if (this.#file.size > Math.max(LONGEST, MOST_RECORDS * line.length)) this.#file.replace(line);
    else this.#file.append(line);
  }
}
