import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { debianProgram } from '../../debian/program.ts';

/** Sends requests for a second, and returns their number and wrk's report. @throws Error if one fails */
export async function wrk(url: string, flags: readonly string[]) {
  const program = await debianProgram('/usr/bin/wrk', console.error);
  const { stdout: report } = await promisify(execFile)(program, ['-t1', '-d1s', ...flags, url]);
  if (/Non-2xx|Socket errors/.test(report)) throw new Error(`requests failed:\n${report}`);
  return { requests: Number(/(\d+) requests in/.exec(report)![1]), report };
}
