import { readFile } from 'node:fs/promises';
import { matchesGlob, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { Refused, type Rendered } from '@haptic/core/contract';
import { createLogger, stopSignal } from '@haptic/core/host';
import { parseCases, shippedCases, type Case } from '../lib/migrate/src/cases/case-table.ts';
import { runCases, type Row } from '../lib/migrate/src/cases/run-cases.ts';
import { reportFailure } from '../cli/src/exit.ts';
import { createTerminal } from '../cli/src/terminal.ts';
import { writeTrees } from '../cli/src/write-tree.ts';
import { haproxyBinary, isSupported, supportedVersions } from './haproxy/index.ts';

const HELP = `Usage: npm run cases -- [FILE…] [options]

Sends the requests of a case table through a real HAProxy; docs/extend/cases.md describes the table. Without a file: the shipped table.

  --haproxy <which>  ${supportedVersions.join(', ')}, all, or the path of a program (default: HAPTIC_HAPROXY, else the newest)
  --id <patterns>    only these cases: 'rw-*,cors-list'
  --failed           print only the requests that failed
  --keep <dir>       write the rendered files to this folder

Exit codes: 0 all requests passed, 1 some failed, 2 the table cannot be run.`;

const terminal = createTerminal();
const MARKS = {
  same: terminal.style('good', 'ok  '),
  ours: terminal.style('good', 'ours'),
  failed: terminal.style('bad', 'FAIL'),
};

/** npm runs scripts in the root of the package. */
const fromCaller = (path: string): string => resolve(process.env['INIT_CWD'] ?? '.', path);

async function readCases(file: string): Promise<readonly Case[]> {
  const table = await readFile(fromCaller(file))
    .then((bytes): unknown => JSON.parse(new TextDecoder().decode(bytes)))
    .catch((error: unknown) => {
      throw new Refused([{ where: file, message: (error as Error).message }]);
    });
  return parseCases(file, table);
}

async function select(files: readonly string[], patterns = ''): Promise<readonly Case[]> {
  const all = files.length === 0 ? await shippedCases() : (await Promise.all(files.map(readCases))).flat();
  const cases = all.filter(
    ({ id }) => patterns === '' || patterns.split(',').some((pattern) => matchesGlob(id, pattern)),
  );
  if (cases.length === 0) throw new Refused(`no case has an id that fits "${patterns}"`);
  return cases;
}

function print(rows: readonly Row[], version: string, onlyFailed: boolean): void {
  for (const { outcome, id, request, answer, notes } of rows) {
    if (onlyFailed && outcome !== 'failed') continue;
    terminal.out([`${MARKS[outcome]} ${id}: ${request} → ${answer}`, ...notes].join(' | '));
  }
  const { ours = [], failed = [] } = Object.groupBy(rows, ({ outcome }) => outcome);
  terminal.out(
    `HAProxy ${version}: ${rows.length - failed.length} of ${rows.length} requests passed (${ours.length} with our own answer), ${failed.length} failed`,
  );
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      haproxy: { type: 'string', default: process.env['HAPTIC_HAPROXY'] ?? supportedVersions.at(-1)! },
      id: { type: 'string' },
      failed: { type: 'boolean', default: false },
      keep: { type: 'string' },
      help: { type: 'boolean', short: 'h' },
    },
  });
  if (values.help) return terminal.out(HELP);
  const cases = await select(positionals, values.id);
  using stop = stopSignal();
  const log = createLogger({ level: 'error', destination: process.stderr });
  const trees = new Map<string, Rendered>();
  const onRendered = (rendered: Rendered, [first]: readonly Case[]): unknown =>
    trees.set(`${trees.size + 1}-${first!.controller}`, rendered);
  try {
    for (const version of values.haproxy === 'all' ? supportedVersions : [values.haproxy]) {
      const haproxy = isSupported(version) ? await haproxyBinary(version, { log: terminal.err }) : version;
      const rows = await runCases(cases, { haproxy, log, signal: stop.signal, onRendered });
      print(rows, version, values.failed);
      if (rows.some(({ outcome }) => outcome === 'failed')) process.exitCode = 1;
    }
  } finally {
    if (values.keep !== undefined) await writeTrees(fromCaller(values.keep), trees);
  }
}

await main().catch((error: unknown) => {
  process.exitCode = reportFailure(error, terminal);
});
