import type { KubeObject, ObjectRef } from '@haptic/core/contract';
import { NONE, orBefore } from '@haptic/collections';
import {
  objectRef,
  parseHost,
  quoted,
  type HostPattern,
  type Listener,
  type PathPattern,
  type Route,
  type RouteWarning,
} from '@haptic/routing';
import type { Destinations, Resolved } from './destination.ts';
import type { IngressBackend, IngressPath, IngressSpec } from './ingress-object.ts';
import { literalPathWarning } from './literal-path.ts';

export interface Translation {
  readonly routes: readonly Route[];
  readonly warnings: readonly RouteWarning[];
}

/** The part of a route that differs between the rules of an Ingress. */
interface Rule {
  readonly rule: number;
  readonly index: number;
  readonly host: HostPattern;
  readonly path: PathPattern;
  readonly backend: IngressBackend;
}

/** The routes of an Ingress, one for each rule, path and listener. */
export function translate(
  object: KubeObject,
  spec: IngressSpec,
  listeners: readonly Listener[],
  destinations: Pick<Destinations, 'resolve'>,
): Translation {
  const ref = objectRef(object);
  const age = ageOf(object);
  const warnings: RouteWarning[] = [];
  const rules = [...rulesOf(spec, ref, warnings), ...defaultRules(spec)];
  const routes = rules.flatMap(({ rule, index, host, path, backend }) => {
    const resolved = destinations.resolve(backend);
    if (resolved.warning !== undefined) warnings.push(warningOf(ref, rule, resolved.warning));
    const origin = Object.freeze({ object: ref, rule, index });
    const targets = [{ to: resolved.to, weight: 1 }];
    return listeners.map((listener) =>
      Object.freeze({
        origin,
        host,
        path,
        listener,
        conditions: NONE,
        targets,
        ...(age === undefined ? {} : { age }),
      }),
    );
  });
  return { routes: routes.slice(), warnings: orBefore(warnings) };
}

function rulesOf(spec: IngressSpec, object: ObjectRef, warnings: RouteWarning[]): readonly Rule[] {
  return (spec.rules ?? []).flatMap(({ host, http }, rule) =>
    (http?.paths ?? []).flatMap((path, index) => {
      const pattern = pathPattern(path);
      if (pattern !== undefined) {
        const literal = literalPathWarning(pattern.value);
        if (literal !== undefined) {
          warnings.push(warningOf(object, rule, { reason: 'PathIsLiteral', message: literal }));
        }
        return [{ rule, index, host: hostOf(host), path: pattern, backend: path.backend }];
      }
      const message = `path type ${quoted(path.pathType ?? '')} is none of Exact, Prefix, ImplementationSpecific`;
      warnings.push(warningOf(object, rule, { reason: 'RouteInvalid', message }));
      return [];
    }),
  );
}

/** An invalid host is passed on, because the route compiler reports it. */
function hostOf(host: string | null | undefined): HostPattern {
  return parseHost(host ?? undefined, 'one-label') ?? { kind: 'exact', name: host ?? '' };
}

function pathPattern({ path, pathType }: IngressPath): PathPattern | undefined {
  const value = path === undefined || path === null || path === '' ? '/' : path;
  switch (pathType ?? 'ImplementationSpecific') {
    case 'Exact':
      return { kind: 'exact', value };
    case 'Prefix':
    case 'ImplementationSpecific':
      return { kind: 'prefix', value };
    default:
      return undefined;
  }
}

/**
 * Catch-all rules for `spec.defaultBackend`: one for each host of the Ingress that has no catch-all path. If the Ingress names no host, the
 * default backend serves every host that has no rules.
 */
function defaultRules({ defaultBackend, rules }: IngressSpec): readonly Rule[] {
  if (defaultBackend === undefined || defaultBackend === null) return [];
  const hosts = new Set((rules ?? []).map(({ host }) => host ?? ''));
  const covered = new Set(
    (rules ?? []).filter(({ http }) => http?.paths.some(isCatchAll)).map(({ host }) => host ?? ''),
  );
  const path: PathPattern = { kind: 'prefix', value: '/' };
  const rule = rules?.length ?? 0;
  return [...(hosts.size === 0 ? [''] : hosts)]
    .filter((host) => !covered.has(host))
    .map((host, index) => ({ rule, index, host: hostOf(host), path, backend: defaultBackend }));
}

function isCatchAll(path: IngressPath): boolean {
  const pattern = pathPattern(path);
  return pattern?.kind === 'prefix' && pattern.value === '/';
}

export function ageOf({ metadata }: KubeObject): number | undefined {
  const age = Date.parse(metadata.creationTimestamp ?? '');
  return Number.isNaN(age) ? undefined : age;
}

function warningOf(object: ObjectRef, rule: number, warning: NonNullable<Resolved['warning']>): RouteWarning {
  const { namespace, name } = object;
  return {
    object,
    reason: warning.reason,
    message: `Ingress ${namespace}/${name} rule ${rule}: ${warning.message}`,
  };
}
