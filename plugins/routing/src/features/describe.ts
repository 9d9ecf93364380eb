import type { Route, Target } from '../route.ts';
import type { Features } from './model.ts';
import { featuresOf, routeFeatures } from './route-features.ts';
import { featuresSchema } from './schema.ts';

/** Describes a target's features for users, in the order in which HAProxy applies them, without passwords and keys. */
export function describeFeatures(
  route: Route,
  target: Target | undefined = route.targets[0],
): readonly { readonly name: string; readonly value: string }[] {
  const features = featuresOf(route, target) ?? {};
  const closed = features.closed ?? routeFeatures(route)?.problem;
  if (closed !== undefined) return [{ name: 'closed', value: closed }];
  const ofBackend = target?.to.kind === 'backend' ? target.to.backend.features : undefined;
  return [
    ...Object.keys(featuresSchema.shape).map((name) => [name, features[name as keyof Features]] as const),
    ...Object.entries(ofBackend ?? {}).map(([name, value]) => [`backend.${name}`, value as unknown] as const),
  ]
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => ({ name, value: JSON.stringify(value, withoutSecrets) }));
}

function withoutSecrets(key: string, value: unknown): unknown {
  if (key === 'users' && Array.isArray(value)) return value.length;
  return key === 'pem' || (key === 'ca' && value !== 'system') ? '(PEM)' : value;
}
