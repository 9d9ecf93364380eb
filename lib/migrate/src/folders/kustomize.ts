import { basename, dirname } from 'node:path';
import {
  mergeJson,
  Refused,
  type JsonObject,
  type KubeObject,
  type YamlDocument,
} from '@haptic/core/contract';
import { listAt, textAt, textOf } from '../fields.ts';
import type { Inventory } from '../inventory.ts';
import type { Sources } from './releases.ts';

export interface File {
  readonly path: string;
  readonly text: string;
  readonly documents: readonly (YamlDocument | Refused)[];
}

/** What the Kustomizations of folders add to the manifests beside them. Patches are not applied. */
export class Kustomizations {
  readonly #byFolder = new Map<string, { readonly path: string; readonly value: unknown }>();

  constructor(files: readonly File[]) {
    for (const { path, documents } of files) {
      const [first] = documents;
      if (/^kustomization\./i.test(basename(path)) && !(first instanceof Refused))
        this.#byFolder.set(dirname(path), { path, value: first?.value });
    }
  }

  /** The namespace that the nearest Kustomization gives the objects of a file. */
  namespaceOf(path: string): string {
    const own = textAt(this.#byFolder.get(path)?.value, 'namespace');
    return own || (dirname(path) === path ? '' : this.namespaceOf(dirname(path)));
  }

  /** The documents of a file, with that namespace where they have none. */
  placed({ path, documents }: File): File['documents'] {
    const namespace = this.namespaceOf(path);
    return documents.map((document) =>
      namespace === '' || document instanceof Refused || !textAt(document.value, 'metadata.name')
        ? document
        : { ...document, value: mergeJson({ metadata: { namespace } }, document.value as JsonObject) },
    );
  }

  /** Adds the ConfigMaps of `configMapGenerator` that may concern the controller, and notes what is left out. */
  generate(inventory: Inventory, read: Sources['file']): void {
    for (const [folder, { path, value }] of this.#byFolder) {
      for (const generator of listAt(value, 'configMapGenerator')) {
        const name = textAt(generator, 'name');
        if (!/nginx|haproxy|ingress/.test(`${name} ${folder}`)) continue;
        const namespace = textAt(generator, 'namespace') || this.namespaceOf(path) || 'default';
        const before = inventory.find('ConfigMap', namespace, name);
        const data = dataOf(generator, (file) => read(file, folder));
        if (before && textAt(generator, 'behavior') === '') continue;
        const own = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace, name }, data };
        const kept = textAt(generator, 'behavior') === 'merge' ? before : before && { ...before, data: {} };
        inventory.add(mergeJson((kept ?? {}) as JsonObject, own) as KubeObject);
      }
      const patches = ['patches', 'patchesStrategicMerge', 'patchesJson6902'].flatMap((key) =>
        listAt(value, key),
      );
      if (patches.some((patch) => /ingress-nginx/.test(JSON.stringify(patch))))
        inventory.skip(path, 'it patches ingress-nginx; read the output of "kustomize build" instead', true);
    }
  }
}

function dataOf(generator: unknown, read: (file: string) => string | undefined): JsonObject {
  const pairs = (field: string) => listAt(generator, field).map((one) => textOf(one).split(/=(.*)/s));
  return Object.fromEntries([
    ...pairs('literals').map(([key = '', value = '']) => [key, value.replace(/^(["'])(.*)\1$/s, '$2')]),
    ...pairs('files').flatMap(([key = '', file = key]) => {
      const text = read(file);
      return text === undefined ? [] : [[basename(key), text]];
    }),
  ]) as JsonObject;
}
