import { PluginError } from '../contract/errors.ts';
import type { Log } from '../contract/observability.ts';
import type { HealthCheck } from '../contract/plugin.ts';
import { messageOf } from '../tools/as-error.ts';

type Dispose = () => void | Promise<void>;

export class PluginRecord {
  readonly name: string;
  /** Names of tapped hooks, in order. */
  readonly hooks = new Set<string>();
  readonly checks = new Map<string, HealthCheck>();
  /** True while `setup` runs. Taps are only allowed then. */
  settingUp = false;
  readonly #log: Log;
  readonly #disposers: Dispose[] = [];
  #disposal: 'not begun' | 'running' | 'done' = 'not begun';

  constructor(name: string, log: Log) {
    this.name = name;
    this.#log = log;
  }

  addDisposer(dispose: Dispose): void {
    if (this.#disposal === 'done') void this.#disposeLate(dispose);
    else this.#disposers.push(dispose);
  }

  get disposed(): boolean {
    return this.#disposal === 'done';
  }

  /** Runs all disposers in reverse order. A failed disposer does not stop the others. */
  async dispose(): Promise<PluginError[]> {
    this.#disposal = 'running';
    const failures: PluginError[] = [];
    for (let next = this.#disposers.pop(); next !== undefined; next = this.#disposers.pop()) {
      try {
        await next();
      } catch (cause) {
        const text = messageOf(cause);
        failures.push(new PluginError('PLUGIN_DISPOSE', this.name, `dispose failed: ${text}`, { cause }));
      }
    }
    this.#disposal = 'done';
    return failures;
  }

  /** Releases a resource that a timed-out `setup` registered after the plugin was disposed. */
  async #disposeLate(dispose: Dispose): Promise<void> {
    try {
      await dispose();
    } catch (error) {
      this.#log.error({ plugin: this.name, err: error }, 'a dispose after the stop failed');
    }
  }
}
