import { statfsSync } from 'node:fs';
import type { Prelude } from '../protocol/index.ts';

/** Free disk space and inodes needed for folders, links and records, on top of an apply's files. */
const MARGIN = { bytes: 256 * 1024, files: 64 };

/** Whether the file system has room for these files. */
export function hasRoomFor(folder: string, { files, bytes }: Prelude['writes']): boolean {
  try {
    const { bavail, bsize, ffree, files: inodes } = statfsSync(folder);
    // Some file systems do not count inodes.
    return (
      (bavail - files) * bsize >= bytes + MARGIN.bytes && (inodes === 0 || ffree >= files + MARGIN.files)
    );
  } catch {
    return false;
  }
}
