import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startPlayground } from '../../examples/quickstart/playground.ts';
import { haproxyBinary } from '../../tools/haproxy/index.ts';
import { startBrowser } from '../browser/index.ts';
import { root, up } from '../e2e/haptic-process.ts';
import { cleanUp, onCleanup } from '../haproxy/cleanup.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { asYaml, ingress } from '../support/objects.ts';

/** Takes the picture of the status page for the README: the playground with some routes, one of them broken. */
const objects = [
  ingress('api', {
    host: 'api.localhost',
    annotations: { 'haproxy-haptic.org/rate-limit': '100/s', 'haproxy-haptic.org/allow-list': '127.0.0.0/8' },
  }),
  ingress('app', { host: 'app.localhost', paths: { '/': 'app', '/beta': 'app-v2', '/docs': 'docs' } }),
];

try {
  const folder = await tempDir();
  const playground = await startPlayground(folder, await tempDir());
  onCleanup(() => playground.stop());
  await writeFile(join(folder, 'objects/app.yaml'), asYaml(objects));
  const run = await up({ haproxy: await haproxyBinary('3.4'), resources: playground.resources });
  for (const [host, count] of Object.entries({
    'api.localhost': 37,
    'app.localhost': 124,
    'shop.localhost': 58,
  }))
    for (let sent = 0; sent < count; sent += 1) await request(run.port, { host, path: '/' });
  const page = await (
    await startBrowser()
  ).newPage({ viewport: { width: 1100, height: 690 }, deviceScaleFactor: 1.4 });
  await page.goto(String(run.events().find(({ event }) => event === 'serving')!['page']));
  await page.screenshot({ path: join(root, 'docs/images/status-page.png') });
} finally {
  await cleanUp();
}
