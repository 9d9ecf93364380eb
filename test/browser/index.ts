import axe from 'axe-core';
import { chromium, type Browser, type Page } from 'playwright-core';
import { chromiumBinary } from '../../tools/chromium/index.ts';
import { onCleanup } from '../haproxy/cleanup.ts';

/** Undefined if this machine can have no Chromium. In CI that is a failure. */
export const chromiumPath = await chromiumBinary().catch((error: unknown) => {
  if (process.env['CI'] === 'true') throw error;
  return undefined;
});

/** A Chromium that resolves no name but localhost. */
export async function startBrowser(): Promise<Browser> {
  const args = [
    '--disable-gpu',
    '--disable-quic',
    '--no-proxy-server',
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.1',
  ];
  const browser = await chromium.launch({ executablePath: chromiumPath!, args });
  onCleanup(() => browser.close());
  return browser;
}

/** What the page violates of axe's rules, best practices included. */
export async function accessibilityProblems(page: Page): Promise<readonly string[]> {
  if (await page.evaluate('typeof axe === "undefined"')) await page.evaluate(axe.source);
  const violations = await page.evaluate<axe.Result[]>(
    'axe.run({ resultTypes: ["violations"] }).then((result) => result.violations)',
  );
  return violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
}
