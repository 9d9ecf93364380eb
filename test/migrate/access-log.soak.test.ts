import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { Report } from '../../lib/migrate/src/report.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { ingress } from '../support/objects.ts';
import { line, sites } from './logs.ts';
import { folderOf } from './plan.ts';

const LINES = 1_000_000;
const MAIN = join(import.meta.dirname, '../../cli/bin/haptic.mjs');
const USAGE =
  'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))';

/** No two lines have the same path. */
function* lines(): Generator<string> {
  for (let index = 0; index < LINES; index += 4) {
    yield `${[
      line(`/cart/${index}?page=${index}`, 200, 'web'),
      line(`/admin/${index}`, 200, 'admin'),
      line(`/api/users/${index}${index % 400 === 0 ? '%2Fx' : ''}`, 200, 'api'),
      line(`/item/${index}`, 200, `s${index % 500}`),
    ].join('\n')}\n`;
  }
}

test(
  'a million lines take less than a minute of the processor and 300 MiB',
  { timeout: 600_000 },
  async () => {
    const log = join(await tempDir(), 'access.log');
    await pipeline(lines, createWriteStream(log));
    const others = Array.from({ length: 500 }, (_, index) =>
      ingress(`s${index}`, { namespace: 'shop', spec: { ingressClassName: 'nginx' } }),
    );
    const args = [
      'migrate',
      '--resources',
      await folderOf([...sites, ...others]),
      '--access-log',
      log,
      '--no-requests',
      '--output=json',
      '--fail-on=never',
    ];
    const { stdout, stderr } = await execa(process.execPath, [
      '--conditions=source',
      `--import=${USAGE}`,
      MAIN,
      ...args,
    ]);
    expect((JSON.parse(stdout) as Report).traffic).toMatchObject({
      requests: LINES,
      unknown: 0,
      groups: [{ kind: 'path', requests: 2500 }],
    });
    const { maxRSS, userCPUTime, systemCPUTime } = JSON.parse(
      stderr.split('\n').at(-1)!,
    ) as NodeJS.ResourceUsage;
    const used = { seconds: (userCPUTime + systemCPUTime) / 1e6, mebibytes: maxRSS / 1024 };
    console.info(used);
    expect(used.seconds).toBeLessThan(60);
    expect(used.mebibytes).toBeLessThan(300);
  },
);
