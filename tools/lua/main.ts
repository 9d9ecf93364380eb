/** Checks the format of the Lua files and lints them, as a part of `npm run lint`. With `--write`, it formats them instead. Arguments select files. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { luaFiles, root } from './files.ts';
import { formatted } from './format.ts';
import { luacheckBinary } from './luacheck.ts';

const writes = process.argv.includes('--write');
const named = process.argv.slice(2).filter((argument) => argument !== '--write');
const files = named.length > 0 ? named : luaFiles();

if (!writes) {
  const { status } = spawnSync(await luacheckBinary(console.error), files, { cwd: root, stdio: 'inherit' });
  if (status !== 0) process.exitCode = 1;
}

for (const file of files) {
  const code = readFileSync(join(root, file), 'utf8');
  const wanted = formatted(code);
  if (wanted === code) continue;
  if (writes) writeFileSync(join(root, file), wanted);
  else {
    console.error(`${file} is not formatted: run \`npm run format\``);
    process.exitCode = 1;
  }
}
