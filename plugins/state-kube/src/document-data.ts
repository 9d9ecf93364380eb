import { gunzipSync, gzipSync } from 'node:zlib';
import { nameOfNewer, Refused } from '@haptic/core/contract';

/** Documents above this size are compressed. Bytes. */
const LARGEST_PLAIN = 64 * 1024;
/** Upper bound for one stored document. */
const LARGEST = 256 * 1024;
/** Upper bound for all documents: the size limit of a Secret. */
const LARGEST_SUM = 1024 * 1024;
/** Upper bound for a decompressed document, which limits memory if the Secret was manipulated. */
const LARGEST_UNPACKED = 16 * 1024 * 1024;

/** The gzip magic number, which distinguishes compressed documents from plain text. */
const GZIP = Buffer.from([0x1f, 0x8b]);

/** Documents by name, in Base64 as in the `data` of a Secret; null removes one. */
export type DocumentData = Readonly<Record<string, string | null>>;

/** @throws Refused for a document that is too large */
export function documentData(name: string, document: string): DocumentData {
  if (Buffer.byteLength(document) <= LARGEST_PLAIN)
    return { [name]: Buffer.from(document).toString('base64') };
  const packed = gzipSync(document);
  if (packed.length > LARGEST) {
    throw new Refused(
      `the document "${name}" is too large to be kept: ${packed.length} bytes, at most ${LARGEST}`,
    );
  }
  return { [name]: packed.toString('base64') };
}

/**
 * The Secret data that replaces a document. If a newer HAPTIC release wrote `current`, a backup of it is kept under another key.
 * @throws Refused for a document that is too large
 */
export function replacingData(name: string, current: string | undefined, document: string): DocumentData {
  const newer = nameOfNewer(name, current, document);
  return { ...(newer !== undefined && documentData(newer, current!)), ...documentData(name, document) };
}

/** @throws Refused with the size of each document if all together are too large */
export function checkSum(stored: Readonly<Record<string, unknown>>, change: DocumentData): void {
  const sizes = Object.entries({ ...(stored['data'] as object | undefined), ...change }).map(
    ([name, text]) => [name, typeof text === 'string' ? Buffer.byteLength(text, 'base64') : 0] as const,
  );
  const sum = sizes.reduce((before, [, size]) => before + size, 0);
  if (sum <= LARGEST_SUM) return;
  const largestFirst = sizes.toSorted(([, one], [, other]) => other - one);
  const list = largestFirst.map(([name, size]) => `${name} ${size}`).join(', ');
  throw new Refused(
    `all documents together are too large to be kept: ${sum} bytes (${list}), at most ${LARGEST_SUM}`,
  );
}

/**
 * Reads a document of a Secret; undefined if it does not exist. One that cannot be decompressed is returned as an empty text, which its
 * reader treats as broken.
 */
export function documentOf(name: string, { data }: Readonly<Record<string, unknown>>): string | undefined {
  if (typeof data !== 'object' || data === null || !Object.hasOwn(data, name)) return undefined;
  const text = (data as Readonly<Record<string, unknown>>)[name];
  if (typeof text !== 'string') return undefined;
  const bytes = Buffer.from(text, 'base64');
  if (!bytes.subarray(0, GZIP.length).equals(GZIP)) return bytes.toString();
  try {
    return gunzipSync(bytes, { maxOutputLength: LARGEST_UNPACKED }).toString();
  } catch {
    return '';
  }
}
