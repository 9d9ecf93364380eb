import { closeSync, fsyncSync, openSync, renameSync, symlinkSync, unlinkSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';

/** `process`: writes survive the death of the process. `power`: they also survive a power cut. */
export type Durability = 'process' | 'power';

/** Writes a new file. An existing one is an error: it may be a hard link that another file tree shares. */
export function writeNew(path: string, content: Uint8Array, durability: Durability): void {
  const handle = openSync(path, 'wx', 0o600);
  try {
    writeAll(handle, content);
    if (durability === 'power') fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/** Writes at the position of the handle. */
export function writeAll(handle: number, content: Uint8Array): void {
  for (let at = 0; at < content.byteLength;) at += writeSync(handle, content, at);
}

/** Replaces a small file atomically: readers see the old text or the new one. */
export function replaceFile(path: string, text: string, durability: Durability): void {
  const temporary = temporaryName(path);
  try {
    writeNew(temporary, Buffer.from(text), durability);
    renameSync(temporary, path);
  } catch (error) {
    unlinkIfThere(temporary);
    throw error;
  }
  if (durability === 'power') syncPath(dirname(path));
}

/** Replaces a symbolic link atomically. */
export function replaceLink(path: string, target: string, durability: Durability): void {
  const temporary = temporaryName(path);
  symlinkSync(target, temporary);
  renameSync(temporary, path);
  if (durability === 'power') syncPath(dirname(path));
}

/** Flushes the entries of a folder, or the content of a file, to the disk. */
export function syncPath(path: string): void {
  const handle = openSync(path, 'r');
  try {
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

export function unlinkIfThere(path: string): void {
  try {
    unlinkSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}

const TEMPORARY = /\.\d+-[0-9a-f]{8}\.tmp$/;

/** Whether this is a temporary file of `replaceFile` or `replaceLink`; a killed process leaves one behind. */
export function isTemporary(name: string): boolean {
  return TEMPORARY.test(name);
}

/** A unique name in the same folder. */
function temporaryName(path: string): string {
  const random = Math.trunc(Math.random() * 0x1_0000_0000)
    .toString(16)
    .padStart(8, '0');
  return `${path}.${process.pid}-${random}.tmp`;
}
