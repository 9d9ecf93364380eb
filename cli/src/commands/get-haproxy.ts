import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Command } from 'commander';
import { Unusable } from '../exit.ts';
import { examples } from '../flags.ts';

/** The downloader is a program of its own, which the tests of a checkout use too. */
const PROGRAM = import.meta.filename.endsWith('.ts')
  ? join(import.meta.dirname, '../../../tools/haproxy/main.ts')
  : join(import.meta.dirname, 'get-haproxy.js');

export function getHaproxyCommand(): Command {
  return new Command('get-haproxy')
    .description(
      "Download HAProxy from Debian's archive into the user's cache, unless this machine has it, and print its path. The other commands find it there.",
    )
    .argument('[branch]', 'such as 3.2 (default: any supported one, the newest first)')
    .addHelpText('after', examples(['haptic get-haproxy', 'haptic get-haproxy 3.2']))
    .action(async (branch = 'any') => {
      const [code] = await once(spawn(process.execPath, [PROGRAM, branch], { stdio: 'inherit' }), 'exit');
      if (code !== 0) throw new Unusable();
    });
}
