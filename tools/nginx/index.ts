import type { Run } from '../cache/command.ts';
import { debianProgram } from '../debian/program.ts';

/**
 * The path of Debian's nginx, which goes into the cache. Never the system's: tests compare with its answers, and these differ by version.
 * @throws Error when it cannot be had
 */
export function nginxBinary(log?: Run['log']): Promise<string> {
  return debianProgram('/usr/sbin/nginx', log);
}
