import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { beforeAll, describe, expect, test } from 'vitest';
import { accessibilityProblems, chromiumPath, startBrowser } from '../browser/index.ts';
import { up, type Up } from '../e2e/haptic-process.ts';
import { documents, endpoints, ingress, service } from '../support/yaml-objects.ts';
import { answer } from '../e2e/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { isSoak } from '../support/soak.ts';
import { REFUSED, shop } from './shop.ts';

const VIEWS = [
  '',
  'problems',
  'changes',
  'certificates',
  'pods',
  'why?q=https://shop.example/idle',
  'explain?q=map:shop.example/cart',
  'why?q=ftp://x',
];
const LOOKS = [
  { width: 1200, colorScheme: 'light' },
  { width: 400, colorScheme: 'dark' },
] as const;
const screenshots = process.env['HAPTIC_SCREENSHOTS'];
const HOSTS = isSoak ? 3_000 : 50;

function hostObjects(name: string, port: number): string {
  return documents(
    ingress(name, `${name}.${'long'.repeat(15)}.example`, { '/': name }),
    service(name),
    endpoints(name, port),
  );
}

forEachVersion(
  ({ binary }) => {
    describe.skipIf(chromiumPath === undefined)('the page in Chromium', () => {
      let site: Awaited<ReturnType<typeof shop>>;
      let run: Up;
      let browser: Browser;
      let url: string;

      beforeAll(async () => {
        site = await shop();
        await site.write('refused.yaml', REFUSED);
        await site.write(
          'many.yaml',
          documents(...Array.from({ length: HOSTS }, (_, at) => hostObjects(`z${at}`, site.origin.port))),
        );
        run = await up({
          haproxy: binary,
          resources: [site.dir],
          args: [`--config=${site.config}`, `--https-port=${await freePort()}`],
        });
        url = String(run.events().find(({ event }) => event === 'serving')!['page']);
        browser = await startBrowser();
      });

      test(`opens with ${HOSTS} hosts`, async () => {
        await using page = await browser.newPage();
        const times: number[] = [];
        while (times.length < 5) {
          const start = performance.now();
          await page.goto(url);
          times.push(Math.round(performance.now() - start));
        }
        console.log(`the page opens in ${times.join(', ')} ms`);
        expect(await page.locator('.card').last().innerText()).toContain('0 requests');
      });

      test('works by keyboard and without JavaScript', async () => {
        await Promise.all([answer(run.port), answer(run.port)]);
        await using page = await browser.newPage({ javaScriptEnabled: false });
        await page.goto(url.slice(0, -1));
        expect(await page.locator('.card').first().innerText()).toMatch(
          /app\.example\s+\/\*[^]*default\/app:80\s+up app-\d+[^]*2 requests/,
        );
        await page.getByRole('link', { name: 'Next' }).press('Enter');
        await page.getByText('Page 2 of').waitFor();
        // The link to the content and five views come before the box.
        for (let stop = 0; stop < 7; stop += 1) await page.keyboard.press('Tab');
        await page.keyboard.insertText("curl 'http://refused.example/' \\\n  -H 'accept: */*'");
        await page.keyboard.press('Enter');
        await page.getByRole('heading', { name: '503' }).waitFor();
        expect(await page.innerText('main')).toContain('<img src=x>');
        await page.getByRole('link', { name: 'maps/paths.map' }).press('Enter');
        await page.getByText('Snippet route-maps').waitFor();
      });

      test('shows changes as they happen', async () => {
        await using page = await browser.newPage();
        await page.goto(`${url}changes`);
        await site.write('new.yaml', ingress('new', 'new.example', { '/': 'app' }));
        expect(await page.getByRole('row', { name: 'added ingresses default/new' }).innerText()).toMatch(
          /runtime[^]*\d+ ms/,
        );
      });

      test('each view fits a phone and passes axe, light and dark', async () => {
        await using page = await browser.newPage();
        for (const [index, view] of VIEWS.entries()) {
          await page.goto(url + view);
          for (const { width, colorScheme } of LOOKS) {
            await page.setViewportSize({ width, height: 900 });
            await page.emulateMedia({ colorScheme });
            if (screenshots)
              await page.screenshot({ path: join(screenshots, `${index}-${colorScheme}.png`) });
            expect(await page.evaluate('document.documentElement.scrollWidth'), view).toBeLessThanOrEqual(
              width,
            );
            expect(await accessibilityProblems(page), view).toEqual([]);
          }
        }
      });
    });
  },
  ['3.4'],
);
