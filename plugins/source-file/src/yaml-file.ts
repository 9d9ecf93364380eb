import { setImmediate as turn } from 'node:timers/promises';
import { readDocuments, type Refused, type YamlDocument } from '@haptic/core/contract';

/** How long parsing runs before it yields to the event loop, so that a huge file cannot block it. Milliseconds. */
const SLICE_MS = 10;

export async function readFileDocuments(
  path: string,
  text: string,
): Promise<readonly (YamlDocument | Refused)[]> {
  const documents: (YamlDocument | Refused)[] = [];
  let since = performance.now();
  for (const document of readDocuments(path, text)) {
    documents.push(document);
    if (performance.now() - since < SLICE_MS) continue;
    await turn();
    since = performance.now();
  }
  return documents;
}
