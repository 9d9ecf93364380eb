import { spawnSync } from 'node:child_process';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Refused } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import { layout, type Layout } from '@haptic/agent/protocol';

/**
 * Cleans up after this process was killed: a shell that waits until its standard input is closed. The supervisor then has a second to stop
 * HAProxy. If it was killed as well, the script kills the recorded process group, after a check of the command line, since pids are reused.
 * Finally it removes the private folder, which may hold keys. A waiting shell needs hardly any memory.
 */
export const GUARD_SCRIPT = `
read -r _
if [ -f "$1" ]; then sleep 1; fi
master=$(sed -n 's/.*"master":\\([0-9]*\\).*/\\1/p' "$1" 2>/dev/null)
if [ -n "$master" ]; then
  if [ ! -d /proc/self ] || grep -aqF -- "$2" "/proc/$master/cmdline" 2>/dev/null; then
    kill -s KILL -- "-$master" 2>/dev/null
  fi
fi
rm -rf -- "$3"
`;

/** The parameters `$0` to `$3` of the script. */
export function guardArguments(paths: Layout, dir: string): string[] {
  return ['haptic-guard', paths.startRecord, paths.masterSocket, dir];
}

/** The folders and files of one local run. */
export interface PrivateFolder extends Layout {
  readonly dir: string;
  readonly socketDir: string;
  readonly apiSocket: string;
  readonly tokenFile: string;
  remove(): void;
}

const PREFIX = 'haptic-up-';

/**
 * Creates a folder that only this user can read, with a new token, and cleans up after killed runs. Files persisted in
 * `keptDir` contain socket paths, so the same `keptDir` always maps to the same private folder.
 *
 * @throws Refused when another run uses `keptDir`.
 */
export function makePrivateFolder(keptDir: string | undefined): PrivateFolder {
  const parent = parentFolder();
  sweep(parent);
  const dir =
    keptDir === undefined
      ? mkdtempSync(join(parent, `${PREFIX}${process.pid}-`))
      : makeFolderOf(keptDir, parent);
  writeFileSync(ownerFile(dir), String(process.pid));
  const paths = layout(keptDir ?? join(dir, 'base'), dir);
  mkdirSync(paths.baseDir, { recursive: true, mode: 0o700 });
  const tokenFile = join(dir, 'token');
  writeFileSync(tokenFile, `${randomBytes(32).toString('hex')}\n`, { mode: 0o600 });
  return {
    ...paths,
    dir,
    socketDir: dir,
    apiSocket: join(dir, 'agent.sock'),
    tokenFile,
    remove: () => rmSync(dir, { recursive: true, force: true }),
  };
}

/** The private folders of this user's runs. */
export function runningFolders(): readonly string[] {
  const parent = parentFolder();
  const names = existsSync(parent) ? readdirSync(parent).filter((name) => name.startsWith(PREFIX)) : [];
  return names.map((name) => join(parent, name)).filter((dir) => isOurs(dir) && isOwned(dir));
}

/** A short path: sockets allow 107 bytes, and TMPDIR of macOS is long. */
function parentFolder(): string {
  return process.env['XDG_RUNTIME_DIR'] ?? tmpdir();
}

function makeFolderOf(keptDir: string, parent: string): string {
  const dir = join(parent, `${PREFIX}${sha256(keptDir).slice(0, 12)}`);
  try {
    mkdirSync(dir, { mode: 0o700 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    throw new Refused([
      { where: keptDir, message: `another run uses this folder (its sockets are in ${dir})` },
    ]);
  }
  return dir;
}

/** Cleans up after earlier runs that were killed together with their clean-up shell (`GUARD_SCRIPT`). */
function sweep(parent: string): void {
  for (const name of readdirSync(parent)) {
    const dir = join(parent, name);
    if (!name.startsWith(PREFIX) || !isOurs(dir) || isOwned(dir)) continue;
    spawnSync('sh', ['-c', GUARD_SCRIPT, ...guardArguments(layout(join(dir, 'base'), dir), dir)], {
      input: '',
      timeout: 10_000,
    });
  }
}

function ownerFile(dir: string): string {
  return join(dir, 'owner');
}

/** Whether a running process owns the folder. A new folder may not have its owner file yet. */
function isOwned(dir: string): boolean {
  try {
    return isRunning(Number(readFileSync(ownerFile(dir), 'utf8')));
  } catch {
    return Date.now() - (lstatSync(dir, { throwIfNoEntry: false })?.mtimeMs ?? 0) < 10_000;
  }
}

function isOurs(dir: string): boolean {
  const stat = lstatSync(dir, { throwIfNoEntry: false });
  return stat?.isDirectory() === true && stat.uid === process.getuid?.();
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}
