/** The garbage is collected after this time without an apply, milliseconds. */
const IDLE_MS = 1_000;
/** Minimum memory growth in bytes that triggers a collection, which pauses the agent and slows the next apply. */
const GROWTH = 3 * 1024 * 1024;
/** V8 returns the memory in the background, within this many milliseconds. */
const RETURN_MS = 200;

/** The types of Node.js lack these options of V8. */
const collect = globalThis.gc as ((how: { type: 'major'; flavor: 'last-resort' }) => void) | undefined;

/** Returns memory to the system after applies, which Node.js does not do by itself. Needs `--expose-gc`. */
export class IdleGc {
  #timer: NodeJS.Timeout | undefined;
  /** Resident bytes after the last collection. */
  #resident = 0;

  /** Cancels the idle timer. Called before each apply, so that memory is measured only while the agent is idle. */
  stop(): void {
    clearTimeout(this.#timer);
  }

  /** Called after each apply. */
  restart(): void {
    this.stop();
    this.#timer = setTimeout(() => this.#collect(), IDLE_MS).unref();
  }

  #collect(): void {
    if (process.memoryUsage.rss() < this.#resident + GROWTH) return;
    collect?.({ type: 'major', flavor: 'last-resort' });
    this.#timer = setTimeout(() => (this.#resident = process.memoryUsage.rss()), RETURN_MS).unref();
  }
}
