import type { Features, Rule } from '@haptic/routing';
import type { ReadRule } from '../readings.ts';
import { hostRulesOf } from './hosts.ts';
import type { Work } from './work.ts';

/** Prepends the `host-rules` to a route's own rules. As in ingress-nginx, the oldest Ingress of the host defines them. */
export function withHostRules(
  features: Features | undefined,
  rule: ReadRule,
  { ask, warn }: Work,
): Features | undefined {
  const { route } = rule;
  const oldest = ask((hosts) => hosts.hostRules(route));
  if (oldest === undefined) {
    if (ask((hosts) => hosts.hasHostRules(route)))
      warn(
        'AnnotationIgnored',
        'another namespace has rules or a server-snippet for this host; they do not protect this Ingress',
      );
    return features;
  }
  const own = hostRulesOf(rule) ?? oldest;
  const further: readonly Rule[] =
    own === oldest || JSON.stringify(own) === JSON.stringify(oldest) ? [] : own;
  if (further.length > 0)
    warn(
      'AnnotationIgnored',
      'an older Ingress has other rules for the host; those of this one hold for its own paths only',
    );
  if (
    oldest.some(({ when, action }) => when.length === 0 && action.kind === 'respond' && action.status === 503)
  )
    warn(
      'AnnotationIgnored',
      'the routes answer 503 because of the rules or the server-snippet that an Ingress has for this host',
    );
  return { ...features, rules: [...oldest, ...further, ...(features?.rules ?? [])] };
}
