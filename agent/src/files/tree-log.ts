import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Log } from '@haptic/core/contract';
import { z } from 'zod';
import { chunkParts, digestSchema, expandChunks, LIMITS } from '../protocol/index.ts';
import { AppendedFile } from './appended-file.ts';
import type { Durability } from './durable.ts';
import { FileTable } from './file-table.ts';
import { keepUnreadable, parseRecord, recordText } from './stored-record.ts';
import type { Tree, TreeRecord } from './tree.ts';

/** The process that created a file tree. Each process has its own log of trees. */
export type Maker = 'agent' | 'supervisor';

const fileSchema = z.object({
  path: z.string(),
  digest: digestSchema,
  size: z.int(),
  kind: z.string(),
  reloadOnChange: z.boolean(),
});

/** One log line: a file tree, stored as its difference from an earlier tree. */
const lineSchema = z.object({
  id: z.string(),
  from: z.string().nullable(),
  planId: z.string().nullable(),
  textId: z.string(),
  binds: z.array(z.string()),
  files: z.array(fileSchema),
  removed: z.array(z.string()),
  plan: z.array(z.union([z.string(), z.tuple([z.int(), z.int()])])),
  needsLoad: z.boolean(),
  touchesWorker: z.boolean(),
  restoreTo: z.string().nullable(),
});
type TreeLine = z.output<typeof lineSchema>;

/** The log is compacted once it exceeds this many bytes and has doubled in size since the last compaction. */
const LONGEST = 256 * 1024;

export interface TreeLogOptions {
  readonly baseDir: string;
  readonly maker: Maker;
  readonly durability: Durability;
  readonly log?: Log | undefined;
}

/**
 * An append-only log of the file trees that one process created. Each line holds the difference from the tree before,
 * so that its size depends only on the changed files. A tree is complete when its line is written and its folder has
 * its final name.
 */
export class TreeLog {
  readonly #file: AppendedFile;
  readonly #path: string;
  readonly #log: Log | undefined;
  #records = new Map<string, TreeRecord>();
  #last: Pick<Tree, 'id' | 'record'> | undefined;
  /** The log's size in bytes after the last compaction. */
  #baseline = 0;
  #seen = '';
  /** Why a line cannot be read. The next `add` rewrites the log. */
  #problem: string | undefined;

  constructor({ baseDir, maker, durability, log }: TreeLogOptions) {
    this.#path = join(baseDir, `trees-${maker}.log`);
    this.#log = log;
    this.#file = new AppendedFile(this.#path, durability);
    this.#read();
  }

  /** The record of a file tree. Rereads the log for an unknown id, since the agent and the supervisor read each other's logs. */
  get(id: string): TreeRecord | undefined {
    if (!this.#records.has(id)) this.#read();
    return this.#records.get(id);
  }

  /** Appends a file tree to the log. @param alive The trees to keep if the log is too long or damaged and must be rewritten. */
  add(id: string, record: TreeRecord, alive: () => readonly Tree[]): void {
    const text = `${recordText(lineOf(id, record, this.#last))}\n`;
    const isShort = this.#file.size + text.length <= Math.max(LONGEST, 2 * this.#baseline);
    if (isShort && this.#problem === undefined) this.#file.append(text);
    else this.#rewrite([...alive(), { id, record }]);
    this.#records.set(id, record);
    this.#last = { id, record };
    this.#seen = this.#stamp();
  }

  forget(id: string): void {
    this.#records.delete(id);
  }

  #rewrite(trees: readonly Pick<Tree, 'id' | 'record'>[]): void {
    if (this.#problem !== undefined) keepUnreadable(this.#path, this.#problem, this.#log);
    const lines = trees.map(({ id, record }, at) => recordText(lineOf(id, record, trees[at - 1])));
    this.#file.replace(`${lines.join('\n')}\n`);
    this.#baseline = this.#file.size;
    this.#problem = undefined;
  }

  #read(): void {
    const seen = this.#stamp();
    if (seen === this.#seen) return;
    this.#seen = seen;
    const before = this.#problem;
    this.#problem = undefined;
    this.#last = undefined;
    this.#records = new Map<string, TreeRecord>();
    for (const row of rowsOf(this.#path)) {
      const line = parseRecord(row, lineSchema);
      if ('problem' in line) this.#problem ??= line.problem;
      else this.#take(line.value);
    }
    if (this.#problem !== undefined && before === undefined)
      this.#log?.error({ path: this.#path, problem: this.#problem }, 'cannot read the record of a file tree');
  }

  #take(line: TreeLine): void {
    const record = recordOf(line, line.from === null ? undefined : this.#records.get(line.from));
    if (record === undefined) return;
    this.#records.set(line.id, record);
    this.#last = { id: line.id, record };
  }

  /** A fingerprint of the log file that changes with every write. */
  #stamp(): string {
    const stats = statSync(this.#path, { throwIfNoEntry: false });
    return stats === undefined ? '' : `${stats.ino} ${stats.size} ${stats.mtimeMs}`;
  }
}

function lineOf(
  id: string,
  { files, plan, ...record }: TreeRecord,
  from: Pick<Tree, 'id' | 'record'> | undefined,
): TreeLine {
  const known = from?.record.files ?? FileTable.of([]);
  const paths = files.differences(known);
  return {
    id,
    from: from?.id ?? null,
    ...record,
    binds: [...record.binds],
    files: paths.flatMap((path) => files.get(path) ?? []),
    removed: paths.filter((path) => files.get(path) === undefined),
    plan: chunkParts(plan, from?.record.plan ?? []),
  };
}

function recordOf(line: TreeLine, from: TreeRecord | undefined): TreeRecord | undefined {
  if (from === undefined && line.from !== null) return undefined;
  const { id: _id, from: _from, files, removed, plan, ...rest } = line;
  const chunks = expandChunks(plan, from?.plan ?? [], LIMITS.files);
  if (chunks === undefined) return undefined;
  return { ...rest, files: from?.files.with(files, removed) ?? FileTable.of(files), plan: chunks };
}

/** Whole lines only: a killed process may have left half a line. */
function rowsOf(path: string): readonly string[] {
  try {
    return readFileSync(path, 'utf8').split('\n').slice(0, -1);
  } catch {
    return [];
  }
}
