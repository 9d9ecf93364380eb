import { canonicalPath, protects, type PathPattern } from '@haptic/routing';
import type { RuleOptions } from '../model.ts';
import type { ReadRule } from '../readings.ts';

/** The access checks of a host, which aliases and regex paths must not bypass. */
export interface Protections {
  /** True if the host requires client certificates, or if its annotations for them are invalid. */
  readonly checksClients: boolean;
  /** Path prefixes that have an access check or fail closed with 503. */
  readonly prefixes: readonly Prefix[];
}

export interface Prefix {
  readonly ingress: string;
  /** Without a trailing slash. */
  readonly path: string;
  /** In lower case. */
  readonly folded: string;
  readonly isPartial: boolean;
}

export function protectionsOf(rules: readonly ReadRule[]): Protections {
  const guarded = rules.filter(({ effect: { closed, model } }) => closed || protects(model.route ?? {}));
  return { checksClients: rules.some(checksClients), prefixes: prefixesOf(guarded) };
}

/** The paths of the rules that are prefixes without conditions. */
export function prefixesOf(rules: readonly ReadRule[]): readonly Prefix[] {
  return rules.flatMap((rule) => {
    const { route, effect } = rule;
    const type = annotatedType(rule) ?? 'prefix';
    if (route.path.kind !== 'prefix' || !type.endsWith('prefix') || effect.model.rules?.conditions) return [];
    const path = canonicalPath(route.path.value).replace(/\/$/, '');
    const isPartial = prefixOf(route.path, type).partial === true;
    return { ingress: route.origin.object.name, path, folded: path.toLowerCase(), isPartial };
  });
}

/** A prefix with the meaning that its type gives it. */
export function prefixOf(path: PathPattern, type: PathType): PathPattern {
  const value = type === 'trimmed-string-prefix' ? path.value.replace(/(?<=.)\/$/, '') : path.value;
  return type === 'prefix' || value.endsWith('/') ? path : { kind: 'prefix', value, partial: true };
}

type PathType = NonNullable<RuleOptions['pathType'] | RuleOptions['defaultPathType']>;

/** The annotation `path-type`, as far as it holds for this rule. */
export function ownPathType({ route, written, effect }: ReadRule): RuleOptions['pathType'] {
  const { pathType, pathTypeIfRewritten, rewrite } = effect.model.rules ?? {};
  const { value } = route.path;
  // ingress-nginx compares the target with a Prefix after it has appended a slash.
  const compared = written?.pathType === 'Prefix' ? value.replace(/\/?$/, '/') : value;
  return pathTypeIfRewritten && rewrite === value && value === compared ? undefined : pathType;
}

export function annotatedType(rule: ReadRule): PathType | undefined {
  const isFree = (rule.written?.pathType ?? 'ImplementationSpecific') === 'ImplementationSpecific';
  return isFree ? (ownPathType(rule) ?? rule.effect.model.rules?.defaultPathType) : undefined;
}

function checksClients({ effect: { model, outcomes } }: ReadRule): boolean {
  return (
    model.tls?.clientCertificates !== undefined ||
    outcomes.some(({ closes, name }) => closes && /\/(client|auth-tls)-/.test(name))
  );
}
