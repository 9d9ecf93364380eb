import type { MapOperation } from '@haptic/core/contract';
import { command, CommandRefused, type Command } from '../haproxy/command.ts';

export function mapAdd(map: string, key: string, value: string): Command {
  return command(['add', 'map', map, key, value]);
}

export function mapSet(map: string, key: string, value: string): Command {
  return command(['set', 'map', map, key, value]);
}

export function mapDel(map: string, key: string): Command {
  return command(['del', 'map', map, key]);
}

/** Creates an empty version of a map; `preparedVersion` reads its number from the reply. */
export function prepareMap({ map }: Extract<MapOperation, { op: 'map.replace' }>): Command {
  return command(['prepare', 'map', map], /^New version created: \d+$/);
}

export function preparedVersion(reply = ''): string {
  return reply.slice(reply.lastIndexOf(' ') + 1);
}

/** Fills the prepared version with the lines of the map file, in their order, and makes it the current one. */
export function fillMap(map: string, version: string, text: string, bytes: number): Command[] {
  const at = `@${version}`;
  const lines = linesOf(text);
  const fill = payloads(lines, bytes).map((payload) => ({ ...command(['add', 'map', at, map]), payload }));
  return [...fill, ...clearingCache(map, lines[0]), command(['commit', 'map', at, map])];
}

/**
 * Works around HAProxy's pattern cache. Cached misses are cleared only when a commit deletes an entry of the old map
 * version, so they would survive if the old version is empty. Adding the first new line to the old version gives the
 * commit an entry to delete.
 */
function clearingCache(map: string, line: string | undefined): Command[] {
  if (line === undefined) return [];
  const end = line.indexOf(' ');
  return [mapAdd(map, line.slice(0, end), line.slice(end + 1))];
}

function linesOf(text: string): string[] {
  const lines = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  // In a payload HAProxy joins a line without a value with the next one, and keeps trailing blanks, which it drops in a file.
  const broken = lines.find((line) => !/^\S+ \S(?:.*\S)?$/.test(line));
  if (broken !== undefined)
    throw new CommandRefused(
      `expected a key and a value in the map line ${JSON.stringify(broken.slice(0, 200))}`,
    );
  return lines;
}

/** Splits lines into payloads of at most `bytes`. */
function payloads(lines: readonly string[], bytes: number): string[] {
  const parts: string[] = [];
  let part = '';
  let size = 0;
  for (const line of lines) {
    const length = Buffer.byteLength(line) + 1;
    if (size + length > bytes && part !== '') {
      parts.push(part);
      part = '';
      size = 0;
    }
    part += `${line}\n`;
    size += length;
  }
  return part === '' ? parts : [...parts, part];
}
