import {
  parseDocument,
  serviceKey,
  type KubeObject,
  type Log,
  type ServiceKey,
  type StateStore,
  type WatchView,
} from '@haptic/core/contract';
import { z } from 'zod';
import { readKeyPair } from './key-pair.ts';

/** Finds the last valid revision of an invalid Secret. */
export type LastGood = (invalid: KubeObject) => KubeObject | undefined;

/** For sources of routes that serve certificates on ports of their own. `lookup` takes Secrets of the watch `certificates`. */
export const LAST_GOOD_CERTIFICATES: ServiceKey<{ readonly lookup: LastGood }> =
  serviceKey('last-good-certificates');

const DOCUMENT = 'last-good-certificates';
const revision = z.strictObject({
  namespace: z.string(),
  name: z.string(),
  uid: z.string().optional(),
  /** In base64, as in the Secret. */
  cert: z.string(),
  key: z.string(),
});
type Revision = z.output<typeof revision>;
const document = z.strictObject({ version: z.literal(1), secrets: z.array(revision) });
const EMPTY = JSON.stringify({ version: 1, secrets: [] });

/** The share of the state that these certificates may take: about twenty with RSA keys and chains. Bytes. */
const MOST_BYTES = 160 * 1024;

const keyOf = ({ namespace = '', name }: { readonly namespace?: string; readonly name: string }): string =>
  `${namespace}/${name}`;
const isValid = (secret: KubeObject): boolean => !('problem' in readKeyPair(secret));

/**
 * Knows the last valid revision of invalid TLS Secrets. While a Secret is invalid, and only then, that revision is in the state store, so
 * that the next leader serves it, too.
 */
export class LastGoodCertificates {
  readonly #served: () => WatchView | undefined;
  readonly #replacements = new WeakMap<KubeObject, KubeObject>();
  /** The Secrets of which an invalid revision was seen. */
  readonly #suspects = new Map<string, { readonly namespace: string; readonly name: string }>();
  #kept = new Map<string, Revision>();
  /** What the store has; undefined if that is unknown. */
  #stored: string | undefined;
  #busy = Promise.resolve();
  /** Replaced when it may answer differently, since renders cache its answers. */
  lookup: LastGood = (invalid) => this.#find(invalid);

  /** @param served The Secrets of the last accepted render, so that a certificate from a test or dry run never becomes a fallback. */
  constructor(served: () => WatchView | undefined) {
    this.#served = served;
  }

  /** Reads what a former leader has kept. Never rejects. */
  async restore(store: StateStore, log: Log): Promise<void> {
    this.#stored = undefined;
    try {
      const text = (await store.read(DOCUMENT)) ?? EMPTY;
      this.#stored = text;
      const { secrets } = parseDocument(document, text);
      this.#kept = new Map(secrets.map((one) => [keyOf(one), one]));
      for (const one of secrets) this.#suspects.set(keyOf(one), one);
      if (secrets.length > 0) this.lookup = (invalid) => this.#find(invalid);
    } catch (error) {
      // The text of a parser's error may quote a key.
      log.warn(
        { document: DOCUMENT, error: (error as Error).name },
        'cannot read the last valid certificates',
      );
    }
  }

  /** Stores the revisions that are served in place of invalid ones. A failed write is repeated at the next call. Never rejects. */
  keep(store: StateStore, log: Log): Promise<void> {
    this.#busy = this.#busy
      .then(() => this.#write(store, log))
      .catch((err: unknown) => log.warn({ err }, 'cannot keep the last valid certificates'));
    return this.#busy;
  }

  async #write(store: StateStore, log: Log): Promise<void> {
    if (this.#stored === undefined) await this.restore(store, log);
    const served = this.#served();
    if (this.#stored === undefined || served === undefined) return;
    const secrets = withinBudget(this.#inUse(served));
    this.#kept = new Map(secrets.map((one) => [keyOf(one), one]));
    const text = JSON.stringify({ version: 1, secrets });
    if (text === this.#stored) return;
    await store.write(DOCUMENT, text);
    this.#stored = text;
  }

  #inUse(served: WatchView): readonly Revision[] {
    return [...this.#suspects].flatMap(([key, { namespace, name }]) => {
      const secret = served.get(namespace, name);
      if (secret === undefined) this.#suspects.delete(key);
      const former = secret && !isValid(secret) && this.#find(secret);
      if (!former) return [];
      const data = former['data'] as Readonly<Record<'tls.crt' | 'tls.key', string>>;
      return [{ namespace, name, uid: secret.metadata.uid, cert: data['tls.crt'], key: data['tls.key'] }];
    });
  }

  #find(invalid: KubeObject): KubeObject | undefined {
    const { namespace = '', name } = invalid.metadata;
    this.#suspects.set(keyOf({ namespace, name }), { namespace, name });
    const found = this.#replacements.get(invalid) ?? this.#fromKept(invalid) ?? this.#fromServed(invalid);
    if (found !== undefined) this.#replacements.set(invalid, found);
    return found;
  }

  #fromKept(invalid: KubeObject): KubeObject | undefined {
    const kept = this.#kept.get(keyOf(invalid.metadata));
    if (kept === undefined || kept.uid !== invalid.metadata.uid) return undefined;
    const former = Object.freeze({
      ...invalid,
      data: Object.freeze({ 'tls.crt': kept.cert, 'tls.key': kept.key }),
    });
    return isValid(former) ? former : undefined;
  }

  #fromServed({ metadata: { namespace = '', name, uid } }: KubeObject): KubeObject | undefined {
    const before = this.#served()?.get(namespace, name);
    if (before === undefined || before.metadata.uid !== uid) return undefined;
    return isValid(before) ? before : this.#replacements.get(before);
  }
}

/** Takes one of each namespace in turn, small ones first, so that the Secrets of one namespace cannot displace those of others. */
function withinBudget(revisions: readonly Revision[]): readonly Revision[] {
  const size = (one: Revision): number => JSON.stringify(one).length;
  const bySize = revisions.toSorted((a, b) => size(a) - size(b));
  const turns = [...Map.groupBy(bySize, ({ namespace }) => namespace).values()]
    .flatMap((own) => own.map((one, turn) => ({ one, turn })))
    .toSorted((a, b) => a.turn - b.turn);
  let left = MOST_BYTES;
  return turns.map(({ one }) => one).filter((one) => (left -= size(one)) >= 0);
}
