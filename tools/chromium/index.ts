import { existsSync } from 'node:fs';
import { glob, mkdir, rm, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { cacheDirectory } from '../cache/cache-directory.ts';
import type { Run } from '../cache/command.ts';
import { withFileLock } from '../cache/file-lock.ts';
import { unpackPackages } from '../debian/unpack.ts';

const WANTED = { suite: 'bookworm', packages: ['chromium', 'chromium-common', 'fonts-dejavu-core'] };

const LAUNCHER = `#!/bin/sh
root=$(dirname "$(readlink -f "$0")")
lib=$(echo "$root"/usr/lib/*-linux-gnu) system=$(echo "$root"/lib/*-linux-gnu)
FONTCONFIG_FILE=$root/fonts.conf LD_LIBRARY_PATH=$system:$lib:$lib/pulseaudio:$root/usr/lib/chromium exec "$root/usr/lib/chromium/chromium" "$@"
`;

const FONTS = `<fontconfig>
  <dir prefix="relative">usr/share/fonts</dir>
  <cachedir prefix="xdg">fontconfig</cachedir>
  <alias><family>monospace</family><prefer><family>DejaVu Sans Mono</family></prefer></alias>
</fontconfig>
`;

/** The path of Chromium: the system's, else Debian's, which goes into the cache. @throws Error when it cannot be had */
export async function chromiumBinary(log: Run['log'] = () => undefined): Promise<string> {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const paths = ['chromium', 'google-chrome'].flatMap((name) => folders.map((folder) => join(folder, name)));
  return paths.find((path) => existsSync(path)) ?? (await debianChromium(log));
}

export async function debianChromium(log: Run['log']): Promise<string> {
  const root = join(cacheDirectory(), 'chromium', WANTED.suite);
  const launcher = join(root, 'chromium');
  await mkdir(dirname(root), { recursive: true });
  await withFileLock(`${root}.lock`, undefined, async (lock) => {
    if (existsSync(launcher)) return;
    await unpackPackages({ log, lock, signal: undefined }, WANTED, root);
    // Chromium starts itself again with the loader of this machine, which needs its own C library.
    for await (const path of glob('{,usr/}lib/*-linux-gnu/lib{c,m,dl,rt,pthread,resolv}.so*', { cwd: root }))
      await rm(join(root, path), { force: true });
    await writeFile(join(root, 'fonts.conf'), FONTS);
    await writeFile(launcher, LAUNCHER, { mode: 0o755 });
  });
  return launcher;
}
