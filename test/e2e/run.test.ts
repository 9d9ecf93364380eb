import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { leanCommand } from '../program/index.ts';
import { jsonLines, place, start, untilServing, type LogLine } from './haptic-process.ts';

interface RunOptions {
  /** JavaScript that a plugin runs in the reconcile loop when the configuration is accepted. */
  readonly onAccepted: string;
  readonly spec?: object;
  readonly args?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

const plugin = (onAccepted: string): string => `
import { existsSync, writeFileSync } from 'node:fs';
import { definePlugin, z } from '@haptic/core/contract';
export default definePlugin({
  name: 'observer',
  apiVersion: 1,
  options: z.strictObject({}).optional(),
  setup({ name, hooks, log }) {
    hooks.configAccepted.tap(name, () => { ${onAccepted} });
  },
});`;

/** Starts `haptic run` over folders, without HAProxy pods. */
async function run(haproxy: string, { onAccepted, spec = {}, args = [], env }: RunOptions) {
  const [at, config, dir] = [await place(), await tempDir(), await tempDir()];
  const head = { apiVersion: 'haproxy-haptic.org/v1alpha1', kind: 'HAProxyTemplateConfig' };
  await writeFile(join(config, 'config.yaml'), JSON.stringify({ ...head, metadata: { name: 'own' }, spec }));
  await writeFile(join(dir, 'observer.mjs'), plugin(onAccepted));
  const onFreePort = { host: '127.0.0.1', port: 0 };
  const plugins = [
    { use: '@haptic/metrics', options: onFreePort },
    { use: '@haptic/health', options: onFreePort },
    { use: '@haptic/source-file', options: { config } },
    { use: './observer.mjs' },
  ];
  const host = join(dir, 'haptic.config.yaml');
  await writeFile(host, JSON.stringify({ plugins }));
  const [node, ...program] = leanCommand;
  const flags = ['--preset=folders', `--haproxy=${haproxy}`, `--host-config=${host}`, ...args];
  const running = start(node, [...program, 'run', ...flags], { ...at, env: { ...at.env, ...env } });
  return { ...running, log: jsonLines(() => running.stdout()) as () => readonly LogLine[] };
}

const LEVELS = ['debug', 'info', 'warn', 'error'];

forEachVersion(({ binary }) => {
  test.for([
    ['controller.logging.level sets the level of the log', {}, 'debug'],
    ['--log-level overrides it, even with the default level', { args: ['--log-level=info'] }, 'info'],
    ['HAPTIC_LOG_LEVEL overrides it', { env: { HAPTIC_LOG_LEVEL: 'warn' } }, 'warn'],
  ] as const)('%s', async ([, options, lowest]) => {
    // The timer lets the other taps of the hook run first.
    const onAccepted = `setTimeout(() => ${JSON.stringify(LEVELS)}.forEach((level) => log[level]({}, 'sample')));`;
    const spec = { controller: { logging: { level: 'debug' } } };
    const running = await run(binary, { onAccepted, spec, ...options });
    const levels = () => running.log().flatMap(({ msg, level }) => (msg === 'sample' ? [level] : []));
    await untilServing(running, () => levels().includes('error'));
    expect(levels()).toEqual(LEVELS.slice(LEVELS.indexOf(lowest)));
  });

  test('fault 62: the probes get no answer while the reconcile loop is stalled', async () => {
    const marker = join(await tempDir(), 'stalled');
    const running = await run(binary, {
      onAccepted: `
        const marker = ${JSON.stringify(marker)};
        writeFileSync(marker, '');
        while (existsSync(marker)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);`,
    });
    await untilServing(running, () => existsSync(marker));
    const { port } = await until(() => running.log().find(({ msg }) => msg === 'answers probes'));
    const probes = (signal: AbortSignal | null) =>
      Promise.all(
        ['livez', 'readyz'].map((path) =>
          fetch(`http://127.0.0.1:${String(port)}/${path}`, { signal }).then(
            ({ status }) => status,
            ({ name }: Error) => name,
          ),
        ),
      );
    expect(await probes(AbortSignal.timeout(500))).toEqual(['TimeoutError', 'TimeoutError']);
    await rm(marker);
    expect(await probes(null)).toEqual([200, 200]);
  });
}, versionsOfOwnLogic);
