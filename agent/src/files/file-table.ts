import { crc32 } from 'node:zlib';
import {
  fileSetDigest,
  sumOf,
  withFile,
  withoutFile,
  type FileFacts,
  type FileSetSum,
} from '../protocol/index.ts';
import { parents } from './path-rules.ts';

const BUCKETS = 128;

/** A hash bucket of the table: the files whose paths hash alike. */
type Bucket = ReadonlyMap<string, FileFacts>;

const EMPTY: Bucket = new Map();

/** The files of a set by path, in no order. Immutable: a changed set is a new table that shares the unchanged buckets. */
export class FileTable implements Iterable<FileFacts> {
  readonly #buckets: Bucket[];
  /** By folder, the number of files below it. */
  readonly #folders: Map<string, number>;
  #size: number;
  #sum: FileSetSum | undefined;

  private constructor(base?: FileTable) {
    this.#buckets = base === undefined ? Array.from({ length: BUCKETS }, () => EMPTY) : [...base.#buckets];
    this.#folders = new Map(base && base.#folders);
    this.#size = base?.size ?? 0;
    this.#sum = base && base.#sum;
  }

  static of(files: Iterable<FileFacts>): FileTable {
    return new FileTable().with(files);
  }

  /** All folders that hold a file, at any depth. */
  get folders(): string[] {
    return [...this.#folders.keys()];
  }

  get size(): number {
    return this.#size;
  }

  /** The digest of the file set. The first call hashes every entry; tables derived later update it incrementally. */
  get digest(): string {
    this.#sum ??= sumOf(this);
    return fileSetDigest(this.#sum);
  }

  get(path: string): FileFacts | undefined {
    return this.#buckets[crc32(path) % BUCKETS]!.get(path);
  }

  *[Symbol.iterator](): Iterator<FileFacts> {
    for (const bucket of this.#buckets) yield* bucket.values();
  }

  /** Whether `path` is a folder with at least one file, at any depth, for which `counts` returns true. */
  hasFolder(path: string, counts: (path: string) => boolean): boolean {
    if (!this.#folders.has(path)) return false;
    return [...this].some((file) => file.path.startsWith(`${path}/`) && counts(file.path));
  }

  /** A table with these files added or replaced, and others removed. */
  with(files: Iterable<FileFacts>, removed: Iterable<string> = []): FileTable {
    const table = new FileTable(this);
    const copies: Map<string, FileFacts>[] = [];
    const put = (path: string, file?: FileFacts): void => {
      const index = crc32(path) % BUCKETS;
      const bucket = (copies[index] ??= new Map(this.#buckets[index]));
      table.#buckets[index] = bucket;
      table.#count(path, bucket.get(path), file);
      if (file === undefined) bucket.delete(path);
      else bucket.set(path, file);
    };
    for (const path of removed) put(path);
    for (const file of files) put(file.path, plain(file));
    return table;
  }

  #count(path: string, old: FileFacts | undefined, file: FileFacts | undefined): void {
    if (this.#sum !== undefined && old !== undefined) this.#sum = withoutFile(this.#sum, old);
    if (this.#sum !== undefined && file !== undefined) this.#sum = withFile(this.#sum, file);
    const more = Number(file !== undefined) - Number(old !== undefined);
    if (more === 0) return;
    this.#size += more;
    for (const folder of parents(path)) {
      const count = (this.#folders.get(folder) ?? 0) + more;
      if (count === 0) this.#folders.delete(folder);
      else this.#folders.set(folder, count);
    }
  }

  /** Sorted paths of the files that differ. */
  differences(other: FileTable): string[] {
    const paths: string[] = [];
    this.#buckets.forEach((own, index) => {
      const others = other.#buckets[index]!;
      if (own === others) return;
      own.forEach((file, path) => sameFile(file, others.get(path)) || paths.push(path));
      others.forEach((_, path) => own.has(path) || paths.push(path));
    });
    return paths.toSorted();
  }
}

function sameFile(a: FileFacts | undefined, b: FileFacts | undefined): boolean {
  if (a === b || a === undefined || b === undefined) return a === b;
  return (
    a.digest === b.digest && a.kind === b.kind && a.reloadOnChange === b.reloadOnChange && a.size === b.size
  );
}

/** Copies only a file's metadata, so that the table does not retain the content from the apply request. */
function plain({ path, digest, size, kind, reloadOnChange }: FileFacts): FileFacts {
  return { path, digest, size, kind, reloadOnChange };
}
