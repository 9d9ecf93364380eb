import type { HealthReport } from '../contract/controller.ts';
import { PluginError } from '../contract/errors.ts';
import type { Clock, Log, Meter } from '../contract/observability.ts';
import type { ServiceKey } from '../contract/service-key.ts';
import { messageOf } from '../tools/as-error.ts';
import { systemClock } from './clock.ts';
import { withDeadline } from '../tools/deadline.ts';
import { parseEnabled, type EnabledPlugin, type ReadyPlugin } from './enabled.ts';
import { disposeAll } from './disposal.ts';
import { askChecks } from './health.ts';
import { validatorKindOf } from './definition.ts';
import { eachHook, guardHook } from './guard.ts';
import type { Deadline } from './guarded-tap.ts';
import { noMeter, RelayMeter } from './meter.ts';
import { PendingRuns, type PendingRun } from './pending.ts';
import { pluginContext } from './plugin-context.ts';
import { PluginRecord } from './plugin-record.ts';
import { Services, type ServiceOffer } from './services.ts';

const DEFAULT_DEADLINE_MS = 10_000;
const SETUP_DEADLINE_MS = 30_000;

type Deadlines<H> = { readonly [K in keyof H]?: Deadline };

/** Options of a plugin host. The controller and the agent each run one, with different hooks. */
export interface HostOptions<H extends object> {
  /** Hooks by name; validator hooks are in a `HookMap`. Taps added before the host starts get deadlines and error handling too. */
  readonly hooks: H;
  /** Hooks whose taps only observe. Their failures are logged and counted, and go no further. */
  readonly observers: readonly (keyof H & string)[];
  readonly plugins: readonly EnabledPlugin<H>[];
  readonly log: Log;
  /** Pass a `RelayMeter` to forward measurements to the meter that a plugin provides later. */
  readonly meter?: Meter | RelayMeter;
  readonly clock?: Clock;
  /** Time limits of taps in milliseconds, by hook. The default is 10 s, and `Infinity` means none. */
  readonly deadlines?: Deadlines<H>;
  readonly services?: readonly ServiceOffer[];
  /** Checks, after all plugins are set up, that the required hooks are tapped. @throws PluginError `PLUGIN_SET` */
  readonly check?: (hooks: H) => void;
}

interface Loaded<H> extends ReadyPlugin<H> {
  readonly record: PluginRecord;
}

/** Runs plugins around a set of hooks, from set-up to disposal. */
export class Host<H extends object> {
  readonly hooks: H;
  readonly #options: HostOptions<H>;
  readonly #clock: Clock;
  readonly #meter: RelayMeter;
  readonly #pending: PendingRuns;
  readonly #services = new Services();
  readonly #stop = new AbortController();
  readonly #loaded: Loaded<H>[] = [];
  #closing: Promise<void> | undefined;

  private constructor(options: HostOptions<H>) {
    this.hooks = options.hooks;
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
    const { meter = noMeter } = options;
    this.#meter = meter instanceof RelayMeter ? meter : new RelayMeter(meter, options.log, this.#clock);
    this.#pending = new PendingRuns(this.#clock);
    for (const { key, service } of options.services ?? []) this.#services.provide('host', key, service);
    this.#guardHooks();
  }

  /**
   * Checks all plugins and options, then sets up the plugins in order. A failure disposes the plugins that were set up before.
   *
   * @throws PluginError that names the plugin; an AggregateError for several invalid plugins
   */
  static async start<H extends object>(options: HostOptions<H>): Promise<Host<H>> {
    const ready = parseEnabled(options.plugins);
    const host = new Host(options);
    try {
      for (const plugin of ready) await host.#setUp(plugin);
      host.#checkValidators();
      options.check?.(options.hooks);
    } catch (error) {
      await host.close().catch((failure: unknown) => {
        options.log.error({ err: failure }, 'undoing a failed start failed too');
      });
      throw error;
    }
    return host;
  }

  /** Plugins in the order in which they were set up. */
  get plugins(): readonly ReadyPlugin<H>[] {
    return this.#loaded;
  }

  hooksOf(plugin: string): string[] {
    return [...(this.#loaded.find(({ record }) => record.name === plugin)?.record.hooks ?? [])];
  }

  servicesOf(plugin: string): string[] {
    return this.#services.of(plugin);
  }

  /** @throws PluginError `PLUGIN_SERVICE` when no plugin provides the service. */
  use<T>(key: ServiceKey<T>): T {
    return this.#services.use('host', key);
  }

  tryUse<T>(key: ServiceKey<T>): T | undefined {
    return this.#services.tryUse(key);
  }

  /** Runs all health checks. A check that hangs is reported as a problem after its deadline. */
  async health(): Promise<HealthReport[]> {
    const reports = await Promise.all(
      this.#loaded.map(async ({ record: { name: plugin, checks } }) => {
        const answers = await askChecks(checks, this.#clock);
        return answers.map((check) => ({ plugin, ...check }));
      }),
    );
    return reports.flat();
  }

  /** Calls of plugins that have not finished. */
  pending(): PendingRun[] {
    return this.#pending.list();
  }

  /** Plugins that are not disposed yet. */
  undisposed(): string[] {
    return this.#loaded.flatMap(({ record }) => (record.disposed ? [] : [record.name]));
  }

  /**
   * Aborts the signal of every plugin, then disposes plugins in reverse order. A second call waits for the first.
   *
   * @throws AggregateError of all failures, including time-outs.
   */
  close({ deadlineMs = DEFAULT_DEADLINE_MS }: { readonly deadlineMs?: number } = {}): Promise<void> {
    this.#closing ??= this.#close(deadlineMs);
    return this.#closing;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #close(deadlineMs: number): Promise<void> {
    this.#stop.abort();
    const failures = await disposeAll(
      this.#loaded.map(({ record }) => record),
      { clock: this.#clock, pending: this.#pending, deadlineMs },
    );
    if (failures.length === 0) return;
    throw new AggregateError(failures, failures.map(({ message }) => message).join('\n'));
  }

  #guardHooks(): void {
    const { hooks, observers, log } = this.#options;
    const deadlines: Deadlines<H> = this.#options.deadlines ?? {};
    const shared = {
      log,
      meter: this.#meter,
      clock: this.#clock,
      pending: this.#pending,
      stopped: this.#stop.signal,
    };
    for (const { key, name, hook, validates } of eachHook(hooks)) {
      const role = validates
        ? 'validator'
        : observers.includes(key as keyof H & string)
          ? 'observer'
          : 'stage';
      const deadline = deadlines[key as keyof H] ?? DEFAULT_DEADLINE_MS;
      guardHook(hook, { name, role, deadline }, shared);
    }
  }

  async #setUp(ready: ReadyPlugin<H>): Promise<void> {
    const { plugin, options } = ready;
    const { log } = this.#options;
    const record = new PluginRecord(plugin.name, log);
    const context = pluginContext(plugin, this.hooks, record, {
      log,
      meter: this.#meter,
      clock: this.#clock,
      signal: this.#stop.signal,
      services: this.#services,
    });
    this.#loaded.push({ ...ready, record });
    record.settingUp = true;
    try {
      const run = async (): Promise<void> => await plugin.setup(context, options);
      await withDeadline(() => this.#pending.track(plugin.name, 'setup', run()), {
        ms: SETUP_DEADLINE_MS,
        clock: this.#clock,
      });
    } catch (cause) {
      throw setupError(plugin.name, cause);
    } finally {
      record.settingUp = false;
    }
  }

  /** Refuses a validator plugin that does not tap `validate`, since it would silently pass everything. */
  #checkValidators(): void {
    for (const { plugin, record } of this.#loaded) {
      const kind = validatorKindOf(plugin);
      if (kind === undefined) continue;
      if ([...record.hooks].some((hook) => hook.endsWith(`:${kind}`))) continue;
      throw new PluginError(
        'PLUGIN_SET',
        plugin.name,
        `declares the validator kind '${kind}' but validates nothing: tap hooks.validate in setup`,
      );
    }
  }
}

function setupError(plugin: string, cause: unknown): PluginError {
  if (cause instanceof PluginError && cause.plugin === plugin) return cause;
  const text = messageOf(cause);
  return new PluginError('PLUGIN_SETUP', plugin, `setup failed: ${text}`, { cause });
}
