/** Settings that reduce the memory of a process. docs/project/performance.md has the figures. */
interface Memory {
  /** Options of Node.js: `--name` or `--name=value`. */
  readonly flags: readonly string[];
  /** Environment variables of the C library. */
  readonly env: Readonly<Record<string, string>>;
}

/**
 * One agent runs beside each HAProxy, so it keeps little garbage. It works for each request, so V8 may compile, though not with its largest
 * compiler. Large messages arrive in pieces of 64 KiB. malloc is told to mmap each of these, because in the heap they would leave holes
 * that are never returned.
 */
const AGENT: Memory = {
  flags: ['--optimize-for-size', '--max-opt=2', '--max-semi-space-size=1', '--expose-gc'],
  env: { MALLOC_ARENA_MAX: '1', MALLOC_TRIM_THRESHOLD_: '131072', MALLOC_MMAP_THRESHOLD_: '32768' },
};

/**
 * Lets V8's heap grow only 20% beyond the live data; by default it may grow to four times that data. V8 runs no full collection below the
 * initial size of 96 MiB, which speeds up the start.
 */
const OLD_GENERATION = ['--heap-growing-percent=20', '--initial-old-space-size=96'];

/**
 * The controller reads all objects of a cluster at start. They live long, so a larger young generation would only hold garbage. The young
 * generation starts at its full size, which saves collections at start. malloc's fixed mmap threshold returns large buffers and the
 * compiler's work space to the system.
 */
const CONTROLLER: Memory = {
  flags: ['--min-semi-space-size=8', '--max-semi-space-size=8', ...OLD_GENERATION],
  env: { MALLOC_ARENA_MAX: '1', MALLOC_MMAP_THRESHOLD_: '32768' },
};

const COMMANDS: ReadonlyMap<string, Memory> = new Map([
  ['agent', AGENT],
  ['run', CONTROLLER],
]);

interface Given {
  readonly execArgv: readonly string[];
  readonly nodeOptions: string;
}

/** The command's Node.js memory flags that the operator has not set. */
export function missingFlags(
  command: string | undefined,
  { execArgv, nodeOptions }: Given,
): readonly string[] {
  const given = new Set([...execArgv, ...nodeOptions.split(/\s+/)].map(nameOf));
  // Omit our old-generation flags if the operator sets a heap size: on the command line they would win over the operator's NODE_OPTIONS.
  if (given.has('--max-old-space-size')) for (const flag of OLD_GENERATION) given.add(nameOf(flag));
  if (given.has('--max-semi-space-size')) given.add('--min-semi-space-size');
  return COMMANDS.get(command ?? '')?.flags.filter((flag) => !given.has(nameOf(flag))) ?? [];
}

/** V8 accepts underscores in place of dashes. */
function nameOf(flag: string): string {
  return flag.split('=')[0]!.replaceAll('_', '-');
}

/**
 * Replaces this process by the same program with settings that reduce its memory. Returns if the settings are there already, if
 * the command has none, or if the system cannot replace a process. Settings of the operator are kept.
 */
export function becomeSmall(main: string, args: readonly string[]): void {
  const [command] = args;
  // Disable Buffer pooling: each small, long-lived buffer of a render would pin a whole 64 KiB pool.
  if (command === 'run') Buffer.poolSize = 0;
  const flags = missingFlags(command, {
    execArgv: process.execArgv,
    nodeOptions: process.env['NODE_OPTIONS'] ?? '',
  });
  if (process.execve === undefined || flags.length === 0) return;
  const env = { ...COMMANDS.get(command!)!.env, ...process.env };
  process.execve(process.execPath, [process.execPath, ...process.execArgv, ...flags, main, ...args], env);
}
