import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineConfig } from 'vitepress';
import { markdownOptions } from './markdown.ts';
import { INDEX, pageAt, places, root, sidebar } from './pages.ts';

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };

/** Files and folders that are not on the site. */
const others = globSync(['*', 'docs/*'], { cwd: root }).filter((path) => pageAt(path) === undefined);

const hero = {
  name: 'HAPTIC',
  text: 'A HAProxy ingress controller',
  tagline:
    'For Ingress and Gateway API. The whole configuration is a template, and a real HAProxy checks it.',
  actions: [
    { theme: 'brand', text: 'Try it in five minutes', link: '/start/laptop' },
    { theme: 'alt', text: 'What HAPTIC is', link: '/start/what-is-haptic' },
  ],
};

export default defineConfig({
  title: 'HAPTIC',
  description: 'The manual of HAPTIC, a HAProxy ingress controller for Kubernetes',
  // The site works under any path.
  base: './',
  srcDir: root,
  srcExclude: others,
  rewrites: (file) => places.get(file) ?? file,
  cacheDir: join(root, 'node_modules/.cache/site'),
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  // links.ts checks them, with their anchors.
  ignoreDeadLinks: true,
  markdown: markdownOptions(process.env['SITE_SOURCE']),
  transformPageData({ filePath, frontmatter }) {
    if (filePath === INDEX) Object.assign(frontmatter, { layout: 'home', hero });
  },
  vite: { logLevel: 'error' },
  themeConfig: {
    nav: [
      { text: 'Start', link: '/start/laptop', activeMatch: '^/start/' },
      { text: 'Guides', link: '/guides/hosts-and-paths', activeMatch: '^/guides/' },
      { text: 'Operate', link: '/operate/install', activeMatch: '^/operate/' },
      { text: 'Reference', link: '/reference/annotations/haptic', activeMatch: '^/reference/' },
      { text: version, link: '/project/changelog' },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        // Records of decisions and of changes would come before the pages that say what holds.
        _render: (text, env, md) =>
          /decisions\/|changelog|index\.md/i.test(env.relativePath) ? '' : md.renderAsync(text, env),
        miniSearch: {
          searchOptions: {
            combineWith: 'AND',
            boostDocument: (id) => (/guides\/|start\//.test(String(id)) ? 2 : 1),
          },
        },
      },
    },
  },
});
