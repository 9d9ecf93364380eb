import { GO_PROJECT } from '@haptic/core/contract';
import { OWN_PREFIX } from './row.ts';

/**
 * Names under our prefix that protect a route in the Go project, with the annotation that does so here, if any. A declared annotation never
 * gets here, so a name is enforced as soon as it is declared.
 */
const PROTECTIONS: readonly (readonly [names: RegExp, instead?: string])[] = [
  [/^allowlist-source-range$/, 'allow-list'],
  [/^denylist-source-range$/, 'deny-list'],
  [/^src-ip-header$/, 'source-header'],
  [/^(oauth|sso)(-|$)/, 'auth-url'],
  [/^auth-headers-succeed$/, 'auth-copy-headers'],
  [/^auth-tls-(secret|verify-client|match-subject|cn-header|cert-header)$/, 'client-ca-secret'],
  [/^(jwt|api-key|hmac|request-schema)-/],
  [/^(allowed-)?consumer-groups(-|$)/],
  [/^(allowed-methods|require-headers|require-content-type|fixed-response|mock-response)$/, 'rules'],
  [/^waf-(policy|mode)$/, 'waf'],
  [/^rate-limit-(rps|rpm|requests)$/, 'rate-limit'],
  [/^rate-limit-connections$/, 'concurrency-limit'],
  [/^backend-(ca-secret|crt-secret|verify|verify-host)$/, 'backend-tls-ca-secret'],
  [/^config-(backend|frontend|defaults|global)$/, 'backend-snippet'],
];

/** Why an undeclared annotation closes its routes; undefined if it protects nothing in the Go project, or is switched off. */
export function goProtection(name: string, value: string): string | undefined {
  if (!name.startsWith(OWN_PREFIX) || /^\s*(false|off)?\s*$/.test(value)) return undefined;
  const found = PROTECTIONS.find(([names]) => names.test(name.slice(OWN_PREFIX.length)));
  if (found === undefined) return undefined;
  const advice = found[1] === undefined ? '' : `; see "${found[1]}"`;
  return `it is a protection of ${GO_PROJECT}, which this program does not enforce${advice}`;
}
