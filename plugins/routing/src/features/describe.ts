import type { Route, Target } from '../model/route.ts';
import type { FeatureDefinition } from './definition.ts';
import type { Features } from './model.ts';
import { registeredFeatures } from './registry.ts';
import { featuresOf, routeFeatures } from './route-features.ts';

/** One feature of a route, in words and without secrets. */
export interface DescribedFeature {
  /** Such as `cors`, `enforced.deny` or `backend.balance`. */
  readonly name: string;
  /** What the feature does. For a feature of the backend, its value as JSON. */
  readonly value: string;
  /** Why the request alone does not tell the answer. */
  readonly doubt?: string | undefined;
}

/** Describes a target's features for users, in the order in which HAProxy applies them. */
export function describeFeatures(
  route: Route,
  target: Target | undefined = route.targets[0],
): readonly DescribedFeature[] {
  const features = featuresOf(route, target) ?? {};
  const closed = features.closed ?? routeFeatures(route)?.problem;
  if (closed !== undefined) return [{ name: 'closed', value: closed }];
  const ofBackend = target?.to.kind === 'backend' ? target.to.backend.features : undefined;
  return [
    ...explainFeatures(features).map(({ feature }) => feature),
    ...Object.entries(ofBackend ?? {})
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => ({ name: `backend.${name}`, value: JSON.stringify(value, withoutKeys) })),
  ];
}

/** Each feature in words, enforced ones first, beside its value, which may hold secrets. */
export function explainFeatures(
  features: Features,
  prefix = '',
): readonly { readonly feature: DescribedFeature; readonly value: unknown }[] {
  const set = registeredFeatures();
  const own = set.entriesOf(features).map(([definition, value]) => {
    const { name, guards, doubt = guards ? `"${name}" may refuse the request` : undefined } = definition;
    const words = set.problemOf({ [name]: value }) ?? definition.explain(withoutSecrets(definition, value));
    return { feature: { name: prefix + name, value: words, doubt }, value };
  });
  return [...(features.enforced ?? []).flatMap((one) => explainFeatures(one, 'enforced.')), ...own];
}

function withoutSecrets({ secrets }: FeatureDefinition, value: unknown): unknown {
  return secrets
    ? { ...(value as object), ...Object.fromEntries(secrets.map((field) => [field, '…'])) }
    : value;
}

function withoutKeys(key: string, value: unknown): unknown {
  return key === 'pem' || (key === 'ca' && value !== 'system') ? '(PEM)' : value;
}
