import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import { luaFiles, root } from '../../tools/lua/files.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { render, writeFiles } from '../support/proxy.ts';

// The unit tests of the Lua code run in HAProxy, which has the version of Lua and the regular expressions that requests meet.

const files = luaFiles().filter((file) => file.startsWith('plugins/') && file.endsWith('.test.lua'));
const tests = files.flatMap((file) =>
  [...readFileSync(join(root, file), 'utf8').matchAll(/^test\(\s*"(.+?)",/gm)].map(
    ([, name]) => [file, name!] as const,
  ),
);

forEachVersion(({ binary, minor }) => {
  let lines: readonly string[];
  beforeAll(async () => {
    const dir = await tempDir();
    const listeners = { i80: { bind: ':80' } };
    await writeFiles(dir, await render({}, { listeners, version: `${minor}.0`, dir }));
    const loads = ['tools/lua/harness.lua', ...files].map(
      (file) => `  lua-load-per-thread "${join(root, file)}"\n`,
    );
    const input = `global\n${loads.join('')}`;
    await writeFile(join(dir, 'tests.cfg'), input);
    lines = (await execa(binary, ['-c', '-f', 'haproxy.cfg', '-f', 'tests.cfg'], { cwd: dir, lines: true }))
      .stdout;
  });

  test.for(tests)('%s: %s', ([file, name]) => {
    const start = `test\t${join(root, file)}\t${name}\t`;
    expect(lines.find((line) => line.startsWith(start))?.slice(start.length)).toBe('passed');
  });
});
