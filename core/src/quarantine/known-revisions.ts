import { Buffer } from 'node:buffer';
import { z } from 'zod';
import { parseDocument, type StoreView } from '../contract/index.ts';
import { isSecret, keyOf, type Revisions } from './identity.ts';
import { inSlices } from '../tools/in-slices.ts';
import { sha256 } from '../tools/sha256.ts';

/** Length in hex digits of an accepted object's shortened digest. Enough to make collisions in a cluster very unlikely. */
const MARK_HEX = 12;
const MARK_BYTES = MARK_HEX / 2;
/** Maximum number of object digests to persist. Objects beyond it count as never accepted after a restart. */
const MOST_MARKS = 16_384;

const Document = z.strictObject({
  version: z.literal(1),
  basis: z.string(),
  marks: z.base64().max(MOST_MARKS * MARK_BYTES * 2),
});

/**
 * Digests of the objects that were accepted before the last restart. If such an object is refused unchanged, the cause is something
 * else, mostly a new configuration.
 */
export class KnownRevisions {
  readonly basis: string;
  readonly #marks: ReadonlySet<string>;

  constructor(basis: string, marks: ReadonlySet<string>) {
    this.basis = basis;
    this.#marks = marks;
  }

  has(key: string, revision: string): boolean {
    return this.#marks.has(markOf(key, revision));
  }

  /** @throws NewerFormat, or another error for a broken document */
  static parse(text: string): KnownRevisions {
    const { basis, marks } = parseDocument(Document, text);
    const hex = Buffer.from(marks, 'base64').toString('hex');
    return new KnownRevisions(basis, new Set(hex.match(/.{12}/g) ?? []));
  }

  /** Serialises the digests of the accepted objects. Secrets are left out, since a digest could reveal their data. */
  static async describe(view: StoreView, basis: string, revisions: Revisions): Promise<string> {
    const marks = Buffer.alloc(MOST_MARKS * MARK_BYTES);
    let end = 0;
    for (const watch of view.watches) {
      await inSlices(view.watch(watch).list(), (object) => {
        if (isSecret(object) || end === marks.length) return;
        end += marks.write(markOf(keyOf(watch, object.metadata), revisions.of(object)), end, 'hex');
      });
    }
    const kept = marks.toString('base64', 0, end);
    return JSON.stringify({ version: 1, basis, marks: kept } satisfies z.input<typeof Document>);
  }
}

function markOf(key: string, revision: string): string {
  return sha256(`${key}\0${revision}`).slice(0, MARK_HEX);
}
