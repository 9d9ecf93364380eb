import { POLICY_KIND } from '@haptic/gateway';
import type { Route } from '@haptic/routing';
import { derivedName } from '../respell.ts';
import { GROUP, RuleDraft } from './draft.ts';
import { translateBackend, translateFeatures } from './features.ts';
import { guardsWithinSegment, isPathPrefix, matchesOf } from './matches.ts';

const ACRONYMS: Readonly<Record<string, string>> = { urlRewrite: 'URLRewrite' };

function filtersOf(filters: RuleDraft['filters']): object {
  const list = Object.entries(filters).map(([field, value]) => ({
    type: ACRONYMS[field] ?? field[0]!.toUpperCase() + field.slice(1),
    [field]: value,
  }));
  return list.length > 0 ? { filters: list } : {};
}

/** Translates one of HAPTIC's internal routes into an HTTPRoute rule. */
export function ruleOf(route: Route, rule: RuleDraft, neighbours: readonly Route[]): object {
  const matches = matchesOf(route, neighbours);
  if (route.path.partial && !guardsWithinSegment(route))
    rule.of.differs('path', `${route.path.value} matches whole segments only`);
  rule.hasPrefix = isPathPrefix(route.path) && matches.length === 1;
  translateFeatures(rule, route.features ?? {});
  const backendRefs = backendRefsOf(route, rule);
  if (rule.isClosed) return { matches };
  return {
    matches,
    ...filtersOf({ ...policyFilter(rule), ...rule.filters }),
    ...(backendRefs.length > 0 && { backendRefs }),
    ...rule.fields,
  };
}

/** The HTTPRoute rule that redirects a route's plain HTTP requests to HTTPS. */
export function httpsRuleOf(route: Route, neighbours: readonly Route[]): object {
  const { status = 308, port } = route.features?.httpsRedirect ?? {};
  const requestRedirect = { scheme: 'https', ...(typeof port === 'number' && { port }), statusCode: status };
  return { matches: matchesOf(route, neighbours), ...filtersOf({ requestRedirect }) };
}

/** Of several targets, each gets a policy of its own. */
export function backendRefsOf({ targets, features }: Route, rule: RuleDraft, kind = 'HTTPRoute'): object[] {
  return targets.flatMap(({ to, weight, features: ofTarget }) => {
    if (to.kind !== 'backend') {
      if (!features?.redirect)
        rule.close('backend', 'the path is blocked, or its Service and port are not known');
      return [];
    }
    const { namespace, service: name, port } = to.backend;
    const own = targets.length > 1 || ofTarget ? new RuleDraft(rule.of, rule.spelling) : rule;
    translateFeatures(own, ofTarget ?? {});
    translateBackend(own, to.backend);
    rule.isClosed ||= own.isClosed;
    rule.of.grant({ apiVersion: `${GROUP}/v1`, kind }, to.backend);
    return {
      ...(namespace !== rule.of.ingress.namespace && { namespace }),
      name,
      port,
      ...(targets.length > 1 && { weight }),
      ...(own !== rule && filtersOf({ ...policyFilter(own), ...own.filters })),
    };
  });
}

function policyFilter({ policy: spec, of }: RuleDraft): RuleDraft['filters'] {
  if (Object.keys(spec).length === 0) return {};
  const { apiVersion, kind } = POLICY_KIND;
  const name = derivedName(of.ingress.name, JSON.stringify(spec));
  of.objects.push({ apiVersion, kind, metadata: { name, namespace: of.ingress.namespace }, spec });
  return { extensionRef: { group: apiVersion.split('/')[0], kind, name } };
}
