import type { KubeObject, SecurityFields } from '@haptic/core/contract';
import { POLICY_KIND } from '../policies/policy-spec.ts';
import { checksAccess } from '../routes/invalid-regexes.ts';
import { API_VERSIONS } from './checks.ts';
import { isFault } from './common.ts';
import { readGateway } from './gateway.ts';
import { readRoute } from './route.ts';

const wholeSpec = ({ spec }: KubeObject): unknown => spec;

function guardedRules(route: KubeObject): unknown {
  const spec = readRoute(route);
  if (isFault(spec)) return wholeSpec(route);
  return spec.rules.filter(checksAccess);
}

function clientChecks(gateway: KubeObject): unknown {
  const spec = readGateway(gateway);
  return isFault(spec) ? wholeSpec(gateway) : spec.tls.frontend;
}

const byKind = { HTTPRoute: guardedRules, GRPCRoute: guardedRules, Gateway: clientChecks };

/** The fields that restrict access. If a change to one is refused, the previous revision is not served: it may allow more. */
export const securityFields: readonly SecurityFields[] = [
  ...API_VERSIONS.flatMap((apiVersion) =>
    Object.entries(byKind).map(([kind, fields]) => ({ apiVersion, kind, fields })),
  ),
  { ...POLICY_KIND, fields: wholeSpec },
];
