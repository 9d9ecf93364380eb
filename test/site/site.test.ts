import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { beforeAll, describe, expect, test } from 'vitest';
import { brokenLinks } from '../../tools/site/links.ts';
import { places, root } from '../../tools/site/pages.ts';
import { serveSite } from '../../tools/site/serve.ts';
import { accessibilityProblems, chromiumPath, startBrowser } from '../browser/index.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { tempDir } from '../haproxy/temp-dir.ts';

const htmlOf = (place: string): string => place.replace(/\.md$/, '.html');
const all = [...places.values()].map(htmlOf);
/** One page of each kind: the index, a picture and a comparison, tabs, a diagram. */
const KINDS = ['index.html', 'start/what-is-haptic.html', 'guides/canary.html', 'concepts/deploy.html'];
const opened = process.env['HAPTIC_SOAK'] === '1' ? all : KINDS;
const DESK = { viewport: { width: 1360, height: 900 } };
const PHONE = { viewport: { width: 390, height: 800 } };
const LOOKS = [
  { ...DESK, colorScheme: 'light' },
  { ...PHONE, colorScheme: 'dark' },
] as const;

let folder: string;
let built: { readonly exitCode?: number | undefined; readonly stderr: string };

beforeAll(async () => {
  folder = await tempDir();
  const args = ['run', '--silent', 'docs:site', '--', `--out=${folder}`];
  built = await execa('npm', args, { cwd: root, env: { NODE_ENV: 'production' }, reject: false });
});

test('npm run docs:site builds every page, and all links and anchors have targets', async () => {
  expect(built.exitCode, built.stderr).toBe(0);
  expect(all.filter((page) => !existsSync(join(folder, page)))).toEqual([]);
  const navigation = await readFile(join(folder, 'guides/canary.html'), 'utf8');
  expect(all.filter((page) => page !== 'index.html' && !navigation.includes(`/${page}"`))).toEqual([]);
});

test('the check of links finds missing pages, anchors and pictures', async () => {
  const dir = await tempDir();
  const targets = [
    './a.html#here',
    '#here',
    'https://example.com/',
    './b.html',
    './a.html#there',
    '#nowhere',
  ];
  const links = targets.map((target) => `<a class="x" href="${target}">x</a>`).join('');
  await writeFile(join(dir, 'a.html'), `<h1 id="here"></h1>${links}<img src="c.png">`);
  expect(brokenLinks(dir)).toEqual([...targets.slice(3), 'c.png'].map((target) => `a.html: ${target}`));
});

describe.skipIf(chromiumPath === undefined)('the site in Chromium', () => {
  let browser: Browser;
  let url: string;

  beforeAll(async () => {
    const server = await serveSite(folder);
    onCleanup(() => server.close());
    url = server.url;
    browser = await startBrowser();
  });

  /** A window, with its errors and its requests to other sites. */
  async function window(options: BrowserContextOptions) {
    const page = await browser.newPage({ ...options, reducedMotion: 'reduce' });
    onCleanup(() => page.close());
    page.setDefaultTimeout(120_000);
    const faults: string[] = [];
    page.on('pageerror', (error) => faults.push(error.message));
    page.on('console', (message) => message.type() === 'error' && faults.push(message.text()));
    page.on('request', (request) => request.url().startsWith(url) || faults.push(request.url()));
    return { page, faults };
  }

  async function open(page: Page, path: string): Promise<void> {
    await page.goto(url + path);
    await page.waitForFunction('document.querySelector("#app").__vue_app__ !== undefined');
  }

  test.each(LOOKS)(
    'passes axe and fits $viewport.width pixels, $colorScheme',
    { timeout: 1_200_000 },
    async (look) => {
      const { page, faults } = await window(look);
      for (const path of opened) {
        await open(page, path);
        expect.soft(await accessibilityProblems(page), path).toEqual([]);
        expect
          .soft(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'), path)
          .toBe(true);
      }
      expect(faults).toEqual([]);
    },
  );

  test('search finds a guide, the chosen form stays, and the button copies commands only', async () => {
    const { page, faults } = await window({ ...DESK, permissions: ['clipboard-read', 'clipboard-write'] });
    await open(page, 'guides/https.html');
    await page.locator('.vp-code-group label', { hasText: 'Gateway API' }).first().click();
    await page.locator('.vp-code-group .active', { hasText: ':10443' }).waitFor();

    await page.getByRole('button', { name: 'Search' }).click();
    await page.getByRole('searchbox').fill('basic auth');
    await page.locator('.result.selected', { hasText: 'Basic auth' }).click();
    await page.locator('.vp-code-group .active', { hasText: 'basicAuth' }).waitFor();
    expect(page.url()).toContain('guides/basic-auth.html');

    await page.locator('.language-shell').first().hover();
    await page.locator('.language-shell .copy').first().click();
    const copied = await page.evaluate<string>('navigator.clipboard.readText()');
    expect(copied).toMatch(/^curl .*\ncurl -u ada:lovelace .*$/);
    expect(faults).toEqual([]);
  });
});
