import { createHash } from 'node:crypto';
import { glob, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isSource, packageRoot } from './package-root.ts';
import { packageVersion } from './version.ts';

/** The folders of the running code (sources or build) and of the shipped libraries. */
const sources = '{core,agent,cli,lib/*,plugins/*}/src/**/*.ts';
const FILES = [isSource ? sources : 'dist/program/*.js', 'chart/libraries/*.yaml'];

/**
 * The version and a hash of the program's files. The hash is the same on every architecture.
 */
export async function buildFacts(): Promise<{ readonly version: string; readonly sourceHash: string }> {
  const paths: string[] = [];
  for await (const path of glob(FILES, { cwd: packageRoot })) {
    if (!path.includes('node_modules') && !/\.test\.[jt]s$/.test(path)) paths.push(path);
  }
  const hash = createHash('sha256');
  for (const path of paths.toSorted()) {
    const content = await readFile(join(packageRoot, path));
    hash.update(`${path}\0${content.byteLength}\0`).update(content);
  }
  return { version: packageVersion, sourceHash: hash.digest('hex') };
}
