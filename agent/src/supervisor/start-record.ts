import { z } from 'zod';
import { readFileSync } from 'node:fs';
import { replaceFile, unlinkIfThere } from '../files/durable.ts';
import { parseRecord, recordText } from '../files/stored-record.ts';

/** The running HAProxy, stored in the socket folder. Read by the agent, the next supervisor and the clean-up script. */
const startRecordSchema = z.object({
  /** Pid of the master process, and process group of all workers. */
  master: z.int().min(2),
  /** Parent process of the supervisor. Only a supervisor with the same parent adopts this HAProxy. */
  parent: z.int(),
  /** Id of the loaded file tree; null while HAProxy starts, and afterwards if an apply replaced the tree during the start. */
  treeId: z.string().nullable(),
});
export type StartRecord = z.output<typeof startRecordSchema>;

export function readStartRecord(path: string): StartRecord | undefined {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
  const record = parseRecord(text, startRecordSchema);
  return 'value' in record ? record.value : undefined;
}

export function writeStartRecord(path: string, record: StartRecord): void {
  replaceFile(path, recordText(record), 'process');
}

export function removeStartRecord(path: string): void {
  unlinkIfThere(path);
}
