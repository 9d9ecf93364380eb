import { POLICY_KIND } from '@haptic/gateway';
import {
  asWritten,
  backendFeaturesSchema,
  isFromPlugin,
  registeredFeatures,
  type BackendFeatures,
  type BackendRef,
  type BackendTls,
  type Features,
} from '@haptic/routing';
import { gatewayObject, type RuleDraft } from './draft.ts';
import { headers, rewrite, timeouts } from './filters.ts';

/** The features that do not go into the policy as they are. A function returns false if its value does after all. */
type Special<T, Extra = undefined> = {
  readonly [K in keyof T]?: (rule: RuleDraft, value: NonNullable<T[K]>, extra: Extra) => boolean;
};

const OF_ROUTES: Special<Features> = {
  closed: (rule, why) => rule.close('closed', why),
  rewrites: rewrite,
  timeouts,
  requestHeaders: (rule, edits) => headers(rule, 'request', edits),
  responseHeaders: (rule, edits) => headers(rule, 'response', edits),
  limits(rule, limits) {
    const rates = limits.rates?.map((rate) => ({
      ...rate,
      period: rate.period % 1000 ? `${rate.period}ms` : `${rate.period / 1000}s`,
    }));
    rule.policy['limits'] = {
      ...limits,
      rates: rates?.length ? rates : undefined,
      exempt: limits.exempt?.length ? limits.exempt : undefined,
    };
    return true;
  },
  basicAuth(rule, { realm, forward }) {
    const [secretName, namespace = rule.of.ingress.namespace] = (rule.spelling['auth-secret'] ?? '')
      .split('/')
      .toReversed();
    if (
      !secretName ||
      rule.spelling['auth-secret-format'] === 'keys' ||
      namespace !== rule.of.ingress.namespace
    )
      return rule.close(
        'basicAuth',
        'a HAProxyRoutePolicy needs a Secret of its namespace with htpasswd lines in the key "auth"',
      );
    rule.policy['basicAuth'] = { secretName, realm, ...(forward && { forward }) };
    return true;
  },
  jwt: namingSecret('jwt', 'jwt-secret'),
  oidc: namingSecret('oidc', 'oidc-secret'),
  apiKey: namingSecret('apiKey', 'api-key-secret'),
};

/** For a feature with `fromSecret`: the policy names the Secret of the annotation, and has none of its content. */
function namingSecret(name: string, annotation: string): (rule: RuleDraft, value: object) => boolean {
  return (rule, value) => {
    const { schema, fromSecret } = registeredFeatures().get(name)!;
    const { namespace: own } = rule.of.ingress;
    const [secretName, namespace = own] = (rule.spelling[annotation] ?? '').split('/').toReversed();
    const written = Object.entries(value).filter(([field]) => !fromSecret!.fields.includes(field));
    if (written.length === Object.keys(value).length) return false;
    if (!secretName || namespace !== own)
      return rule.close(name, 'a HAProxyRoutePolicy needs a Secret of its namespace');
    rule.policy[name] = { secretName, ...(asWritten(schema, Object.fromEntries(written), own) as object) };
    return true;
  };
}

const OF_BACKENDS: Special<BackendFeatures, BackendRef> = {
  tls: backendTls,
  fastcgiSection: (rule) =>
    rule.close('fastcgiSection', 'a HAProxyRoutePolicy cannot name a section of the operator'),
  tcp: (rule) => rule.close('tcp', 'add a listener for TCP and a TCPRoute'),
};

export function translateFeatures(rule: RuleDraft, features: Features): void {
  for (const [{ name, schema, calls }, value] of registeredFeatures().entriesOf(features)) {
    if (OF_ROUTES[name as keyof Features]?.(rule, value as never, undefined)) continue;
    if (isFromPlugin(name)) rule.policy.extensions = { ...rule.policy.extensions, [name]: value };
    else rule.policy[name] = asWritten(schema, value, rule.of.ingress.namespace);
    for (const { role, to } of calls?.(value) ?? []) {
      if ('backend' in to) rule.of.grant(POLICY_KIND, to.backend);
      else if (to.byOperator)
        rule.of.differs(name, `the ${role} is the namespace's own setting, and needs what its URLs need`);
    }
  }
}

export function translateBackend(rule: RuleDraft, backend: BackendRef): void {
  const rest = Object.entries(backend.features ?? {}).filter(
    ([name, value]) =>
      value !== undefined && !OF_BACKENDS[name as keyof BackendFeatures]?.(rule, value as never, backend),
  );
  if (rest.length === 0) return;
  const { balance, ...written } = asWritten(
    backendFeaturesSchema,
    Object.fromEntries(rest),
    backend.namespace,
  ) as BackendFeatures;
  const isByName = typeof balance === 'string' && !balance.startsWith('uri');
  rule.policy['backend'] = { ...written, ...(balance && { [isByName ? 'balance' : 'balanceBy']: balance }) };
}

function backendTls(rule: RuleDraft, tls: BackendTls, { namespace, service }: BackendRef): boolean {
  const { ca, sni, verifyHost, clientCertificate, ...rest } = tls;
  const hostname = typeof sni === 'string' ? sni : verifyHost;
  if (clientCertificate)
    rule.of.leaveOut('tls', "a client certificate belongs into the Gateway's tls.backend");
  if (ca === undefined || ca === 'system' || hostname === undefined || Object.keys(rest).length > 0) {
    return (
      clientCertificate !== undefined &&
      rule.close('tls', 'a client certificate needs a BackendTLSPolicy with an authority and a name')
    );
  }
  rule.of.differs(
    'tls',
    `the BackendTLSPolicy holds for all ports of Service ${service}, with a copy of the authority`,
  );
  const metadata = { name: `${service}-backend-tls`, namespace };
  const validation = { hostname, caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: metadata.name }] };
  rule.of.objects.push(
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'ca.crt': ca } },
    gatewayObject('BackendTLSPolicy', metadata, {
      targetRefs: [{ group: '', kind: 'Service', name: service }],
      validation,
    }),
  );
  return true;
}
