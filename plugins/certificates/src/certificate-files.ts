import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { FILES, type Texts } from './side-certificate.ts';

/** Write the CA bundle first, so that a certificate is never presented before its CA is trusted. */
const ORDER = [FILES.ca, FILES.key, FILES.cert];

/** Writes a Secret's CA bundle, key and certificate to files, where they differ. Plugins that read them wait until all three match. */
export async function writeFiles(folder: string, texts: Texts): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  for (const name of ORDER) {
    const path = join(folder, name);
    if ((await readFile(path, 'utf8').catch(() => undefined)) === texts[name]) continue;
    await writeFile(`${path}.new`, texts[name]!, { mode: 0o600 });
    await rename(`${path}.new`, path);
  }
}

/** The files of an earlier process in this folder; a missing one is an empty text. */
export async function readFiles(folder: string): Promise<Texts> {
  const texts = ORDER.map(async (name) => [name, await readFile(join(folder, name), 'utf8').catch(() => '')]);
  return Object.fromEntries(await Promise.all(texts)) as Texts;
}
