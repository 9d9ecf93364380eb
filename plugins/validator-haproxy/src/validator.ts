import { unlessAborted } from '@haptic/core/tools';
import {
  Cancelled,
  MAIN_CONFIG,
  Retry,
  type Rendered,
  type ReportedFinding,
  type RenderPlan,
} from '@haptic/core/contract';
import { readVersion } from './binary.ts';
import { Launcher } from './process/launcher.ts';
import { describeEnd, type ProcessResult } from './process/run-process.ts';
import { needsThreads, ONE_THREAD, withOneThread } from './one-thread.ts';
import type { Options } from './options.ts';
import { Slots, type Purpose } from './slots.ts';
import { Staging } from './staging.ts';
import { parseMessages, type Message, placeOf } from './messages.ts';

/** The plugin's options, with `binary` resolved to an absolute path. */
export type ValidatorOptions = Omit<Options, 'optional'>;

/** Signals that indicate a crash of HAProxy. A crash is reproducible, so it counts as an invalid configuration. */
const CRASHES: ReadonlySet<NodeJS.Signals> = new Set(['SIGSEGV', 'SIGABRT', 'SIGBUS', 'SIGILL', 'SIGFPE']);

const KEPT_DURATIONS = 5;

/** Checks file sets with `haproxy -c`. */
export class HaproxyValidator {
  readonly #options: ValidatorOptions;
  readonly #staging: Staging;
  readonly #launcher: Launcher;
  readonly #slots: Slots;
  readonly #disposed = new AbortController();
  readonly #checks = new Set<Promise<unknown>>();
  /** Of the last checks of the render gate, which always cover all files. */
  #durations: readonly number[] = [];
  #version: Promise<string> | undefined;

  constructor(options: ValidatorOptions, staging = new Staging(), launcher = new Launcher()) {
    this.#options = options;
    this.#staging = staging;
    this.#launcher = launcher;
    this.#slots = new Slots(options);
  }

  /** @throws Error if the program is not HAProxy */
  version(): Promise<string> {
    this.#version ??= this.#readVersion().catch((error: unknown) => {
      // Do not cache the failure: a retry may succeed, for example after the binary was replaced.
      this.#version = undefined;
      throw error;
    });
    return this.#version;
  }

  /**
   * Checks a file set and returns the findings. An error among them refuses it.
   * @throws Cancelled when the signal aborts, also in the queue
   * @throws Retry without an answer
   */
  async validate(
    rendered: Rendered,
    signal: AbortSignal,
    purpose: Purpose = 'request',
  ): Promise<readonly ReportedFinding[]> {
    const either = AbortSignal.any([signal, this.#disposed.signal]);
    const check = this.#slots.run(purpose, either, async (stop) => {
      refuseAborted(stop);
      const start = performance.now();
      const findings = await this.#check(rendered, stop);
      // A refusal may come early.
      if (purpose !== 'request' && findings.every(({ severity }) => severity !== 'error'))
        this.#durations = [performance.now() - start, ...this.#durations].slice(0, KEPT_DURATIONS);
      return findings;
    });
    this.#checks.add(check);
    const settled = (): void => void this.#checks.delete(check);
    check.then(settled, settled);
    return await unlessAborted(check, either, 'the check was cancelled');
  }

  /** The median duration of the render gate's last checks. */
  checkMs(): number | undefined {
    return this.#durations.toSorted((a, b) => a - b)[(this.#durations.length - 1) >> 1];
  }

  /** Kills running checks and removes all files. */
  async dispose(): Promise<void> {
    this.#disposed.abort();
    await Promise.allSettled(this.#checks);
    await this.#launcher.dispose();
    await this.#staging.dispose();
  }

  async #check(rendered: Rendered, signal: AbortSignal): Promise<readonly ReportedFinding[]> {
    const result = await this.#staging.withTree(withOneThread(rendered.files), signal, async (tree) => {
      const check = (...files: readonly string[]): Promise<ProcessResult> =>
        this.#run(['-c', '-dr', '-C', tree, ...files.flatMap((file) => ['-f', file])], signal);
      const first = await check(ONE_THREAD, MAIN_CONFIG);
      return needsThreads(first.stderr) ? await check(MAIN_CONFIG) : first;
    });
    return verdictOf(result, rendered);
  }

  async #readVersion(): Promise<string> {
    return readVersion(this.#options.binary, await this.#run(['-v'], this.#disposed.signal));
  }

  async #run(args: readonly string[], signal: AbortSignal): Promise<ProcessResult> {
    const { binary, timeout, maxOutput } = this.#options;
    const limits = { timeoutMs: timeout, maxOutput, signal };
    const result = await this.#launcher.run(binary, args, limits).catch((error: Error) => {
      throw new Retry(`cannot run ${binary}: ${error.message}`, { cause: error });
    });
    refuseAborted(signal);
    return result;
  }
}

function verdictOf(result: ProcessResult, rendered: Rendered): readonly ReportedFinding[] {
  if (result.kind === 'ended' && result.code === 0) return findingsOf(result.stderr, 'passed', rendered);
  if (result.kind === 'ended' && result.code === 1) return findingsOf(result.stderr, 'refused', rendered);
  if (result.kind === 'ended' && result.code === 2)
    return [...findingsOf(result.stderr, 'passed', rendered), NOTHING_TO_START];
  if (result.kind === 'crashed' && CRASHES.has(result.signal)) {
    const crash = `HAProxy crashed (${result.signal}) on this configuration`;
    return [...findingsOf(result.stderr, 'passed', rendered), { severity: 'error', message: crash }];
  }
  const last = result.stderr.trim().split('\n').at(-1) ?? '';
  throw new Retry(
    `haproxy -c gave no answer: ${describeEnd(result)}${last === '' ? '' : `, last words: ${last}`}`,
  );
}

const NOTHING_TO_START: ReportedFinding = {
  severity: 'error',
  message: 'the configuration is valid but declares nothing to listen on, so HAProxy would not start',
};

function refuseAborted(signal: AbortSignal): void {
  if (signal.aborted) throw new Cancelled('the check was cancelled', { cause: signal.reason });
}

/** The parts of `Rendered` that are needed to find positions. */
interface ValidatedFiles {
  readonly plan: Pick<RenderPlan, 'sections'>;
  readonly files: { read(path: string): Uint8Array };
}

/**
 * Converts HAProxy's output to findings. The exit code decides: after a pass all messages are warnings, after a refusal at
 * least one is an error.
 */
export function findingsOf(
  output: string,
  verdict: 'passed' | 'refused',
  judged: ValidatedFiles,
): readonly ReportedFinding[] {
  const findings = parseMessages(output)
    .filter(({ level }) => level !== 'notice')
    .map((message) => toFinding(message, verdict, judged));
  if (verdict === 'passed' || findings.some(({ severity }) => severity === 'error')) return findings;
  const words = output.trim() === '' ? 'without a word' : `saying:\n${output.trim()}`;
  return [...findings, { severity: 'error', message: `HAProxy refused the configuration ${words}` }];
}

function toFinding(message: Message, verdict: 'passed' | 'refused', judged: ValidatedFiles): ReportedFinding {
  const { text, backend, path, line, column } = placeOf(message.text);
  const severity = message.level === 'alert' && verdict === 'refused' ? 'error' : 'warning';
  const sectionLine = backend === undefined ? undefined : lineOfBackend(backend, judged);
  const place = path !== undefined && line !== undefined ? { path, line } : sectionPlace(sectionLine);
  return { severity, message: text, ...place, ...(column === undefined ? {} : { column }) };
}

function sectionPlace(line: number | undefined): { readonly path?: string; readonly line?: number } {
  return line === undefined ? {} : { path: MAIN_CONFIG, line };
}

/** The line number at which a backend begins in haproxy.cfg, found by adding up the lengths of the sections before it. */
function lineOfBackend(name: string, { plan, files }: ValidatedFiles): number | undefined {
  let offset = 0;
  for (const section of plan.sections) {
    if (section.kind === 'backend' && section.name === name) {
      const before = Buffer.from(files.read(MAIN_CONFIG).subarray(0, offset));
      return before.toString('latin1').split('\n').length;
    }
    offset += section.length;
  }
  return undefined;
}
