/** Released messages, charts and declarations name these pages as `docs/NAME.md`. Each name leads to the pages that have its content. */
const FORMER_NAMES: Readonly<Record<string, readonly string[]>> = {
  annotations: ['concepts/annotations', 'reference/annotations/haptic', 'extend/configuration'],
  configuration: ['reference/configuration'],
  errors: ['reference/errors'],
  features: ['concepts/features'],
  gateway: ['reference/gateway'],
  image: ['operate/image'],
  install: ['operate/install', 'operate/production'],
  metrics: ['reference/metrics', 'operate/alerts'],
  migrate: ['move/migrate'],
  'nginx-snippets': ['move/nginx-snippets', 'reference/rules'],
  performance: ['project/performance', 'operate/production'],
  plugins: ['extend/plugins'],
  routing: ['concepts/routing', 'extend/extension-points', 'project/haproxy'],
  settings: ['reference/settings'],
  templates: ['extend/templates'],
  tls: ['guides/https', 'concepts/tls'],
  upgrades: ['operate/upgrades', 'operate/preflight'],
  validation: ['concepts/validation'],
  validators: ['extend/validators'],
};

/** A signpost for each former name, by its path in docs. */
export function signposts(): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(FORMER_NAMES).map(([name, pages]) => [
      `${name}.md`,
      `# ${name}\n\n<!-- Written by \`npm run docs\`: releases point to this file. -->\n\nSee ${pages.map((page) => `[${page}](${page}.md)`).join(', ')}.\n`,
    ]),
  );
}
