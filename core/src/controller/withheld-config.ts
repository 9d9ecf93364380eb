import { z } from 'zod';
import { parseDocument, type ConfigSource, type MergedConfig } from '../contract/index.ts';
import { canonicalJson } from '../tools/canonical-json.ts';
import { KeptDocument, type KeptDocumentOptions } from '../tools/kept-document.ts';
import { sha256 } from '../tools/sha256.ts';

const Document = z.strictObject({
  version: z.literal(1),
  refusal: z
    .strictObject({
      /** Of the refused configuration, and of its sources. Another release may merge the same sources to another digest. */
      digests: z.array(z.string()),
      /** The sources that went on serving. One without `spec` is the same in both configurations. */
      serving: z.array(
        z.strictObject({
          kind: z.enum(['library', 'config']),
          name: z.string(),
          spec: z.unknown().optional(),
          isCopy: z.boolean().optional(),
        }),
      ),
    })
    .optional(),
});
type Refusal = z.output<typeof Document>['refusal'];

export interface SourcedConfig {
  readonly merged: MergedConfig;
  readonly sources: readonly ConfigSource[];
}

const digestsOf = ({ merged, sources }: SourcedConfig): string[] => [
  merged.digest,
  sha256(canonicalJson(sources.map(({ kind, name, spec }) => ({ kind, name, spec })))),
];

const namesake = ({ sources }: SourcedConfig, { kind, name }: Pick<ConfigSource, 'kind' | 'name'>) =>
  sources.find((one) => one.kind === kind && one.name === name);

/**
 * Remembers that the hook `reviewConfig` has refused a configuration. A review needs a configuration to compare with, so a start on the
 * refused one first resumes the one that served. The refusal is then decided anew.
 */
export class WithheldConfig {
  readonly #options: Omit<KeptDocumentOptions, 'name' | 'quietMs'>;
  readonly #document: KeptDocument;
  #isRead = false;
  #hasGivenUp = false;
  #refusal: Refusal;

  constructor(options: Omit<KeptDocumentOptions, 'name' | 'quietMs'>) {
    this.#options = options;
    this.#document = new KeptDocument({ ...options, name: 'withheld-config', quietMs: 0 });
  }

  /** The sources to start with in place of `loaded`, if there are any. @throws Cancelled */
  async formerOf(loaded: SourcedConfig, signal: AbortSignal): Promise<readonly ConfigSource[] | undefined> {
    if (!this.#isRead) this.#refusal = this.#parse(await this.#document.read(signal));
    this.#isRead = true;
    const refusal = this.#refusal;
    if (refusal === undefined || this.#hasGivenUp) return undefined;
    if (!digestsOf(loaded).some((digest) => refusal.digests.includes(digest))) return undefined;
    return refusal.serving.map(({ kind, name, spec, isCopy }) => {
      const present = namesake(loaded, { kind, name });
      if (spec === undefined && present !== undefined) return present;
      return { kind, name, spec, ...(isCopy && present && { original: present.original ?? present }) };
    });
  }

  /** Why the document could not be read yet. */
  get unread(): Error | undefined {
    return this.#document.unread;
  }

  /** Ends the attempts to resume. */
  giveUp(error: unknown): void {
    this.#hasGivenUp = true;
    this.#options.log.warn(
      { err: error },
      'the former configuration cannot serve, so the new one starts without a review',
    );
  }

  refused(candidate: SourcedConfig, serving: SourcedConfig): void {
    const kept = serving.sources.map(({ kind, name, spec, original }) => {
      const same = namesake(candidate, { kind, name });
      return {
        kind,
        name,
        ...(original && { isCopy: true }),
        ...(!(same && canonicalJson(same.spec) === canonicalJson(spec)) && { spec }),
      };
    });
    this.#put({ digests: digestsOf(candidate), serving: kept });
  }

  /** Another configuration serves. */
  forget(): void {
    this.#put(undefined);
  }

  close(): Promise<void> {
    return this.#document.close();
  }

  #put(refusal: Refusal): void {
    if (JSON.stringify(refusal) === JSON.stringify(this.#refusal)) return;
    this.#refusal = refusal;
    this.#document.put(() => JSON.stringify({ version: 1, refusal }));
  }

  #parse(text: string | undefined): Refusal {
    try {
      return text === undefined ? undefined : parseDocument(Document, text).refusal;
    } catch (error) {
      this.#options.log.warn(
        { err: error },
        'the state does not say whether a review has refused this configuration',
      );
      return undefined;
    }
  }
}
