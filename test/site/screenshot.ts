import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { haproxyBinary } from '../../tools/haproxy/index.ts';
import { startBrowser } from '../browser/index.ts';
import { root } from '../e2e/haptic-process.ts';
import { cleanUp } from '../haproxy/cleanup.ts';
import { town } from '../inspect/town.ts';

/** Takes the pictures of the status page for the manual, after a minute of traffic. */
try {
  const { page: url, visit } = await town(await haproxyBinary('3.4'));
  for (let second = 0; second < 60; second += 1) {
    await Promise.all([visit(Math.round(1.6 + 0.8 * Math.sin(second / 9))), sleep(1_000)]);
  }
  const page = await (await startBrowser()).newPage({ viewport: { width: 1280, height: 860 } });
  for (const [name, view] of Object.entries({
    'status-page': '?minutes=1&sort=requests',
    'route-page': 'route?minutes=1&q=Ingress default/flaky flaky.example/*',
  })) {
    await page.goto(url + view);
    await page.screenshot({ path: join(root, `docs/images/${name}.png`) });
  }
} finally {
  await cleanUp();
}
