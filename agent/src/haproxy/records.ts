import { spawnSync } from 'node:child_process';
import { closeSync, constants, existsSync, fstatSync, openSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Layout } from '../protocol/index.ts';

/**
 * Opens the FIFO of `log fd@3`, and creates it if the other process of the pod has not. Each side opens it for reading and writing and
 * without blocking, so HAProxy never waits and never loses its reader. Unlike a ring, it also gets the requests of a replaced worker.
 * @throws Error if there is no FIFO
 */
export function openRecords({ workerSocket }: Pick<Layout, 'workerSocket'>): number {
  const path = join(dirname(workerSocket), 'records.fifo');
  // Node.js cannot create a FIFO. The PATH may hold only HAProxy.
  const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/bin:/bin` };
  if (!existsSync(path)) spawnSync('mkfifo', ['-m', '600', path], { env, stdio: 'ignore' });
  const descriptor = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  if (fstatSync(descriptor).isFIFO()) return descriptor;
  closeSync(descriptor);
  throw new Error(`${path} is not a FIFO`);
}

/** The descriptor that HAProxy gets as number 3. Without the FIFO it discards, or records would go into one of HAProxy's own descriptors. */
export function recordsForHaproxy(layout: Pick<Layout, 'workerSocket'>): number {
  try {
    return openRecords(layout);
  } catch {
    return openSync('/dev/null', 'w');
  }
}
