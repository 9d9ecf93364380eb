import type { Fixtures, HttpResource } from '../contract/config.ts';
import type { Contents } from '../contract/contents.ts';
import type { KubeObject } from '../contract/object.ts';

export function fixtureIdentity({ apiVersion, kind, metadata }: KubeObject): string {
  return JSON.stringify([apiVersion, kind, metadata.namespace ?? '', metadata.name]);
}

/** Merges the fixtures that all tests share with a test's own. For the same object, the test's version wins. */
export function mergeFixtures(shared: Fixtures, own: Fixtures): Fixtures {
  const merged: Record<string, readonly KubeObject[]> = { ...shared };
  for (const [watch, objects] of Object.entries(own)) {
    const below = Object.hasOwn(shared, watch) ? shared[watch]! : [];
    const replaced = new Set(objects.map(fixtureIdentity));
    merged[watch] = [...below.filter((object) => !replaced.has(fixtureIdentity(object))), ...objects];
  }
  return merged;
}

/** Normalises a URL into the key under which a test's mocked HTTP response is looked up. */
export function contentKey(url: string): string {
  return new URL(url).href;
}

/** Merges the mocked HTTP responses of tests by URL; `own` replaces `shared`. */
export function mergeContents(shared: readonly HttpResource[], own: readonly HttpResource[]): Contents {
  return new Map([...shared, ...own].map(({ url, content }) => [contentKey(url), content]));
}

/** `Ingress shop/web`, as messages name an object. */
export function fixtureName({ kind, metadata }: KubeObject): string {
  return `${kind} ${metadata.namespace === undefined ? '' : `${metadata.namespace}/`}${metadata.name}`;
}
