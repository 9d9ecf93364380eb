import { z } from 'zod';
import {
  parseDocument,
  type ProfileStore,
  type Rendered,
  type RetainedProfile,
  type StateStore,
  type PluginContext,
} from '@haptic/core/contract';
import { KeptDocument, sha256 } from '@haptic/core/tools';
import { NOTHING_RETAINED, retainProfiles, type ProfileRetention } from './plan/index.ts';

/** Size limit of all persisted profiles (shared `defaults` sections), in characters. Recently used ones have priority. */
const BUDGET = 512 * 1024;
/** Debounce time for persisting the `defaults` profiles. They change often and are read only after a restart. */
const QUIET_MS = 30_000;

const Document = z.strictObject({
  version: z.literal(1),
  profiles: z.array(
    z.strictObject({
      name: z.string(),
      base: z.string(),
      text: z.string(),
      core: z.string(),
      /** Milliseconds since the Unix epoch. */
      lastUse: z.number(),
    }),
  ),
});

/** Serialises the retained profiles, except those of `secret` backends: using one of these again after a restart costs a reload. */
function describeRetention({ profiles, lastUse }: ProfileRetention): string {
  const newest = profiles
    .filter(({ secret }) => !secret)
    .map(({ name, base, text, core }) => ({ name, base, text, core, lastUse: lastUse.get(name) ?? 0 }))
    .sort((a, b) => b.lastUse - a.lastUse);
  let room = BUDGET;
  const kept = newest.filter(({ text }) => (room -= text.length) >= 0);
  return JSON.stringify({ version: 1, profiles: kept } satisfies z.input<typeof Document>);
}

/** @throws NewerFormat, or another error for a broken document */
function parseRetention(text: string): ProfileRetention {
  const kept = parseDocument(Document, text).profiles.filter(isWhole);
  const profiles = kept
    .map(({ name, base, text, core }): RetainedProfile =>
      Object.freeze({ name, base, text, core, secret: false }),
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  return {
    profiles: Object.freeze(profiles),
    lastUse: new Map(kept.map(({ name, lastUse }) => [name, lastUse])),
  };
}

/** Checks a stored profile's integrity: its name must match the digest of its text. */
function isWhole({ name, base, text }: Pick<RetainedProfile, 'name' | 'base' | 'text'>): boolean {
  const head = `defaults ${name} from ${base}\n`;
  return text.startsWith(head) && name === `be-${sha256(`${base}\n${text.slice(head.length)}`).slice(0, 16)}`;
}

export interface KeptProfilesOptions extends Pick<PluginContext, 'clock' | 'log'> {
  /** Without a store a restart forgets the `defaults` profiles. */
  readonly store: StateStore | undefined;
}

/** Recently used `defaults` profiles, remembered between renders and over restarts. */
export class KeptProfiles implements ProfileStore {
  readonly #options: KeptProfilesOptions;
  readonly #document: KeptDocument;
  #retention: ProfileRetention = NOTHING_RETAINED;

  constructor(options: KeptProfilesOptions) {
    this.#options = options;
    this.#document = new KeptDocument({ ...options, name: 'profiles', quietMs: QUIET_MS });
  }

  get all(): readonly RetainedProfile[] {
    return this.#retention.profiles;
  }

  /** The last error from reading the stored profiles, while `restore` is retrying. */
  get unread(): Error | undefined {
    return this.#document.unread;
  }

  /** Reads the stored profiles. A broken document is ignored, which costs reloads and nothing else. @throws Cancelled */
  async restore(signal: AbortSignal): Promise<void> {
    const text = await this.#document.read(signal);
    if (text === undefined) return;
    try {
      this.#retention = parseRetention(text);
    } catch (error) {
      this.#options.log.error(
        { err: error, document: 'profiles' },
        'stored state cannot be used and is ignored',
      );
    }
  }

  accepted(rendered: Rendered): void {
    const { clock } = this.#options;
    const { profiles } = this.#retention;
    this.#retention = retainProfiles(this.#retention, rendered, clock.wall());
    if (this.#retention.profiles !== profiles) this.#put();
  }

  /** Forgets all retained profiles, so that an unused one cannot block the next render. Returns whether any were retained. */
  forget(): boolean {
    if (this.#retention.profiles.length === 0) return false;
    this.#retention = NOTHING_RETAINED;
    this.#put();
    return true;
  }

  async close(): Promise<void> {
    await this.#document.close();
  }

  #put(): void {
    this.#document.put(() => describeRetention(this.#retention));
  }
}
