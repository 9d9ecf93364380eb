import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** The key `validationTests` of a library, up to the next key. */
const TESTS = /^validationTests:\n(?:(?:[ #].*)?\n)*/m;

/** Copies a package, and removes the validation tests from its libraries. */
export async function writeLeanCopy(from: string, to: string): Promise<void> {
  for (const name of ['dist', 'chart', 'package.json'])
    await cp(join(from, name), join(to, name), { recursive: true, dereference: true });
  for (const name of await readdir(join(to, 'chart/libraries'))) {
    const path = join(to, 'chart/libraries', name);
    await writeFile(path, (await readFile(path, 'utf8')).replace(TESTS, ''));
  }
}
