import type { KubeObject, ObjectRef, StoreView } from '../contract/index.ts';
import { wasLookedUp } from '../store/index.ts';
import { canonicalJson } from '../tools/canonical-json.ts';
import { sha256 } from '../tools/sha256.ts';

export interface WatchedObject {
  readonly watch: string;
  readonly object: KubeObject;
}

export function keyOf(
  watch: string,
  { namespace = '', name }: Pick<ObjectRef, 'name'> & { readonly namespace?: string },
): string {
  return `${watch}\0${namespace}\0${name}`;
}

export function keyOfObject({ watch, object }: WatchedObject): string {
  return keyOf(watch, object.metadata);
}

/** Finds an object in every watch that holds it, since a kind may be watched twice. Prefers the watches that renders read it from. */
export function findObjects(view: StoreView, ref: ObjectRef): readonly WatchedObject[] {
  const found = view.watches.flatMap((watch) => {
    const object = view.watch(watch).get(ref.namespace, ref.name);
    return object?.kind === ref.kind && object.apiVersion === ref.apiVersion ? [{ watch, object }] : [];
  });
  const read = found.filter(({ watch, object }) => wasLookedUp(view, watch, object));
  return read.length > 0 ? read : found;
}

/** Whether both are revisions of one object. False if it was deleted and created again. */
export function isSameObject(a: KubeObject, b: KubeObject): boolean {
  return a.metadata.uid === b.metadata.uid;
}

/**
 * Computes revisions from the content of objects without their status, so that only edits change them. The revision of a Secret is its
 * resourceVersion if it has one, since its data could be guessed from a digest.
 */
export class Revisions {
  readonly #known = new WeakMap<KubeObject, string>();

  of(object: KubeObject): string {
    let revision = this.#known.get(object);
    if (revision === undefined) {
      revision = this.#revision(object);
      this.#known.set(object, revision);
    }
    return revision;
  }

  #revision(object: KubeObject): string {
    const { metadata, status: _, ...content } = object;
    const { resourceVersion, generation: __, ...identity } = metadata;
    if (isSecret(object) && resourceVersion !== undefined)
      return `${WRITE}${metadata.uid ?? ''}/${resourceVersion}`;
    return sha256(canonicalJson({ ...content, metadata: identity }));
  }
}

const WRITE = 'write:';

export function isSecret({ kind }: Pick<KubeObject, 'kind'>): boolean {
  return kind === 'Secret';
}

/** The revision to persist. A digest of a Secret's data is replaced by '', so the Secret counts as changed after a restart. */
export function keptRevision(ref: ObjectRef, revision: string): string {
  return isSecret(ref) && !revision.startsWith(WRITE) ? '' : revision;
}
