import { Cancelled, didYouMean, Refused, type WatchContent } from '@haptic/core/contract';
import { missingServices } from './missing-services.ts';
import { isTls, namedKindOf } from './named-choice.ts';
import { ProposedNames } from './proposed-names.ts';
import { objectKey, References, type NamedKind } from './references.ts';
import { WatchFeed, type FeedOptions } from './watch-feed.ts';

export type SubscriptionOptions = Pick<
  FeedOptions,
  'sink' | 'api' | 'discovery' | 'pool' | 'interests' | 'clock' | 'log'
> & {
  readonly watches: Readonly<Record<string, WatchContent>>;
  readonly signal: AbortSignal;
};

/** Changes within this time are handled together, because one change of a user often writes several objects. Milliseconds. */
const REFERENCES_QUIET_MS = 100;

export class Subscription {
  readonly #options: SubscriptionOptions;
  readonly #feeds: readonly WatchFeed[];
  readonly #ignoreNames: () => void;
  #refiltering = false;

  constructor(parts: SubscriptionOptions) {
    this.#options = parts;
    const { watches, signal, ...common } = parts;
    const { interests, clock, log } = parts;
    const references = { secrets: new References(), configMaps: new References() };
    const awaits = (kind: NamedKind, name: string) => this.#feeds.some((feed) => feed.awaits(kind, name));
    const proposed = new ProposedNames({
      references,
      awaits,
      refilter: () => this.#refilter(),
      clock,
      signal,
    });
    const named = {
      references,
      awaits,
      namesChanged: () => this.#refilterSoon(),
      namedCame: () => {
        for (const feed of this.#feeds) feed.passWaiting();
        proposed.came();
      },
    };
    const services = {
      isMissing: missingServices(watches, parts.sink),
      servicesCame: () => {
        for (const feed of this.#feeds) feed.serviceWait.passReady();
      },
    };
    this.#feeds = Object.entries(watches).map(
      ([name, watch]) => new WatchFeed({ ...common, ...named, ...services, name, watch }),
    );
    this.#ignoreNames = interests.followNames({
      keepsSecret: (secret) => isTls(secret) || references.secrets.has(objectKey(secret.metadata)),
      namesChanged: () => {
        for (const feed of this.#feeds) feed.noteAll();
        this.#refilter();
      },
      readNamed: (kind, object) =>
        proposed.read((what) => interests.named(what, kind, object, log).map(objectKey)),
    });
  }

  /** Resolves when the store is complete. @throws Refused with every required kind that the server does not serve */
  async fill(): Promise<void> {
    // Before the first discovery no kind counts as missing.
    await this.#options.discovery.known;
    if (this.#options.signal.aborted) throw new Cancelled();
    const missing = this.#feeds.filter(({ watch, isServed }) => !watch.optional && !isServed);
    if (missing.length > 0) throw new Refused(missing.map((feed) => this.#notServed(feed)));
    const [named, others] = [true, false].map((wanted) =>
      this.#feeds.filter(({ watch }) => (namedKindOf(watch) !== undefined) === wanted),
    );
    await this.#start(others!);
    // Start the watches by name last, because the objects of the other watches determine which ones are needed.
    await this.#start(named!);
  }

  /** Resolves each watch's API version again after the served kinds have changed. */
  resolve(): void {
    for (const feed of this.#feeds) feed.resolve();
  }

  stop(): void {
    this.#ignoreNames();
    for (const feed of this.#feeds) feed.stop();
  }

  async #start(feeds: readonly WatchFeed[]): Promise<void> {
    if (this.#options.signal.aborted) throw new Cancelled();
    for (const feed of feeds) feed.resolve();
    await Promise.all(feeds.map(({ synced }) => synced));
  }

  /** Updates the watches by name once for all references that change at about the same time. */
  #refilterSoon(): void {
    if (this.#refiltering) return;
    this.#refiltering = true;
    this.#refilterLater().catch((error: unknown) => {
      if (!this.#options.signal.aborted) {
        this.#options.log.error({ err: error }, 'cannot read the Secrets and ConfigMaps that objects name');
      }
    });
  }

  async #refilterLater(): Promise<void> {
    await this.#options.clock.sleep(REFERENCES_QUIET_MS, this.#options.signal);
    this.#refiltering = false;
    this.#refilter();
  }

  #refilter(): void {
    for (const feed of this.#feeds) feed.refilter();
  }

  #notServed({ name, watch }: WatchFeed): { readonly where: string; readonly message: string } {
    const { discovery } = this.#options;
    const served = discovery.resourcesOf(watch.apiVersions).map(({ resource }) => resource);
    const versions = watch.apiVersions.join(' or ');
    const hint = didYouMean(watch.resources, served);
    const message = `the API server serves no ${watch.resources} of ${versions}${hint}; install what defines them, or mark the watch as optional`;
    return { where: `watchedResources.${name}`, message };
  }
}
