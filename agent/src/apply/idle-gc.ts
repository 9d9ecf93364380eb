/** The garbage is collected after this time without an apply, milliseconds. */
const IDLE_MS = 1_000;
/** Less growth is not worth a collection, which stops the agent and slows the next apply. Bytes. */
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

  /** Called before each apply, whose memory must not count as that of an idle agent. */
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
