import { Held, type KubeObject, type PluginContext } from '@haptic/core/contract';
import { configSet } from './config-set.ts';

/** Annotation on the config: a digest of the custom plugins and validators in the same Helm release. */
const EXTENSIONS = 'haproxy-haptic.org/extensions';

export interface UnfinishedChangeOptions extends Pick<PluginContext, 'clock' | 'log'> {
  /** The digest of the custom plugins and validators that this controller runs with. */
  readonly extensions?: string | undefined;
  /** How long to wait for a library that is missing or has another revision than the config names. Milliseconds. */
  readonly libraryWait: number;
  readonly successorWait: number;
}

/**
 * A Helm upgrade writes its objects one by one and then replaces the controllers. Loading waits for the rest of the
 * change, so that an intermediate state is not rejected. The wait is limited: a change that is never finished is
 * validated and reported as it is.
 */
export class UnfinishedChange {
  readonly #options: UnfinishedChangeOptions;
  #loaded: { readonly extensions: string | undefined } | undefined;
  #waiting: { readonly awaited: string; readonly until: number } | undefined;

  constructor(options: UnfinishedChangeOptions) {
    this.#options = options;
  }

  /**
   * Waits a limited time for the libraries that the config refers to or, if the config needs other plugins, for this controller's
   * replacement. `signal` aborts when an object changes, since another load begins then.
   */
  async wait(
    config: KubeObject,
    libraries: ReadonlyMap<string, KubeObject>,
    signal: AbortSignal,
  ): Promise<void> {
    const { extensions: own, libraryWait, successorWait } = this.#options;
    const extensions = config.metadata.annotations?.[EXTENSIONS];
    const isChanged = this.#loaded !== undefined && extensions !== this.#loaded.extensions;
    if (isChanged && extensions !== own)
      await this.#await('controllers with its plugins', successorWait, signal);
    else if (isIncomplete(config, libraries)) await this.#await('its libraries', libraryWait, signal);
    else this.#waiting = undefined;
    this.#loaded = { extensions };
  }

  async #await(awaited: string, ms: number, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options;
    if (this.#waiting?.awaited !== awaited) {
      this.#waiting = { awaited, until: clock.now() + ms };
      log.info({ waitMs: ms }, `a changed configuration waits for ${awaited}`);
    }
    const left = this.#waiting.until - clock.now();
    if (left > 0) await clock.sleep(left, signal);
  }
}

function isIncomplete(config: KubeObject, libraries: ReadonlyMap<string, KubeObject>): boolean {
  try {
    configSet(config, libraries);
    return false;
  } catch (error) {
    return error instanceof Held;
  }
}
