import { z } from 'zod';
import {
  parseDocument,
  type Clock,
  type Hooks,
  type Log,
  type MergedConfig,
  type ResourceSource,
  type StateStore,
} from '../contract/index.ts';
import { withDeadline } from '../tools/deadline.ts';
import type { Pipeline } from '../pipeline/index.ts';
import { KeptDocument } from '../tools/kept-document.ts';
import { deepFreeze } from '../tools/deep-freeze.ts';
import { Watching } from '../store/index.ts';

export interface FormerConfigOptions {
  readonly hooks: Pick<Hooks, 'configAccepted' | 'configRejected'>;
  readonly pipeline: Pick<Pipeline, 'prepare'>;
  readonly source: ResourceSource;
  readonly store: StateStore | undefined;
  readonly clock: Clock;
  readonly log: Log;
}

const Document = z.strictObject({ version: z.literal(1), config: z.looseObject({ digest: z.string() }) });

const NAME = 'config';

/**
 * The configuration that was accepted last, kept over a restart. When the controller starts on a refused configuration,
 * the previous one validates proposed changes on top of the live objects, so that the webhook can answer. It is never
 * deployed.
 */
export class FormerConfig {
  readonly #options: FormerConfigOptions;
  readonly #document: KeptDocument;
  readonly #stop: AbortSignal;
  #isServing = false;
  #loading: Promise<void> | undefined;
  #watching: Watching | undefined;
  #config: MergedConfig | undefined;

  constructor(options: FormerConfigOptions, stop: AbortSignal) {
    const { hooks } = options;
    this.#options = options;
    this.#stop = stop;
    this.#document = new KeptDocument({ ...options, name: NAME, quietMs: 0 });
    hooks.configAccepted.tap('core', (config) => this.#accepted(config));
    hooks.configRejected.tap('core', () => {
      if (!this.#isServing) this.#loading ??= this.#load();
    });
  }

  /** The configuration accepted before the restart. Undefined until its watches sync, and once another one serves. */
  get current(): { readonly config: MergedConfig; readonly watching: Watching } | undefined {
    return this.#config && this.#watching && { config: this.#config, watching: this.#watching };
  }

  async close(): Promise<void> {
    this.#watching?.stop();
    await this.#loading;
    await this.#document.close();
  }

  #accepted(config: MergedConfig): void {
    this.#isServing = true;
    this.#config = undefined;
    this.#watching?.stop();
    // Stored without the validation tests, which are large and not needed to render.
    this.#document.put(() => JSON.stringify({ version: 1, config: { ...config, validationTests: {} } }));
  }

  async #load(): Promise<void> {
    const { pipeline, source, clock, log } = this.#options;
    try {
      const text = await this.#document.read(this.#stop);
      if (text === undefined || this.#isServing) return;
      const kept = deepFreeze(parseDocument(Document, text).config) as unknown as MergedConfig;
      const watching = new Watching(source, kept.watchedResources, log);
      this.#watching = watching;
      await withDeadline(() => watching.synced(), { ms: Infinity, signal: this.#stop, clock });
      const { config } = pipeline.prepare(kept, ({ watch }) => watching.isServed(watch));
      if (this.#isServing) return;
      this.#config = config;
      log.warn(
        { config: config.digest },
        'the configuration accepted before the restart validates changes of objects',
      );
    } catch (error) {
      if (this.#stop.aborted || this.#isServing) return;
      log.error({ err: error }, 'no configuration can validate changes of objects, so they are denied');
    }
  }
}
