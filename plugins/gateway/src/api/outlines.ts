import { isJsonObject, nearest, type KubeObject } from '@haptic/core/contract';
import { parseHost } from '@haptic/routing';
import { GROUP, port } from './common.ts';
import { METHODS } from './definitions/filters.ts';

// An object with a mistake must not leave its requests to a laxer one. Its outline is a valid spec that claims the same hosts, paths or
// Services as far as they can be read, and serves none of them.

/** A field of an unchecked value, also under a misspelt name. */
export function fieldOf(value: unknown, name: string): unknown {
  if (!isJsonObject(value)) return undefined;
  return value[name] ?? value[nearest(name, Object.keys(value)) ?? name] ?? undefined;
}

/** The items of a field, which may lack its brackets. */
export const itemsOf = (value: unknown, name: string): readonly unknown[] =>
  [fieldOf(value, name) ?? []].flat();

/** Those of the named fields that are text. */
export function textsOf<const N extends string>(
  value: unknown,
  ...names: readonly N[]
): Partial<Record<N, string>> {
  const texts = names.map((name) => [name, fieldOf(value, name)] as const);
  return Object.fromEntries(texts.filter(([, text]) => typeof text === 'string')) as Record<N, string>;
}

/** The word that a text was meant to be. */
export const meant = (text: unknown, words: readonly string[]): string | undefined =>
  typeof text === 'string' ? nearest(text, words) : undefined;

const portOf = (value: unknown): number | undefined => port.safeParse(Number(fieldOf(value, 'port'))).data;

const isHost = (text: unknown): boolean =>
  typeof text === 'string' && parseHost(text, 'suffix') !== undefined;

function parentOf(ref: unknown): readonly object[] {
  const { kind, ...names } = textsOf(ref, 'kind', 'namespace', 'name', 'sectionName');
  if (names.name === undefined) return [];
  return [
    { ...names, group: GROUP, kind: meant(kind, ['Gateway', 'ListenerSet']) ?? kind, port: portOf(ref) },
  ];
}

const MATCH_TYPES = ['Exact', 'RegularExpression'];

/** A condition that cannot be read is left out, which widens the match. */
function conditionsOf(match: unknown, field: string): readonly object[] {
  return itemsOf(match, field).flatMap((condition) => {
    const { type: written = 'Exact', name, value } = textsOf(condition, 'type', 'name', 'value');
    const type = meant(written, MATCH_TYPES);
    return type && name && value ? [{ type, name, value }] : [];
  });
}

function pathOf(path: unknown): object {
  const { type, value = '/' } = typeof path === 'string' ? { value: path } : textsOf(path, 'type', 'value');
  if (/^reg/i.test(type ?? '')) return { type: 'RegularExpression', value };
  return { type: meant(type, ['Exact']) ?? 'PathPrefix', value: value.replace(/^\/?/, '/') };
}

function matchOf(match: unknown, kind: string): object {
  const [method, headers] = [fieldOf(match, 'method'), conditionsOf(match, 'headers')];
  if (kind === 'GRPCRoute') {
    const { type, ...names } = textsOf(method, 'type', 'service', 'method');
    return { headers, method: { ...names, type: /^reg/i.test(type ?? '') ? 'RegularExpression' : 'Exact' } };
  }
  const queryParams = conditionsOf(match, 'queryParams');
  return { path: pathOf(fieldOf(match, 'path')), method: meant(method, METHODS), headers, queryParams };
}

export function routeOutline({ kind, spec }: KubeObject): object {
  const hosts = itemsOf(spec, 'hostnames');
  // Without a hostname, the outline would claim all hosts.
  if (hosts.length > 0 && !hosts.some(isHost)) return {};
  return {
    parentRefs: itemsOf(spec, 'parentRefs').flatMap(parentOf),
    hostnames: hosts.filter(isHost),
    rules: itemsOf(spec, 'rules').map((rule) => ({
      matches: itemsOf(rule, 'matches').map((one) => matchOf(one, kind)),
    })),
  };
}

export function listenerSetOutline({ spec }: KubeObject): object {
  const listeners = itemsOf(spec, 'listeners').flatMap((listener, index) => {
    const { protocol, hostname } = textsOf(listener, 'protocol', 'hostname');
    if (portOf(listener) === undefined || !isHost(hostname)) return [];
    return {
      name: textsOf(listener, 'name').name ?? String(index),
      port: portOf(listener),
      protocol: meant(protocol, ['HTTP', 'HTTPS', 'TLS']) ?? 'HTTPS',
      hostname,
      allowedRoutes: { namespaces: { from: 'None' } },
    };
  });
  return { parentRef: itemsOf(spec, 'parentRef').flatMap(parentOf)[0], listeners };
}

/** It has no authority, so its Services get no traffic. */
export function backendTlsOutline({ spec }: KubeObject): object {
  const targetRefs = itemsOf(spec, 'targetRefs').map((ref) => textsOf(ref, 'name', 'sectionName'));
  return { targetRefs: targetRefs.filter(({ name }) => name), validation: { hostname: 'invalid' } };
}
