import { type BigIntStats, constants } from 'node:fs';
import { stat, open } from 'node:fs/promises';
import { Refused, formatProblem, type Clock, type Log, type Problem } from '@haptic/core/contract';
import { isOpenForWriting } from './open-files.ts';

/** How long a file must be unchanged before it is read: programs write in pieces. */
export const QUIET_MS = 8;
/** How long a file must be missing to count as deleted. It is often just being replaced. */
const ABSENT_QUIET_MS = 30;
/** A file that changes all the time is read after this wait. */
const LONGEST_WAIT_MS = 500;
/** How long a file that lost content, or is broken, must be unchanged: the rest is often about to be written. */
const INCOMPLETE_QUIET_MS = 500;
/** How long a file may look half-written. After that, a warning is logged or, if it has no earlier good content, it is read as it is. */
const PATIENCE_MS = 5_000;

/** Result of comparing one file, or all of them, with what was read before. */
export interface ScanResult {
  /** Whether the parsed content changed or, for a file that never parsed, its errors. */
  readonly changed: boolean;
  /** The file is being changed: compare again after so many milliseconds. */
  readonly waitMs?: number;
}

const UNCHANGED: ScanResult = { changed: false };
const CHANGED: ScanResult = { changed: true };

export interface Parsed<T> {
  readonly value: T;
  /** Problems of invalid parts. These parts are missing in `value`, or have their previous content there. */
  readonly problems: readonly Problem[];
  /** True if content is missing compared with the last version, which may mean that the file is only partly written. */
  readonly isSmaller: boolean;
}

export interface TrackedFileOptions<T> {
  /** Reads a file's text; `before` is its last good value. @throws Refused: the last good value stays. */
  readonly parse: (path: string, text: string, before: T | undefined) => Promise<Parsed<T>>;
  readonly log: Log;
  readonly clock: Clock;
}

/** The current content of a file, before it is accepted. */
interface Draft<T> {
  readonly stamp: string;
  /** True if the text ends in the middle of a line, which suggests a partly written file. */
  readonly isCut: boolean;
  readonly parsed: Partial<Parsed<T>> & Pick<Parsed<T>, 'problems'>;
}

/** One file with the last good value that was read from it. */
export class TrackedFile<T> {
  readonly #path: string;
  readonly #options: TrackedFileOptions<T>;
  /** Fingerprint (inode, size, times) of the file when its content was last accepted; undefined if the file must be read again. */
  #stamp: string | undefined;
  #value: T | undefined;
  #problems: readonly Problem[] = [];
  #waitingSince: number | undefined;
  #missingSince: number | undefined;
  #draft: Draft<T> | undefined;
  #unfinishedSince: number | undefined;
  #isReported = false;

  constructor(path: string, options: TrackedFileOptions<T>) {
    this.#path = path;
    this.#options = options;
  }

  get value(): T | undefined {
    return this.#value;
  }

  get problems(): readonly Problem[] {
    return this.#problems;
  }

  /** The file is missing, perhaps only while another program replaces it. */
  get missing(): boolean {
    return this.#missingSince !== undefined;
  }

  /** Compares the existing file with the last accepted content. */
  async present(stats: BigIntStats): Promise<ScanResult> {
    const wasMissing = this.missing;
    this.#missingSince = undefined;
    const stamp = stampOf(stats);
    if (this.#stamp === stamp) return wasMissing ? CHANGED : UNCHANGED;
    if (this.#draft?.stamp !== stamp) {
      const waitMs = this.#mustWait(stats);
      if (waitMs > 0) return { changed: false, waitMs };
      this.#draft = await this.#read();
      if (this.#draft === undefined) return { changed: false, waitMs: QUIET_MS };
    }
    if (await this.#isUnfinished(stats, this.#draft)) return { changed: false, waitMs: 100 };
    return this.#accept(this.#draft);
  }

  /** Handles a missing file. Returns undefined when it has been missing long enough to be forgotten. */
  absent(): ScanResult | undefined {
    const now = this.#options.clock.now();
    this.#missingSince ??= now;
    const left = ABSENT_QUIET_MS - (now - this.#missingSince);
    return left > 0 ? { changed: false, waitMs: Math.ceil(left) } : undefined;
  }

  /** Milliseconds until the file may be read: it was just written, and the program may not have finished. */
  #mustWait(stats: BigIntStats): number {
    const left = this.#quietLeft(stats, QUIET_MS);
    return left === 0 || this.#hasWaited() ? 0 : left;
  }

  #quietLeft({ ctimeMs }: BigIntStats, quietMs: number): number {
    const left = quietMs - (this.#options.clock.wall() - Number(ctimeMs));
    // Do not wait if the file's ctime is in the future: the clocks of the file system and of this machine differ.
    return left > quietMs ? 0 : Math.max(0, Math.ceil(left));
  }

  #hasWaited(): boolean {
    const now = this.#options.clock.now();
    this.#waitingSince ??= now;
    return now - this.#waitingSince >= LONGEST_WAIT_MS;
  }

  /** Undefined for a file that changed while it was read. */
  async #read(): Promise<Draft<T> | undefined> {
    let stamp = '';
    let isCut = false;
    try {
      const read = await readText(this.#path);
      if (read.stamp === undefined && !this.#hasWaited()) return undefined;
      stamp = read.stamp ?? '';
      isCut = read.text !== '' && !read.text.endsWith('\n');
      return { stamp, isCut, parsed: await this.#options.parse(this.#path, read.text, this.#value) };
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
      const unreadable = [{ where: this.#path, message: `cannot be read: ${String(error)}` }];
      return { stamp, isCut, parsed: { problems: error instanceof Refused ? error.problems : unreadable } };
    }
  }

  /**
   * Whether a program may still be writing the file. Lost content and errors are accepted only after the file has stopped
   * changing and no program has it open for writing.
   */
  async #isUnfinished(stats: BigIntStats, { parsed, isCut }: Draft<T>): Promise<boolean> {
    const isIncomplete =
      parsed.problems.length > 0 || (this.#value !== undefined && parsed.isSmaller === true);
    const isUnfinished =
      (isIncomplete && this.#quietLeft(stats, INCOMPLETE_QUIET_MS) > 0) ||
      ((isIncomplete || isCut) && ((await isOpenForWriting(stats)) || (await this.#hasChangedSince(stats))));
    if (!isUnfinished) {
      this.#unfinishedSince = undefined;
      this.#isReported = false;
      return false;
    }
    const { clock, log } = this.#options;
    this.#unfinishedSince ??= clock.now();
    if (clock.now() - this.#unfinishedSince < PATIENCE_MS) return true;
    if (this.#value === undefined) return false;
    if (!this.#isReported)
      log.warn({ path: this.#path }, 'file is still being written, its last good content stays');
    this.#isReported = true;
    return true;
  }

  /** Whether the file has changed since `stats`. Detects a writer that finished while `isOpenForWriting` was scanning `/proc`. */
  async #hasChangedSince(stats: BigIntStats): Promise<boolean> {
    if (this.#value === undefined) return false;
    const now = await stat(this.#path, { bigint: true }).catch(() => undefined);
    return now === undefined || stampOf(now) !== stampOf(stats);
  }

  #accept({ stamp, parsed }: Draft<T>): ScanResult {
    this.#stamp = stamp;
    this.#draft = undefined;
    this.#waitingSince = undefined;
    const isOther = this.#setProblems(parsed);
    if (parsed.value === undefined) return isOther && this.#value === undefined ? CHANGED : UNCHANGED;
    this.#value = parsed.value;
    return CHANGED;
  }

  /** Logs new problems once, and their end once. Returns whether the problems changed. */
  #setProblems({ problems, value }: Draft<T>['parsed']): boolean {
    const [before, now] = [this.#problems, problems].map((list) => list.map(formatProblem).join('\n'));
    this.#problems = problems;
    if (before === now) return false;
    const { log } = this.#options;
    const fields = { path: this.#path, problem: now };
    // Logged as a warning, so that the recovery is visible even when info messages are off.
    if (now === '') log.warn({ path: this.#path }, 'file is valid again');
    else if (value === undefined) log.error(fields, 'file is refused, its last good content stays');
    else log.error(fields, 'part of a file is refused, its last good content stays; the rest is used');
    return true;
  }
}

/** Larger files are refused: Kubernetes itself stores no object beyond 1.5 MiB. */
const LARGEST_FILE = 16 * 1024 * 1024;

interface ReadText {
  readonly text: string;
  /** Identifies the version that was read; undefined when the file changed meanwhile, so that the text may mix two versions. */
  readonly stamp: string | undefined;
}

function refuse(path: string, message: string): never {
  throw new Refused([{ where: path, message }]);
}

function decode(path: string, bytes: Uint8Array): string {
  try {
    // PowerShell writes UTF-16 with a byte order mark.
    const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8';
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return refuse(path, 'not UTF-8 text');
  }
}

/**
 * Reads a regular file whole.
 * @throws Refused for a file that is too large, no text or no file.
 */
async function readText(path: string): Promise<ReadText> {
  // Without O_NONBLOCK, opening a pipe that took the file's place would wait for a writer for ever.
  await using handle = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const before = await handle.stat({ bigint: true });
  if (!before.isFile()) refuse(path, 'not a regular file');
  if (before.size > LARGEST_FILE) {
    refuse(path, `${before.size} bytes are too many: the largest file that is read has ${LARGEST_FILE}`);
  }
  const bytes = await handle.readFile();
  const after = await handle.stat({ bigint: true });
  const stamp = stampOf(after);
  return { text: decode(path, bytes), stamp: stamp === stampOf(before) ? stamp : undefined };
}

/** A fingerprint that changes whenever a file's content may have. It includes the ctime, which programs cannot set. */
function stampOf({ dev, ino, size, mtimeNs, ctimeNs }: BigIntStats): string {
  return `${dev}:${ino}:${size}:${mtimeNs}:${ctimeNs}`;
}
