import { globSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '../..');

/** The Lua sources and their tests, relative to the root. */
export function luaFiles(): readonly string[] {
  const exclude = ['**/node_modules', '**/dist'];
  return globSync('{plugins,examples,tools}/**/*.lua', { cwd: root, exclude }).sort();
}
