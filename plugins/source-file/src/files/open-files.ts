import { readdirSync, readFileSync, readlinkSync, statSync, type BigIntStats } from 'node:fs';
import { setImmediate as turn } from 'node:timers/promises';

const WRITE_MODES = 3;
/** Tolerance for file timestamps, which lag slightly behind the clock. */
const CLOCK_MS = 20;

interface Scan {
  readonly begun: number;
  /** Files that a process had open for writing. */
  readonly written: ReadonlySet<string>;
}

let last: Scan = { begun: 0, written: new Set() };

/**
 * Whether a process has a file open for writing, as far as `/proc` shows it: processes of other users and of other machines stay unseen.
 * Scanning `/proc` is slow, so the last scan is reused if it found no writer of the file and the file has not changed since.
 */
export async function isOpenForWriting(file: BigIntStats): Promise<boolean> {
  const isKnown = last.begun > Number(file.ctimeMs) + CLOCK_MS && !last.written.has(identityOf(file));
  if (!isKnown) last = await scan();
  return last.written.has(identityOf(file));
}

function identityOf({ dev, ino }: BigIntStats): string {
  return `${dev}:${ino}`;
}

async function scan(): Promise<Scan> {
  const begun = Date.now();
  const written = new Set<string>();
  for (const process of namesIn('/proc').filter((name) => /^\d+$/.test(name))) {
    const folder = `/proc/${process}`;
    for (const descriptor of namesIn(`${folder}/fd`)) {
      try {
        if (isWritten(folder, descriptor))
          written.add(identityOf(statSync(`${folder}/fd/${descriptor}`, { bigint: true })));
      } catch {
        // The file descriptor was closed in the meantime.
      }
    }
    await turn();
  }
  return { begun, written };
}

function isWritten(folder: string, descriptor: string): boolean {
  // Sockets and pipes have no path.
  if (!readlinkSync(`${folder}/fd/${descriptor}`).startsWith('/')) return false;
  const [, flags = '0'] =
    /^flags:\s*(\d+)/m.exec(readFileSync(`${folder}/fdinfo/${descriptor}`, 'utf8')) ?? [];
  return (Number.parseInt(flags, 8) & WRITE_MODES) !== 0;
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
