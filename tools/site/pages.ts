import { globSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { DefaultTheme } from 'vitepress';

export const root = join(import.meta.dirname, '../..');

/** The index of the manual: the first page of the site, and the source of its navigation. */
export const INDEX = 'docs/README.md';

/** Pages that stand outside the folders of `docs`, with their places on the site. */
const PLACED: Readonly<Record<string, string>> = {
  [INDEX]: 'index.md',
  'README.md': 'start/what-is-haptic.md',
  'ARCHITECTURE.md': 'project/architecture.md',
  'CHANGELOG.md': 'project/changelog.md',
  'CONTRIBUTING.md': 'project/contributing.md',
  'SECURITY.md': 'project/security.md',
};

/** The place on the site of each Markdown file. The other files directly in `docs` only lead from a released name to a page. */
export const places: ReadonlyMap<string, string> = new Map([
  ...Object.entries(PLACED),
  ...globSync('docs/*/**/*.md', { cwd: root })
    .toSorted()
    .map((file) => [file, file.slice('docs/'.length)] as const),
]);

/** The page that a path of the repository leads to. A folder leads to its first page. */
export function pageAt(path: string): string | undefined {
  if (path.replace(/\/$/, '') === 'docs') return INDEX;
  const folder = posix.join(path, '/');
  return places.has(path) ? path : [...places.keys()].find((file) => file.startsWith(folder));
}

const read = (file: string): string => readFileSync(join(root, file), 'utf8');
const linkTo = (file: string): string => `/${places.get(file)}`;

/**
 * The navigation: a section for each `##` of the index, a group for each `###`, and an item for each link. A page that the index lacks
 * joins the section that has its folder, so no page is out of reach.
 */
export function sidebar(): DefaultTheme.SidebarItem[] {
  const sections: { text: string; collapsed: boolean; items: DefaultTheme.SidebarItem[] }[] = [];
  const sectionOfFolder = new Map<string, DefaultTheme.SidebarItem[]>();
  const unlisted = new Set(places.keys()).difference(new Set([INDEX]));
  const folderOf = (file: string): string => places.get(file)!.split('/')[0]!;
  const itemOf = (file: string, text = /^# (.*)/m.exec(read(file))?.[1] ?? file) => {
    unlisted.delete(file);
    return { text: text.replaceAll('`', ''), link: linkTo(file) };
  };

  let items: DefaultTheme.SidebarItem[] = [];
  for (const [, level, heading, text, target] of read(INDEX).matchAll(
    /^(###?) (.*)|^- \[(.*?)\]\((.*?)\)/gm,
  )) {
    if (heading !== undefined) {
      items = [];
      if (level === '##') sections.push({ text: heading, collapsed: true, items });
      else sections.at(-1)!.items.push({ text: heading, items });
      continue;
    }
    const path = posix.join('docs', target!);
    const below = [...unlisted].filter((file) => file.startsWith(posix.join(path, '/')));
    if (places.has(path)) {
      items.push(itemOf(path, text));
      if (!sectionOfFolder.has(folderOf(path))) sectionOfFolder.set(folderOf(path), sections.at(-1)!.items);
    } else items.push({ text: text!, collapsed: true, items: below.map((file) => itemOf(file)) });
  }
  for (const file of unlisted) (sectionOfFolder.get(folderOf(file)) ?? items).push(itemOf(file));
  return sections;
}
