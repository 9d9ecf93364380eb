import { isDeepStrictEqual } from 'node:util';
import { isJsonObject, type ConfigSource, type JsonObject } from '@haptic/core/contract';

/** Optional shipped libraries that are skipped on a name clash, because an operator's own templates may predate them. */
const YIELDING = new Set(['gateway']);

const KINDS = ['watchedResources', 'templateSnippets', 'maps', 'files'];

function member(value: unknown, key: string): JsonObject {
  const found = isJsonObject(value) ? value[key] : undefined;
  return isJsonObject(found) ? found : {};
}

function groupOf({ apiVersion, apiVersions }: JsonObject): string | undefined {
  const [first] = [apiVersion ?? apiVersions].flat();
  return typeof first === 'string' ? first.split('/')[0] : undefined;
}

/**
 * Returns the entry, e.g. `watchedResources.gateways`, by which an operator's library or config (`own`) clashes with an optional shipped
 * library, which is then left out. A library clashes if it defines a watch, snippet, map or file of the same name differently. A config
 * clashes only by a watch of the same name for another API group; its other entries override the shipped ones as usual.
 */
export function yieldsTo(shipped: ConfigSource, own: ConfigSource): string | undefined {
  if (!YIELDING.has(shipped.name)) return undefined;
  for (const kind of KINDS) {
    const [ours, theirs] = [member(shipped.spec, kind), member(own.spec, kind)];
    const taken = Object.keys(ours).find((name) => {
      if (!Object.hasOwn(theirs, name)) return false;
      if (own.kind === 'library') return !isDeepStrictEqual(ours[name], theirs[name]);
      return groupOf(member(ours, name)) !== groupOf(member(theirs, name));
    });
    if (taken !== undefined) return `${kind}.${taken}`;
  }
  return undefined;
}
