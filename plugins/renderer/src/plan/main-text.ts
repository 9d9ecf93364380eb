import { MAIN_CONFIG, type Digest, type FileEntry, type Section } from '@haptic/core/contract';
import { startSha256 } from '@haptic/core/tools';
import { ChunkedList, mapSplices, rechunk, splices, type Chunk, type Chunking } from '@haptic/collections';
import type { BuiltSection } from './backend-section.ts';
import { digestOfAll } from './digests.ts';
import { stampSection } from './stamp.ts';
import { encoded } from './text-facts.ts';

interface Written {
  /** Hash of the digests of this chunk's sections. */
  readonly digest: Digest;
  readonly length: number;
  readonly built: readonly BuiltSection[];
  /** The chunk as UTF-8. Encoded on first read, so that encoding does not delay sending runtime operations to the pods. */
  bytes: Uint8Array | undefined;
}

/** The rendered haproxy.cfg, kept in chunks. They are concatenated only when the whole file is read. */
export interface MainText {
  /** All sections except the stamp, the first section, which holds the digest of the others. */
  readonly built: ChunkedList<BuiltSection>;
  readonly chunks: readonly Chunk<Written>[];
  readonly textId: Digest;
  /** All sections, including the leading `stamp` section with the config digest. */
  readonly sections: ChunkedList<Section>;
  readonly pieces: () => readonly Uint8Array[];
  readonly entry: FileEntry;
}

/** Average number of sections in a chunk. Changing it changes the config digest (`textId`), which is a hash of the chunks' digests. */
const MEAN_LENGTH = 64;

const SECTIONS: Chunking<BuiltSection, Written> = {
  ends: ({ section }) => Number.parseInt(section.digest.slice(-3), 16) % MEAN_LENGTH === 0,
  build: (built) => ({
    digest: digestOfAll(built.map(({ section }) => section.digest)),
    length: built.reduce((sum, { section }) => sum + section.length, 0),
    built,
    bytes: undefined,
  }),
};

const DIGEST = Symbol('digest');

/** One getter shared by all file entries. V8 would keep a per-object getter, and its closure, until a full garbage collection. */
const LAZY_DIGEST: PropertyDescriptor = {
  enumerable: true,
  get(this: { [DIGEST](): Digest }) {
    return this[DIGEST]();
  },
};

function bytesOf({ value }: Chunk<Written>): Uint8Array {
  return (value.bytes ??= encoded(value.built.map(({ text }) => text).join('')));
}

/**
 * Builds the haproxy.cfg file. Its digest is computed lazily, because it cannot be updated incrementally: the file begins with `stamp`, a
 * digest of the other sections, so every change alters its first bytes.
 */
function fileOf(stamp: string, chunks: MainText['chunks']): Pick<MainText, 'pieces' | 'entry'> {
  let known: readonly Uint8Array[] | undefined;
  let digest: Digest | undefined;
  const pieces = (): readonly Uint8Array[] => (known ??= [encoded(stamp), ...chunks.map(bytesOf)]);
  const hashed = (): Digest =>
    (digest ??= pieces()
      .reduce((hash, piece) => hash.update(piece), startSha256())
      .digest('hex'));
  const size = chunks.reduce((sum, { value }) => sum + value.length, stamp.length);
  const head = Object.defineProperties(
    { path: MAIN_CONFIG, kind: 'config' },
    { digest: LAZY_DIGEST, [DIGEST]: { value: hashed } },
  );
  const entry = Object.freeze(Object.assign(head, { size, reloadOnChange: true })) as FileEntry;
  return { pieces, entry };
}

export function mainText(built: ChunkedList<BuiltSection>, known?: MainText): MainText {
  const edits = splices(known?.built ?? [], built);
  if (known !== undefined && edits.length === 0) return known;
  const chunks = rechunk(known?.chunks ?? [], edits, built, SECTIONS);
  const textId = digestOfAll(chunks.map(({ value }) => value.digest));
  const stamp = stampSection(textId);
  const before = known?.sections ?? ChunkedList.of([stamp.section]);
  const afterStamp = edits.map((edit) => ({ ...edit, at: edit.at + 1 }));
  const sections = before.spliced([
    { at: 0, removed: before.slice(0, 1), added: [stamp.section] },
    ...mapSplices(afterStamp, before, ({ section }) => section),
  ]);
  // Reuse the previous file if its text is unchanged, e.g. when a section only moved to another line of its template.
  const { pieces, entry } = known?.textId === textId ? known : fileOf(stamp.text, chunks);
  return { built, chunks, textId, sections, pieces, entry };
}
