import type { KubeObject } from '@haptic/core/contract';
import { objectRef, parseHost, type CertificateClaim, type Route, type SecureHost } from '@haptic/routing';
import { hostName } from './annotations/routes/hosts.ts';
import type { IngressSpec } from './ingress-object.ts';
import { ageOf } from './translate.ts';

/** The certificates of an Ingress, one for each item of `spec.tls`. Without hosts, an item is for all hosts of the rules. */
export function certificateClaims(
  object: KubeObject,
  { rules, tls }: IngressSpec,
  routes: readonly Route[],
): readonly CertificateClaim[] {
  const { namespace = '' } = object.metadata;
  const age = ageOf(object);
  const ofRules = hostNames((rules ?? []).map(({ host }) => host ?? ''));
  // A regex alias is a route without a host, but its condition limits it to some hosts.
  const routed = new Set(
    routes.filter(({ conditions }) => conditions.length === 0).map(({ host }) => hostName(host)),
  );
  return (tls ?? []).map(({ hosts, secretName }, index) => {
    const names = hosts && hosts.length > 0 ? hostNames(hosts) : ofRules;
    return Object.freeze({
      object: objectRef(object),
      index,
      ...(age !== undefined && { age }),
      ...(secretName && { secret: { namespace, name: secretName } }),
      hosts: names.map((name): SecureHost => {
        const hasWiderRoute =
          !ofRules.includes(name) && (routed.has('*') || routed.has(parentOf(name) ?? name));
        return {
          name,
          rules: ofRules.filter((host) => host === name || parentOf(host) === name),
          ...(hasWiderRoute && { hasWiderRoute }),
        };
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
