import type { Features, Rule } from '@haptic/routing';
import type { HostRule } from '../model.ts';
import type { ReadRule } from '../readings.ts';
import { hostRulesOf } from './hosts.ts';
import type { Work } from './work.ts';

const UNPROTECTED =
  'another namespace has rules or a server-snippet for this host; they do not protect this Ingress';

/** Whether an Event says that an Ingress is served without a protection that its former controller gave it. */
export function isLostProtection({ message }: { readonly message: string }): boolean {
  return message.includes(UNPROTECTED);
}

/** The rules of a host for a route with these rules of its own. */
export function inheritedRules(ofHost: readonly HostRule[], own: readonly Rule[] = []): readonly Rule[] {
  const addsHeaders = own.some(
    ({ when, action }) =>
      when.length === 0 && action.kind === 'headers' && action.response?.some(({ kind }) => kind === 'add'),
  );
  return ofHost.flatMap(({ inherited, ...rule }) => (inherited && addsHeaders ? [] : rule));
}

/** Prepends the `host-rules` to a route's own rules. As in ingress-nginx, the oldest Ingress of the host defines them. */
export function withHostRules(
  features: Features | undefined,
  rule: ReadRule,
  { ask, warn }: Work,
): Features | undefined {
  const { route } = rule;
  const oldest = ask((hosts) => hosts.hostRules(route));
  if (oldest === undefined) {
    if (ask((hosts) => hosts.hasHostRules(route))) warn('AnnotationIgnored', UNPROTECTED);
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
  return {
    ...features,
    rules: [...inheritedRules([...oldest, ...further], features?.rules), ...(features?.rules ?? [])],
  };
}
