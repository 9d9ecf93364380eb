import { readFileSync } from 'node:fs';
import { readDocuments, Refused, type Position } from '@haptic/core/contract';

/**
 * The position of a field of the object that begins at `start`. The object is parsed again, so that no syntax tree stays in memory. Returns
 * `start` if the object is indented, as an item of a `List` is, or if the file cannot be read any more.
 */
export function fieldPosition(start: Position, field: readonly (string | number)[]): Position {
  if (field.length === 0 || start.column !== 1) return start;
  let lines: readonly string[];
  try {
    lines = readFileSync(start.file, 'utf8').split('\n');
  } catch {
    return start;
  }
  const [document] = readDocuments(start.file, lines.slice(start.line - 1).join('\n'));
  if (document === undefined || document instanceof Refused) return start;
  const found = document.locate(field, 'key');
  return { ...found, line: found.line + start.line - 1 };
}
