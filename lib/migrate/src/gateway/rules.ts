import { POLICY_KIND } from '@haptic/gateway';
import type { Route } from '@haptic/routing';
import { derivedName } from '../respell.ts';
import type { Draft, RuleDraft } from './draft.ts';
import { translateBackend, translateFeatures } from './features.ts';
import { matchOf } from './matches.ts';

const ACRONYMS: Readonly<Record<string, string>> = { cors: 'CORS', urlRewrite: 'URLRewrite' };

function filtersOf(filters: RuleDraft['filters']): object {
  const list = Object.entries(filters).map(([field, value]) => ({
    type: ACRONYMS[field] ?? field[0]!.toUpperCase() + field.slice(1),
    [field]: value,
  }));
  return list.length > 0 ? { filters: list } : {};
}

/** Translates one of HAPTIC's internal routes into an HTTPRoute rule. */
export function ruleOf(route: Route, rule: RuleDraft): object {
  const matches = [matchOf(route)];
  translateFeatures(rule, route.features ?? {});
  const backendRefs = backendRefsOf(route, rule);
  if (rule.isClosed) return { matches };
  const { requestRedirect } = rule.filters;
  if (requestRedirect) return { matches, ...filtersOf({ requestRedirect }) };
  return { matches, ...filtersOf({ ...policyFilter(rule), ...rule.filters }), backendRefs, ...rule.fields };
}

/** The HTTPRoute rule that redirects a route's plain HTTP requests to HTTPS. */
export function httpsRuleOf(route: Route, draft: Draft): object {
  const { status = 308, port, dropSlash } = route.features?.httpsRedirect ?? {};
  if (port === 'request') draft.differs('httpsRedirect', 'the port of the request is dropped');
  if (dropSlash) draft.differs('httpsRedirect', 'a slash at the end is kept');
  const requestRedirect = { scheme: 'https', ...(typeof port === 'number' && { port }), statusCode: status };
  return { matches: [matchOf(route)], ...filtersOf({ requestRedirect }) };
}

export function backendRefsOf({ targets }: Route, rule: RuleDraft): object[] {
  return targets.flatMap(({ to, weight, features }) => {
    if (to.kind !== 'backend' && !rule.filters['requestRedirect'])
      rule.close('backend', 'the path is blocked, or its Service and port are not known');
    if (to.kind !== 'backend') return [];
    if (features)
      rule.of.differs('canary', 'each request is placed anew, and a canary without pods answers 503');
    translateBackend(rule, to.backend);
    return { name: to.backend.service, port: to.backend.port, ...(targets.length > 1 && { weight }) };
  });
}

function policyFilter({ policy: spec, of }: RuleDraft): RuleDraft['filters'] {
  if (Object.keys(spec).length === 0) return {};
  const { apiVersion, kind } = POLICY_KIND;
  const name = derivedName(of.ingress.name, JSON.stringify(spec));
  of.objects.push({ apiVersion, kind, metadata: { name, namespace: of.ingress.namespace }, spec });
  return { extensionRef: { group: apiVersion.split('/')[0], kind, name } };
}
