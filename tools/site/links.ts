import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The links and images of a built site that lead to no file or no anchor, as `page: target`. Other sites are not asked. */
export function brokenLinks(folder: string): readonly string[] {
  const files = new Set(globSync('**/*.*', { cwd: folder }));
  const pages = new Map(
    [...files]
      .filter((file) => file.endsWith('.html'))
      .map((file) => [file, readFileSync(join(folder, file), 'utf8')]),
  );
  // One page for each target: the navigation is on all of them.
  const broken = new Map<string, string>();
  for (const [page, html] of pages) {
    for (const [, target = ''] of html.matchAll(/<(?:a|img) [^>]*?\b(?:href|src)="([^"]*)"/g)) {
      const { protocol, pathname, hash } = new URL(target, `site://site/${page}`);
      if (protocol !== 'site:') continue;
      const file = decodeURIComponent(pathname).replace(/\/$/, '/index.html').slice(1);
      const isThere =
        hash === ''
          ? files.has(file)
          : pages.get(file)?.includes(` id="${decodeURIComponent(hash.slice(1))}"`);
      if (!isThere) broken.set(file + hash, `${page}: ${target}`);
    }
  }
  return [...broken.values()];
}
