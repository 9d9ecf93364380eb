import type { Digest, FileEntry, RenderPlan } from '@haptic/core/contract';
import { canonicalJson, sha256 } from '@haptic/core/tools';
import { isOneIn, rechunk, splices, type Chunk, type Chunking, type Sequence } from '@haptic/collections';

export function digestOfAll(texts: readonly string[]): Digest {
  return sha256(texts.join('\n'));
}

/** The digest of all files except the main configuration. */
export interface FilesDigest {
  readonly entries: Sequence<FileEntry>;
  readonly chunks: readonly Chunk<Digest>[];
  readonly digest: Digest;
}

export const NO_FILES: FilesDigest = { entries: [], chunks: [], digest: digestOfAll([]) };

const FILES: Chunking<FileEntry, Digest> = {
  // Choose chunk boundaries by a hash of the path. Content digests would spread badly: thousands of files may hold the same certificate.
  ends: ({ path }) => isOneIn(32, path),
  build: (entries) =>
    digestOfAll(
      entries.map(
        ({ path, kind, digest, reloadOnChange }) => `${path}\n${kind}\n${digest}\n${reloadOnChange}`,
      ),
    ),
};

export function filesDigest(entries: Sequence<FileEntry>, known: FilesDigest): FilesDigest {
  const chunks = rechunk(known.chunks, splices(known.entries, entries), entries, FILES);
  if (chunks === known.chunks) return known;
  return { entries, chunks, digest: digestOfAll(chunks.map(({ value }) => value)) };
}

/** Caches digests by array identity: successive plans share their unchanged arrays. */
const listDigests = new WeakMap<readonly unknown[], Digest>();

/** The digest of a list. @param texts The canonical JSON of each item, if already computed. */
export function listDigest(list: readonly unknown[], texts?: readonly string[]): Digest {
  const digest = listDigests.get(list) ?? digestOfAll(texts ?? list.map(canonicalJson));
  listDigests.set(list, digest);
  return digest;
}

type Identified = Pick<RenderPlan, 'binds' | 'k8sResources' | 'statuses' | 'events'>;

export function idsOf(
  textId: Digest,
  files: FilesDigest,
  { binds, k8sResources, statuses, events }: Identified,
): Pick<RenderPlan, 'id' | 'releaseId' | 'textId'> {
  const id = digestOfAll([textId, files.digest, canonicalJson(binds)]);
  const releaseId = digestOfAll([id, listDigest(k8sResources), listDigest(statuses), listDigest(events)]);
  return { id, releaseId, textId };
}
