import { chmod, copyFile, mkdir, readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { cacheDirectory } from '../cache/cache-directory.ts';
import { command, type Run } from '../cache/command.ts';
import { withFileLock } from '../cache/file-lock.ts';
import { PrivateApt } from '../debian/apt.ts';

/** The release of Debian whose programs are used. They are static but for the C library. */
const SUITE = 'bookworm';

/** Returns the path of promtool, which checks and evaluates alerting rules. @throws Error when it cannot be had */
export function promtool(log: Run['log'] = () => undefined): Promise<string> {
  return programOf('promtool', log);
}

/** Returns the path of the server. @throws Error when it cannot be had */
export function prometheusBinary(log: Run['log'] = () => undefined): Promise<string> {
  return programOf('prometheus', log);
}

/** The system's program, else Debian's, which goes into the cache. */
async function programOf(name: string, log: Run['log']): Promise<string> {
  const run: Run = { log, signal: undefined };
  const cached = join(cacheDirectory(), 'prometheus', SUITE, name);
  for (const program of [name, cached]) if (await works(run, program)) return program;
  await mkdir(dirname(cached), { recursive: true });
  await withFileLock(`${cached}.lock`, undefined, async (lock) => {
    if (await works(run, cached)) return;
    const work = `${cached}.work`;
    const apt = await PrivateApt.open({ ...run, lock }, join(work, 'apt'));
    await apt.select([SUITE]);
    log(`downloading ${name} of Debian ${SUITE}`);
    await apt.download(['prometheus'], join(work, 'packages'));
    const [archive] = (await readdir(join(work, 'packages'))).filter((file) => file.endsWith('.deb'));
    await command(run, 'dpkg-deb', ['-x', join(work, 'packages', archive!), join(work, 'root')]);
    await copyFile(join(work, 'root/usr/bin', name), cached);
    await chmod(cached, 0o755);
    await rm(work, { recursive: true, force: true });
  });
  if (!(await works(run, cached))) throw new Error(`${cached} does not run`);
  return cached;
}

async function works(run: Run, program: string): Promise<boolean> {
  return await command(run, program, ['--version']).then(
    () => true,
    () => false,
  );
}
