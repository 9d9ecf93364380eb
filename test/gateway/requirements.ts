/**
 * The MUSTs and SHOULDs in the comments of the Go types of Gateway API v1.7, in our words. `where` names the comments. A requirement has
 * tests of the conformance suite (`suite`), tests of this project as `file: part of the title` (`tests`), or the reason why it has none.
 */
export interface Requirement {
  readonly where: string;
  readonly what: string;
  readonly suite?: string;
  readonly tests?: readonly string[];
  readonly whyNot?: string;
}

const of = (file: string) => (title: string) => `${file}: ${title}`;
const status = of('test/gateway/status.test.ts');
const traffic = of('test/gateway/traffic.test.ts');
const rules = of('test/gateway/rules.test.ts');
const options = of('plugins/gateway/src/routes/rule-options.test.ts');
const matches = of('plugins/gateway/src/routes/matches.test.ts');
const merge = of('plugins/gateway/src/status/merge.test.ts');
const crtList = of('plugins/gateway/src/haproxy/crt-list.test.ts');
const CONFLICTS = 'plugins/gateway/src/gateways/conflicts.test.ts: the listeners';
const MATCHER = 'test/gateway/random.test.ts: as an independent matcher does';
const DEFINITIONS = [
  'test/gateway/definitions.test.ts: fields and limits',
  'test/kube/gateway-definitions.test.ts: that an API server refuses',
];

type Row = readonly [where: string, what: string, proof: Omit<Requirement, 'where' | 'what'>];
const suite = (names: string, ...tests: readonly string[]) => ({ suite: names, tests });
const tested = (...tests: readonly string[]) => ({ tests });
const whyNot = (reason: string) => ({ whyNot: reason });

// prettier-ignore
const ROWS: readonly Row[] = [
  // What objects must look like
  ['Gateway GatewayClass Listener.Name ListenerEntry.Name GatewayClassSpec.ControllerName ParametersReference.Namespace', 'names are valid and unique', suite('GatewayNameMaximumLength', ...DEFINITIONS)],
  ['HTTPRouteRule.Name GRPCRouteRule.Name TCPRouteRule.Name TLSRouteRule.Name UDPRouteRule.Name', 'names of rules are unique', suite('HTTPRouteNamedRule GRPCRouteNamedRule', ...DEFINITIONS)],
  ['GRPCMethodMatch GRPCMethodMatch.Service GRPCMethodMatch.Method GRPCMethodMatchType', 'a match has a valid service or method', tested(...DEFINITIONS)],
  ['AbsoluteURI CORSOrigin SubjectAltName.URI HTTPAuthConfig.Path', 'URIs and paths have their syntax', tested(...DEFINITIONS)],
  ['HTTPRequestRedirectFilter HTTPURLRewriteFilter ListenerFilter.ExternalAuth', 'filters that exclude each other are refused', tested(...DEFINITIONS)],
  ['CommonRouteSpec RouteStatus BackendTLSPolicySpec.Options ListenerTLSConfig.Options PolicyLabelKey NamespacedPolicyTargetReference.Namespace', 'own kinds and options follow the conventions', whyNot('HAPTIC defines no route, no option and no policy for another namespace; the definition of its policy has the label Inherited')],
  // Classes
  ['GatewayClass.Status GatewayClassConditionReason.GatewayClassConditionStatusAccepted', 'an own class gets Accepted', suite('GatewayClassObservedGenerationBump')],
  ['GatewayClassSpec.ParametersRef GatewayInfrastructure.ParametersRef', 'unknown parameters are InvalidParameters', suite('GatewayInvalidParametersRef', status('a class with parameters'))],
  ['GatewayClassStatus.SupportedFeatures', 'features are sorted', tested(status('features of a class are sorted'))],
  ['GatewayClass', 'it is documented that changes reach existing Gateways', whyNot('docs/reference/gateway.md says so')],
  ['GatewayClass', 'a class in use should get a finalizer', whyNot('not done: the chart owns the class, and after an uninstall no controller would remove the finalizer')],
  ['GatewayClassConditionReason.GatewayClassConditionStatusSupportedVersion GatewayClassConditionReason.GatewayClassReasonUnsupportedVersion', 'a class tells whether the installed definitions are known', tested('plugins/gateway/src/status/supported-version.test.ts: are supported')],
  // Gateways and listeners
  ['GatewaySpec.Listeners', 'listeners that are not distinct are all Conflicted, and the Gateway says ListenersNotValid', tested(CONFLICTS, status('that conflict are all refused'))],
  ['GatewaySpec.Listeners', 'only the most specific listener serves a host; without one the request is refused', suite('GatewayHTTPListenerIsolation', MATCHER, traffic('listeners keep their hosts'))],
  ['ListenerSetSpec.Listeners ListenerSetStatus.Conditions', 'sets are merged by age, and report nothing of their siblings', suite('ListenerSetHostnameConflict ListenerSetProtocolConflict ListenerSetHTTPRouting', CONFLICTS)],
  ['GatewaySpec.Addresses GatewayConditionReason.GatewayReasonAddressNotUsable', 'all listeners have all addresses, and one that cannot be had is named', suite('GatewayStaticAddresses')],
  ['GatewaySpecAddress.Value GatewayConditionReason.GatewayReasonAddressNotAssigned', 'an empty address is assigned', suite('GatewayOptionalAddressValue')],
  ['GatewayInfrastructure.Labels GatewayInfrastructure.Annotations', 'the Service gets them', suite('GatewayInfrastructureMetadata')],
  ['Listener.Hostname ListenerEntry.Hostname', 'server name and host must match', suite('HTTPRouteListenerHostnameMatching TLSRouteHostnameIntersection')],
  ['Listener.Hostname', 'the host of another listener is 421, that of none 404', suite('HTTPRouteHTTPSListenerDetectMisdirectedRequests', traffic('on a connection to a wildcard listener'))],
  ['Listener.TLS ListenerEntry.TLS', 'the longest matching name chooses the certificate', tested(crtList('get the lines'), traffic('a name gets its own'))],
  ['Listener.AllowedRoutes ListenerEntry.AllowedRoutes', 'the most specific, the oldest, then the first by namespace/name wins', tested(MATCHER, status('of routes of one age'))],
  ['ListenerFilters.Requests ListenerFilter', 'filters of listeners run in order, before routing', tested(status('a listener with filters is refused'))],
  ['ProtocolType', 'an unknown protocol is UnsupportedProtocol', suite('GatewayListenerUnsupportedProtocol')],
  ['ProtocolType.HTTPProtocolType GRPCRoute', 'HTTP/2 works by ALPN and with prior knowledge, which is documented', suite('GRPCExactMethodMatching', traffic('of the matches of a GRPCRoute'))],
  ['AllowedRoutes.Kinds ListenerStatus.SupportedKinds ListenerEntryStatus.SupportedKinds', 'unsupported kinds are InvalidRouteKinds, and the valid ones are listed', suite('GatewayInvalidRouteKind ListenerSetAllowedRoutesSupportedKinds TLSRouteListenerPassthroughSupportedKinds')],
  ['ListenerStatus.AttachedRoutes ListenerEntryStatus.AttachedRoutes', 'accepted routes count, also for an invalid listener', suite('GatewayWithAttachedRoutes', status('is not counted as attached'))],
  ['ListenerConditionReason.ListenerConditionOverlappingTLSConfig', 'all listeners with overlapping hostnames say so', tested(crtList('these overlap'))],
  ['ListenerTLSConfig.CertificateRefs', 'a certificate without a grant is RefNotPermitted', suite('GatewaySecretMissingReferenceGrant ListenerSetReferenceGrant')],
  ['GatewayBackendTLS.ClientCertificateRef', 'an invalid client certificate is reported', suite('GatewayInvalidTLSBackendConfiguration')],
  ['FrontendTLSValidation.CACertificateRefs', 'invalid authorities are reported, and without a valid one the listener is refused', suite('GatewayInvalidFrontendClientCertificateValidation GatewayFrontendInvalidDefaultClientCertificateValidation')],
  ['FrontendValidationModeType.AllowValidOnly', 'clients need a valid certificate', suite('GatewayFrontendClientCertificateValidation')],
  ['GatewayDefaultScope GatewayDefaultScope.GatewayDefaultScopeNone', 'the scope None attaches nothing', tested(status('fields without an effect'))],
  // Statuses
  ['GatewayStatus.Conditions ListenerStatus.Conditions GatewayClassStatus.Conditions PolicyAncestorStatus.Conditions RouteParentStatus.Conditions', 'conditions are merged by type, and those of others stay', suite('GatewayPreserveForeignConditions', merge('keep their places'))],
  ['GatewayStatus.Conditions', 'conditions have their generation, and replace none of a later one', suite('GatewayObservedGenerationBump HTTPRouteObservedGenerationBump', merge('a later generation'))],
  ['RouteStatus.Parents RouteParentStatus.ControllerName RouteParentStatus.Conditions', 'each parentRef has an entry of its own with Accepted, and those of others stay', suite('HTTPRoutePreserveForeignStatus ListenerSetRouteStatusScopedToParentRef', status('by that Gateway alone'))],
  ['RouteConditionReason.RouteConditionPartiallyInvalid HTTPRouteRule.Filters', 'dropped rules are named, unless all are', tested(status('answers 500 and reports'), status('the one that a limit drops'))],
  ['PolicyAncestorStatus PolicyAncestorStatus.ControllerName PolicyStatus.Ancestors', 'a policy has an entry for each own Gateway, up to 16', suite('BackendTLSPolicyPreserveForeignStatus', merge('a full list of ancestors'))],
  ['PolicyStatus.Ancestors', 'a policy with a full list is not implemented for further Gateways', whyNot('not done: the policy holds for them too, since a 17th Gateway would otherwise lose its backends')],
  // Attachment and matches
  ['ParentReference.SectionName ParentReference.Port', 'one listener that accepts a route attaches it', suite('HTTPRouteListenerPortMatching HTTPRouteInvalidParentRefSectionNameNotMatchingPort', MATCHER)],
  ['HTTPRouteSpec.Hostnames GRPCRouteSpec.Hostnames TLSRouteSpec.Hostnames', 'hostnames intersect with the listener, without the port', suite('HTTPRouteHostnameIntersection GRPCRouteListenerHostnameMatching TLSRouteInvalidNoMatchingListenerHostname')],
  ['HTTPRouteSpec.Hostnames GRPCRouteSpec.Hostnames TLSRouteSpec.Hostnames', "the route's own hostname decides the precedence", suite('HTTPRouteMultipleRoutesAttachmentSameHostnameIntersection GRPCRouteMultipleRoutesAttachmentSameHostnameIntersection TLSRouteMultipleRoutesAttachmentSameHostnameIntersection')],
  ['GRPCRouteSpec.Hostnames GRPCRouteRule.Matches', 'an HTTPRoute and a GRPCRoute on one host are not merged, or one is refused', whyNot('both are served, which the specification allows; their matches rank as paths')],
  ['TLSRouteSpec TLSRouteSpec.Hostnames', 'a TLSRoute needs a TLS listener; the reason is the one that the suite asks for', suite('TLSRouteInvalidNoMatchingListener')],
  ['HTTPRouteRule.Matches', 'precedence of paths, methods, headers, parameters, age and position', suite('HTTPRoutePathMatchOrder HTTPRouteMatchingAcrossRoutes HTTPRouteRuleOrder', MATCHER)],
  ['HTTPRouteRule.Matches', 'a request without a rule gets 404', tested(traffic('the default backend serves only'))],
  ['GRPCRouteRule.Matches GRPCRouteMatch.Headers', 'the service ranks above the method, and that above headers', suite('GRPCRouteHeaderMatching', traffic('of the matches of a GRPCRoute'), matches('ranks above the longest method'))],
  ['HTTPHeaderMatch.Name GRPCHeaderMatch.Name HTTPQueryParamMatch.Name', 'of equivalent names the first counts', tested(matches('of equivalent names'))],
  ['GRPCHeaderMatchType', 'an unknown type refuses the route', tested(status('an unknown type of match'))],
  // Filters
  ['HTTPRouteRule.Filters GRPCRouteRule.Filters GRPCRouteFilter.Type', 'the core filters work', suite('HTTPRouteRequestHeaderModifier HTTPRouteRedirectHostAndStatus GRPCRouteRequestHeaderModifier')],
  ['HTTPRouteRule.Filters', 'filters should run in their order', whyNot('guards run before changes of the request, whatever the order; docs/reference/gateway.md says so')],
  ['HTTPRouteFilter.Type GRPCRouteFilter.Type HTTPRouteFilter.ExtensionRef GRPCRouteFilter.ExtensionRef', 'an extension that cannot be resolved is an error, and is not skipped', tested(status('answers 500 and reports'))],
  ['HTTPHeader.Name', 'of equivalent names the first counts', tested(traffic('X-Forwarded-For can be'))],
  ['GRPCBackendRef.Filters', 'filters of a backendRef run only for its share', suite('HTTPRouteRequestHeaderModifierBackendWeights')],
  ['HTTPRouteFilterType.HTTPRouteFilterRequestMirror GRPCRouteFilterType.GRPCRouteFilterRequestMirror', 'the answer of a mirror is ignored', suite('HTTPRouteRequestMirror', traffic('a unary call is mirrored'))],
  ['HTTPRequestRedirectFilter.Port', 'the port follows from the scheme or the listener', suite('HTTPRouteRedirectPortAndScheme')],
  ['HTTPRouteFilter.ExternalAuth HTTPRouteFilterType.HTTPRouteFilterExternalAuth', 'the auth service decides, and its failure closes the rule', tested(rules('an auth service decides'), 'test/gateway/up.test.ts: external authentication')],
  ['HTTPAuthConfig.AllowedResponseHeaders', 'control headers are not copied', tested(status('answers 500 and reports'))],
  // Time-outs, retries and sessions
  ['HTTPRouteTimeouts.Request HTTPRouteTimeouts.BackendRequest', 'a late answer is an error, and 0s is no limit', suite('HTTPRouteTimeoutRequest HTTPRouteTimeoutBackendRequest', options('the time-out'))],
  ['HTTPRouteRetry', 'failed connections are retried; what else is, is documented', suite('HTTPRouteRetryConnectionError', traffic('that has reached a pod'))],
  ['HTTPRouteRetry.Attempts HTTPRouteRetryStatusCode', 'the statuses are retried as often as asked; 0 is never', suite('HTTPRouteRetry', options('no attempts'))],
  ['HTTPRouteRetry.Backoff', 'attempts wait, within the time-outs', tested(rules('after %i attempts'))],
  ['CookieConfig.Name CookieConfig.Path', 'the cookie has its name or a unique one, and the path /', tested(options('equals that of v1.7'), options('a cookie name of its own'))],
  // Backends
  ['HTTPRouteRule.BackendRefs HTTPBackendRef.BackendRef GRPCBackendRef.BackendRef', 'the share of an invalid backend is 500, and the status has the reason', suite('HTTPRouteInvalidNonExistentBackendRef HTTPRouteInvalidBackendRefUnknownKind HTTPRoutePartiallyInvalidViaInvalidReferenceGrant HTTPRouteNoBackendRefs', status('and its routes say so'))],
  ['GRPCRouteRule.BackendRefs', 'the share of an invalid backend is UNAVAILABLE', tested(traffic('is UNAVAILABLE'))],
  ['TCPRouteRule.BackendRefs UDPRouteRule.BackendRefs', 'the share of an invalid backend is refused', suite('TCPRouteInvalidBackendRefNonexistent UDPRouteInvalidBackendRefNonexistent')],
  ['BackendRef HTTPBackendRef GRPCBackendRef', 'appProtocol is honoured, or is UnsupportedProtocol', suite('HTTPRouteBackendProtocolH2C HTTPRouteBackendProtocolWebSocket', traffic('to the appProtocol'), status('a port for WebSockets'))],
  ['BackendObjectReference.Kind', 'ExternalName should not be supported', tested(status('of the type ExternalName'))],
  ['ReferenceGrant ReferenceGrantSpec.From ReferenceGrantSpec.To', 'any entry grants, and a removed grant is revoked', suite('HTTPRouteReferenceGrant', MATCHER)],
  ['BackendTLSPolicySpec.TargetRefs', 'the oldest policy holds, for all kinds of routes; the others are Conflicted', suite('BackendTLSPolicyConflictResolution BackendTLSPolicyGRPCRoute BackendTLSPolicyTLSRouteTerminate')],
  ['BackendTLSPolicySpec.TargetRefs', 'several targets should not be supported', whyNot('each target counts as a policy of its own; ignoring one would leave its Service without TLS')],
  ['BackendTLSPolicyValidation.CACertificateRefs BackendTLSPolicyValidation.WellKnownCACertificates', 'invalid authorities are reported, and requests fail', suite('BackendTLSPolicyInvalidCACertificateRef BackendTLSPolicyInvalidKind', status('and its routes say so'))],
  ['BackendTLSPolicyValidation.Hostname BackendTLSPolicyValidation.SubjectAltNames', 'the hostname authenticates, unless there are subjectAltNames', suite('BackendTLSPolicy BackendTLSPolicySANValidation', traffic('under the subjectAltNames'))],
  ['BackendTLSPolicyValidation.Hostname', 'the hostname is the server name', whyNot('not for a pod whose certificate lacks it: HAProxy checks every server name that it sends')],
];

export const REQUIREMENTS: readonly Requirement[] = ROWS.map(([where, what, proof]) => ({
  where,
  what,
  ...proof,
}));
