import { objectRef, parseHost, type Route } from '@haptic/routing';
import { ageOf } from '../../translate.ts';
import type { Effect } from '../effects.ts';
import type { PlainIngress, ReadRule } from '../readings.ts';

/**
 * A rule may have a host and no paths, only to redirect it or to ask for client certificates. Such a rule gets a route for all paths
 * that answers 404, which carries its annotations.
 */
export function bareHostRules(
  { object, spec, listeners }: PlainIngress,
  read: () => Effect,
): readonly ReadRule[] {
  if (spec.defaultBackend || !spec.rules?.some(({ http }) => !http)) return [];
  const effect = read();
  const { tls, route = {}, rules = {} } = effect.model;
  const concernsHost =
    tls ?? route.redirect ?? route.appRoot ?? route.rules ?? rules.hostRules ?? rules.redirectFrom;
  if (rules.canary?.enabled || (concernsHost === undefined && effect.outcomes.length === 0)) return [];
  const age = ageOf(object);
  return spec.rules.flatMap(({ host: name, http }, rule) => {
    const host = name && !http ? parseHost(name, 'one-label') : undefined;
    if (host === undefined) return [];
    const shared: Omit<Route, 'listener'> = {
      origin: { object: objectRef(object), rule, index: 0 },
      host,
      path: { kind: 'prefix', value: '/' },
      conditions: [],
      targets: [{ to: { kind: 'status', status: 404 }, weight: 1 }],
      ...(age !== undefined && { age }),
    };
    return listeners.map((listener) => ({
      route: { ...shared, listener },
      written: undefined,
      service: undefined,
      effect,
      isBare: true,
    }));
  });
}
