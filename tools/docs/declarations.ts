import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };

export const root = join(import.meta.dirname, '../..');

export interface Source {
  readonly path: string;
  readonly text: string;
}

let read: readonly Source[] | undefined;

/** The files of all packages, without tests. */
export function sources(): readonly Source[] {
  read ??= globSync(
    manifest.workspaces.map((folder) => `${folder}/src/**/*.ts`),
    { cwd: root },
  )
    .filter((path) => !path.endsWith('.test.ts'))
    .toSorted()
    .map((path) => ({ path, text: readFileSync(join(root, path), 'utf8') }));
  return read;
}

/** The same without the helpers for tests. */
export function productSources(): readonly Source[] {
  return sources().filter(({ path }) => !path.includes('/testing/'));
}

/** The comment that ends right above a position, or an empty text. */
export function commentAbove(text: string, at: number): string {
  const before = text.slice(0, at).replace(/ +$/, '');
  return before.endsWith('*/\n') ? before.slice(before.lastIndexOf('/**')) : '';
}

/** A comment without its stars and tags, in one line. */
export function commentText(comment: string): string {
  return comment
    .replaceAll(/^\/\*\*|\*\/\s*$|^ *\*(?!\/)/gm, '')
    .replace(/@\w+ [^]*/, '')
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/** The declaration of an interface with its comment, or an empty text if it is not in this file. */
export function declarationOf(type: string, text: string): string {
  const found = new RegExp(`^export interface ${/^\w+$/.test(type) ? type : '-'}\\b[^]*?^}`, 'm').exec(text);
  return found === null ? '' : `${commentAbove(text, found.index)}${found[0].replace('export ', '')}\n`;
}

/** The names that each import path of the npm package has at run time. */
export async function exportedNames(): Promise<ReadonlyMap<string, readonly string[]>> {
  const names = new Map<string, readonly string[]>();
  for (const [entry, { source }] of Object.entries(manifest.exports))
    names.set(join('haptic', entry), Object.keys((await import(join(root, source))) as object));
  return names;
}
