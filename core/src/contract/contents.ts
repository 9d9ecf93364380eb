import type { JsonObject } from './object.ts';
import { serviceKey, type ServiceKey } from './service-key.ts';

/** Bodies of the URLs that templates fetch, by key. Immutable: newly fetched bodies come in a new map. */
export type Contents = ReadonlyMap<string, string>;

export const NO_CONTENTS: Contents = new Map();

/** A template's request for the body of a URL, whether or not it has been fetched yet. */
export interface ContentRequest {
  readonly key: string;
  /** Fetch options, passed on to the plugin that fetches the URL. */
  readonly options: JsonObject;
  /** `snippet:line:column` of the first expression that requested the URL. */
  readonly place: string;
}

/** Lets template globals read fetched URL bodies, and records which ones the render asked for. */
export interface ContentReader {
  /**
   * The fetched body of the URL `key`, or undefined if it is not available yet.
   *
   * @throws Error if this render already requested the URL with other options. The message names the template line that did.
   */
  read(key: string, options: JsonObject): string | undefined;
}

/**
 * Thrown by a template global that needs a URL body which has not been fetched yet. The render waits for it, and no
 * object goes into quarantine.
 */
export class ContentMissing extends Error {
  override readonly name = 'ContentMissing';
}

/** Where requests for URLs may go: the options of the plugin `http-store`. */
export interface FetchRules {
  readonly allowHosts: readonly string[];
  readonly allowAddresses: readonly string[];
}

/**
 * Fetches contents, the bodies of the URLs that templates read. At most one plugin provides it. The core accepts a
 * content only after all validators have passed a render of the live objects with it.
 */
export interface ContentSource {
  /** They also hold for the requests of agents to the issuers of logins. Without them, agents send none. */
  readonly rules?: FetchRules | undefined;
  /** The validated URL bodies, which renders may read. Returns the same map until another body is accepted. */
  accepted(): Contents;
  /** Newly fetched URL bodies that await validation. Excludes refused ones. */
  pending(): Contents;
  /** Sets the URLs that templates currently request. All other URLs need not be refreshed. */
  want(requests: readonly ContentRequest[]): void;
  /** Resolves after one attempt to fetch each URL, successful or not. Ignores URLs that no template requests. */
  attempted(keys: readonly string[], signal: AbortSignal): Promise<void>;
  /** Makes these URL bodies available to renders. A newer body that arrived in the meantime stays pending. */
  accept(contents: Contents): void;
  /** Rejects these URL bodies; earlier ones stay in use. They are retried when they change or after `reconsider`. */
  refuse(contents: Contents, reason: Error): void;
  /** Makes refused URL bodies pending again. Called for a new configuration, which may accept them. */
  reconsider(): void;
  /** Calls the listener when a newly fetched URL body awaits validation. Returns a function that unsubscribes. */
  onPending(listener: () => void): () => void;
}
export const CONTENT_SOURCE: ServiceKey<ContentSource> = serviceKey('content-source');
