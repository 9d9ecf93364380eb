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
  const file = (name: string, lines: readonly (string | 0 | undefined)[]): string[] => {
    if (!lines.some(Boolean)) return [];
    const path = resolve(folder, name);
    writeFileSync(path, `${['global', ...lines.filter(Boolean)].join('\n    ')}\n`);
    return [path];
  };
  const before = file('defaults.cfg', [
    threads && `nbthread ${threads}`,
    // For frontends that hand their connections to another one.
    connections && `setenv HAPTIC_HALF_MAXCONN ${Math.ceil(connections / 2)}`,
  ]);
  const after = file(CONNECTIONS_FILE, [connections && `maxconn ${connections}`]);
  return [...before, MAIN_CONFIG, ...after].flatMap((path) => ['-f', path]);
}
