import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { main } from '@haptic/cli';
import { anyHaproxy, HaproxyUnavailable } from '../../tools/haproxy/index.ts';
import { startPlayground } from './playground.ts';

/** Installs HAProxy if there is none, starts the servers, and runs `haptic up` on the folder `resources` and the playground. */
async function start(): Promise<void> {
  const haproxy = await anyHaproxy({ log: (line) => console.error(line) });
  const generated = await mkdtemp(join(tmpdir(), 'haptic-quickstart-'));
  const folder = process.env['PLAYGROUND'] ?? join(import.meta.dirname, '../../playground');
  const playground = await startPlayground(folder, generated);
  try {
    await main([
      'up',
      `--haproxy=${haproxy}`,
      ...playground.resources.map((path) => `--resources=${path}`),
      `--config=${process.env['HAPTIC_CONFIG'] ?? playground.config}`,
      `--host-config=${process.env['HAPTIC_HOST_CONFIG'] ?? playground.hostConfig}`,
      ...process.argv.slice(2),
    ]);
  } finally {
    playground.stop();
    await rm(generated, { recursive: true, force: true });
  }
}

try {
  await start();
} catch (error) {
  if (!(error instanceof HaproxyUnavailable)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}
