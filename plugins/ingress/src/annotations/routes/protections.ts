import { canonicalPath, protects } from '@haptic/routing';
import type { RuleOptions } from '../model.ts';
import type { ReadRule } from '../readings.ts';

/** The access checks of a host, which aliases and regex paths must not bypass. */
export interface Protections {
  /** True if the host requires client certificates, or if its annotations for them are invalid. */
  readonly checksClients: boolean;
  /**
   * Path prefixes that have an access check or fail closed with 503, without a trailing slash. `folded` is in lower
   * case.
   */
  readonly prefixes: readonly { readonly ingress: string; readonly path: string; readonly folded: string }[];
}

export function protectionsOf(rules: readonly ReadRule[]): Protections {
  const prefixes = rules.filter(isProtectedPrefix).map(({ route }) => {
    const path = canonicalPath(route.path.value).replace(/\/$/, '');
    return { ingress: route.origin.object.name, path, folded: path.toLowerCase() };
  });
  return { checksClients: rules.some(checksClients), prefixes };
}

export function annotatedType({ written, effect }: ReadRule): RuleOptions['pathType'] {
  const isFree = (written?.pathType ?? 'ImplementationSpecific') === 'ImplementationSpecific';
  return isFree ? effect.model.rules?.pathType : undefined;
}

function isProtectedPrefix(rule: ReadRule): boolean {
  const { closed, model } = rule.effect;
  const isPrefix = rule.route.path.kind === 'prefix' && (annotatedType(rule) ?? 'prefix') === 'prefix';
  return isPrefix && !model.rules?.conditions && (closed || protects(model.route ?? {}));
}

function checksClients({ effect: { model, outcomes } }: ReadRule): boolean {
  return (
    model.tls?.clientCertificates !== undefined ||
    outcomes.some(({ closes, name }) => closes && /\/(client|auth-tls)-/.test(name))
  );
}
