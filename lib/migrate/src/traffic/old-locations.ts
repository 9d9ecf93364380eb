import { normalPath } from '@haptic/routing';
import type { Read } from '../assess.ts';
import type { Patterns } from './patterns.ts';

/** A path of an Ingress as ingress-nginx serves it. */
export interface Location {
  /** Empty for all hosts. */
  readonly host: string;
  readonly path: string;
  readonly pathType: string;
  /** `namespace/name` */
  readonly service: string;
  /** Its name in the log. */
  readonly upstream: string;
  /** On a host with one regular expression, all paths are such. */
  readonly isRegex: boolean;
  readonly rewriteTarget: string | undefined;
  /** Whether a snippet may rewrite the path. */
  readonly hasOwnRewrite: boolean;
}

const decoded = (path: string): string =>
  path.replaceAll(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));

/** The path by which nginx chooses: all escapes decoded, then dot segments and slashes. */
export function nginxPath(path: string): string {
  return /%|\/[./]/.test(path) ? decoded(normalPath(path.replaceAll(/%2f/gi, '/'))) : path;
}

/** The locations of ingress-nginx. They tell what a line of its log leaves out: the host, the Service, or the path that the pod got. */
export class OldLocations {
  readonly #byHost: ReadonlyMap<string, readonly Location[]>;
  readonly #byUpstream: ReadonlyMap<string, readonly Location[]>;
  readonly #patterns: Patterns;

  constructor(ingresses: readonly Read[], patterns: Patterns) {
    const own = ingresses.filter(({ controller }) => controller === 'ingress-nginx').flatMap(locationsOf);
    const regexHosts = new Set(own.filter(({ isRegex }) => isRegex).map(({ host }) => host));
    const all = own
      .map((one) => ({ ...one, isRegex: regexHosts.has(one.host) }))
      .toSorted(
        (a, b) =>
          b.path.length - a.path.length || Number(b.pathType === 'Exact') - Number(a.pathType === 'Exact'),
      );
    this.#byHost = Map.groupBy(all, ({ host }) => host);
    this.#byUpstream = Map.groupBy(all, ({ upstream }) => upstream);
    this.#patterns = patterns;
  }

  ofHost(host: string): readonly Location[] {
    return (
      this.#byHost.get(host) ?? this.#byHost.get(host.replace(/^[^.]*/, '*')) ?? this.#byHost.get('') ?? []
    );
  }

  ofUpstream(name: string): readonly Location[] {
    return this.#byUpstream.get(name) ?? [];
  }

  /** @param path The result of `nginxPath` */
  matches({ path: own, pathType, isRegex }: Location, path: string): boolean {
    if (isRegex) return Boolean(this.#patterns.match(`(?i)^${own}`, path));
    if (pathType === 'Exact') return path === own;
    return (
      path.startsWith(own) &&
      (pathType !== 'Prefix' || own.endsWith('/') || (path[own.length] ?? '/') === '/')
    );
  }

  /** The path that the pod got, decoded if it is rewritten; undefined if that is not known. */
  rewritten({ path: own, rewriteTarget, hasOwnRewrite }: Location, sent: string): string | undefined {
    if (hasOwnRewrite) return undefined;
    if (rewriteTarget === undefined) return sent;
    const groups = this.#patterns.match(`(?i)${own}`, nginxPath(sent));
    if (!groups || /\$\D/.test(rewriteTarget)) return undefined;
    const path = rewriteTarget
      .split('?')[0]!
      .replaceAll(/\$(\d)/g, (_, index: string) => groups[Number(index)] ?? '');
    return path.startsWith('/') ? path : undefined;
  }
}

function locationsOf({ namespace, spec, readings }: Read): Location[] {
  const outcomes = [...readings.values()][0]?.outcomes ?? [];
  const written = (name: string): string | undefined =>
    outcomes.find(({ declared }) => declared === `nginx.ingress.kubernetes.io/${name}`)?.value.trim() ||
    undefined;
  if (written('canary') === 'true') return [];
  const hasOwnRewrite = outcomes.some(({ lines }) =>
    lines?.some(({ text }) =>
      /^(?:rewrite(?!.* (?:permanent|redirect);?$)|proxy_pass|try_files)\b/.test(text),
    ),
  );
  return (spec.rules ?? []).flatMap(({ host, http }) =>
    (http?.paths ?? []).flatMap(({ path, pathType, backend: { service } }) => {
      if (!service) return [];
      const rewriteTarget = written('rewrite-target') === path ? undefined : written('rewrite-target');
      return {
        host: host ?? '',
        path: path || '/',
        pathType: pathType ?? '',
        service: `${namespace}/${service.name}`,
        upstream: `${namespace}-${service.name}-${service.port?.number ?? service.port?.name}`,
        isRegex: rewriteTarget !== undefined || written('use-regex') === 'true',
        rewriteTarget,
        hasOwnRewrite,
      };
    }),
  );
}
