import type { KubeObject } from '@haptic/core/contract';
import { objectRef, parseHost, type CertificateClaim, type Route, type SecureHost } from '@haptic/routing';
import type { RuleOptions } from './annotations/model.ts';
import { hostName } from './annotations/routes/hosts.ts';
import type { IngressSpec } from './ingress-object.ts';
import { ageOf } from './translate.ts';

/** The certificates of an Ingress, one for each item of `spec.tls`. Without hosts, an item is for all hosts of the rules. */
export function certificateClaims(
  object: KubeObject,
  { rules, tls }: IngressSpec,
  routes: readonly Route[],
  httpsHosts?: RuleOptions['httpsHosts'],
): readonly CertificateClaim[] {
  const { namespace = '' } = object.metadata;
  const age = ageOf(object);
  const ofRules = hostNames((rules ?? []).map(({ host }) => host ?? ''));
  // A regex alias is a route without a host, but its condition limits it to some hosts.
  const routed = new Set(
    routes.filter(({ conditions }) => conditions.length === 0).map(({ host }) => hostName(host)),
  );
  const secureHost = (name: string): SecureHost => {
    const hasWiderRoute = !ofRules.includes(name) && (routed.has('*') || routed.has(parentOf(name) ?? name));
    return {
      name,
      rules: ofRules.filter((host) => host === name || parentOf(host) === name),
      ...(hasWiderRoute && { hasWiderRoute }),
    };
  };
  return (tls ?? []).map(({ hosts: listed, secretName }, index) => {
    const hosts = (listed && listed.length > 0 ? hostNames(listed) : ofRules).map(secureHost);
    const further =
      httpsHosts === 'all' && index === 0 ? ofRules.filter((name) => !listed?.includes(name)) : [];
    return Object.freeze({
      object: objectRef(object),
      index,
      ...(age !== undefined && { age }),
      ...(secretName && { secret: { namespace, name: secretName } }),
      hosts,
      ...(httpsHosts && {
        httpsHosts: further.length === 0 ? hosts : [...hosts, ...further.map(secureHost)],
      }),
    });
  });
}

/** Valid host names without duplicates. The route compiler reports invalid ones. */
function hostNames(hosts: readonly string[]): readonly string[] {
  const valid = hosts.filter((host) => host !== '' && parseHost(host, 'one-label') !== undefined);
  return [...new Set(valid.map((host) => host.toLowerCase()))];
}

/** The wildcard that covers a host. */
function parentOf(host: string): string | undefined {
  return host.startsWith('*') ? undefined : `*${host.slice(host.indexOf('.'))}`;
}
