import { existsSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { renderMermaidSVG } from 'beautiful-mermaid';
import type { MarkdownEnv, MarkdownOptions, MarkdownRenderer } from 'vitepress';
import { INDEX, pageAt, places, root } from './pages.ts';

/** The pages are written for GitHub. These options give them the same meaning in VitePress, and add tabs and diagrams. */
export function markdownOptions(source: string | undefined): MarkdownOptions {
  return {
    attrs: false,
    emoji: false,
    linkify: false,
    anchor: { slugify: anchorOf },
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-high-contrast' },
    languageAlias: { haproxy: 'ssh-config' },
    codeTransformers: [
      {
        // The button copies the commands of a session without their answers.
        line(node, number) {
          if (this.options.lang !== 'shell') return;
          const lines = this.source.split('\n');
          if (!lines[number - 1]!.startsWith('$ ') && !lines[number - 2]?.endsWith('\\'))
            this.addClassToHast(node, 'vp-copy-ignore');
        },
      },
    ],
    config(md) {
      md.core.ruler.push('pages', (state) => {
        const { realPath, path } = state.env as MarkdownEnv;
        const file = relative(root, realPath ?? path ?? root);
        // The site's first page has a title and an introduction of its own.
        if (file === INDEX)
          state.tokens.splice(
            0,
            state.tokens.findIndex(({ tag }) => tag === 'h2'),
          );
        if (places.has(file)) for (const { children } of state.tokens) relink(children ?? [], file, source);
        // VitePress copies without the prompt only for this name.
        for (const token of state.tokens) if (token.info === 'console') token.info = 'shell';
        state.tokens = withTabs(state.tokens, (type, nesting) => new state.Token(type, 'div', nesting));
      });
      literalText(md);
      diagrams(md);
    },
  };
}

type Token = ReturnType<MarkdownRenderer['parse']>[number];

/** The anchor of a heading, as GitHub makes it. */
function anchorOf(heading: string): string {
  return heading
    .trim()
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

/** Links to pages lead to their places. Links to other files lead to `source`, the address of the repository's files, or become text. */
function relink(tokens: readonly Token[], file: string, source: string | undefined): void {
  for (const [index, token] of tokens.entries()) {
    const image = token.type === 'image' ? token.attrGet('src') : null;
    if (image !== null && !image.startsWith('.')) token.attrSet('src', `./${image}`);
    const href = token.type === 'link_open' ? token.attrGet('href') : null;
    if (href === null || /^(?:[a-z]+:|#)/.test(href)) continue;
    const [target = '', anchor] = href.split('#');
    const path = posix.join(posix.dirname(file), target);
    const hash = anchor === undefined ? '' : `#${anchor}`;
    const page = pageAt(path);
    if (page !== undefined) token.attrSet('href', `/${places.get(page)}${hash}`);
    else if (!existsSync(join(root, path))) continue;
    else if (source !== undefined) token.attrSet('href', `${source}/${path}${hash}`);
    else token.hidden = tokens.slice(index).find(({ type }) => type === 'link_close')!.hidden = true;
  }
}

const FORM = /^# (Ingress|Gateway API)\n/;

/** Two code blocks that begin with `# Ingress` and `# Gateway API` become tabs. */
function withTabs(tokens: readonly Token[], container: (type: string, nesting: 1 | -1) => Token): Token[] {
  const formAt = (index: number) =>
    tokens[index]?.type === 'fence' ? FORM.exec(tokens[index].content)?.[1] : undefined;
  const starts = new Set(
    tokens.keys().filter((index) => formAt(index) === 'Ingress' && formAt(index + 1) === 'Gateway API'),
  );
  return tokens.flatMap((token, index) => {
    if (!starts.has(index) && !starts.has(index - 1)) return token;
    token.info += ` [${formAt(index)}]`;
    token.content = token.content.replace(FORM, '');
    return starts.has(index)
      ? [container('container_code-group_open', 1), token]
      : [token, container('container_code-group_close', -1)];
  });
}

/** Vue would read `{{ x }}` as an expression, and `<NAME>` as a component. */
function literalText({ renderer, utils }: MarkdownRenderer): void {
  const escape = (text: string): string => utils.escapeHtml(text).replaceAll('{{', '&#123;&#123;');
  renderer.rules.text = (tokens, index) => escape(tokens[index]!.content);
  renderer.rules.code_inline = (tokens, index) => `<code>${escape(tokens[index]!.content)}</code>`;
  renderer.rules.html_inline = (tokens, index) => {
    const { content } = tokens[index]!;
    return /^<\/?[A-Z]/.test(content) ? escape(content) : content;
  };
}

/** Draws Mermaid blocks at build time, in the colours of the theme. `accTitle` is the text for screen readers. */
function diagrams({ renderer, utils }: MarkdownRenderer): void {
  const fence = renderer.rules.fence!;
  renderer.rules.fence = (tokens, index, ...rest) => {
    const { info, content } = tokens[index]!;
    if (info !== 'mermaid') return fence(tokens, index, ...rest);
    const title = /^\s*accTitle: (.*)/m.exec(content)?.[1];
    if (title === undefined)
      throw new Error(`this diagram needs a line "accTitle: what it shows":\n${content}`);
    const svg = renderMermaidSVG(content.replaceAll(/^\s*acc(?:Title|Descr):.*\n/gm, ''), {
      transparent: true,
      padding: 8,
      layerSpacing: 26,
    })
      // The styles would load a font from another site. theme/style.css has the colours.
      .replace(/<style>[\s\S]*?<\/style>/, '')
      .replace(/ style="[^"]*"/, '');
    return `<div class="diagram" role="img" aria-label="${utils.escapeHtml(title)}" v-pre>${svg}</div>\n`;
  };
}
