import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { MAIN_CONFIG } from '@haptic/core/contract';
import { CONNECTIONS_FILE } from '../haproxy/master-socket.ts';
import type { Size } from './container-size.ts';

/**
 * Writes the size as configuration files, and returns HAProxy's arguments for all files. Their order lets the rendered configuration win:
 * HAProxy takes the last `nbthread`, and the first `maxconn`.
 */
export function configFiles({ threads, connections }: Size, folder: string): readonly string[] {
  const file = (name: string, keyword: string, value: number | undefined): string[] => {
    if (!value) return [];
    const path = resolve(folder, name);
    writeFileSync(path, `global\n    ${keyword} ${value}\n`);
    return [path];
  };
  const before = file('default-threads.cfg', 'nbthread', threads);
  const after = file(CONNECTIONS_FILE, 'maxconn', connections);
  return [...before, MAIN_CONFIG, ...after].flatMap((path) => ['-f', path]);
}
