import { quoted, type BackendFeatures, type Features, type HeaderEdit } from '@haptic/routing';
import type { Filter, FilterFields } from '../api/route.ts';
import type { Policy } from '../policies/resolve-policy.ts';
import type { References } from './references.ts';

/** The result of translating a filter or another field of a route rule. */
export interface Effect {
  readonly features?: Features;
  readonly backend?: BackendFeatures;
  readonly redirect?: FilterFields['requestRedirect'];
  /** True if `features.externalAuth` is that of an ExternalAuth filter, for which a policy may name further statuses. */
  readonly asksByFilter?: boolean;
  readonly authStatuses?: readonly number[];
  /** A value that HAPTIC does not support. */
  readonly problem?: string;
  /** True if a reference is invalid and the rule must fail closed. */
  readonly isClosed?: boolean;
}

/** Wildcards, and hop-by-hop, framing and host headers. Copying them could enable request smuggling. */
const CONTROL_HEADER =
  /\*|^(?:content-length|transfer-encoding|te|(?:proxy-)?connection|keep-alive|upgrade|trailer|http2-settings|expect|host|:?authority|proxy-authenticate|proxy-authorization)$/i;

const LISTS = new Set(['requestHeaders', 'responseHeaders', 'rewrites', 'mirrors', 'deny', 'rules']);

/** Merges the effects of filters. Lists are concatenated; any other feature may be set only once. */
export function combine(effects: readonly Effect[]): Effect {
  const features: Record<string, unknown> = {};
  let all: Effect = {};
  for (const { features: more = {}, backend, ...rest } of effects) {
    all = { ...rest, ...all, backend: { ...all.backend, ...backend } };
    for (const [name, value] of Object.entries(more)) {
      if (!(name in features)) features[name] = value;
      else if (LISTS.has(name)) features[name] = [features[name], value].flat();
      else if (name === 'timeouts') features[name] = { ...(features[name] as object), ...value };
      else all = { ...all, problem: `two filters set ${name}` };
    }
  }
  return Object.keys(features).length > 0 ? { ...all, features } : all;
}

export function effectOf(filter: Filter, references: References): Effect {
  return (
    knownEffect(filter, references) ?? {
      problem: `the filter ${quoted(filter.type)} is unknown or lacks its field`,
    }
  );
}

function knownEffect(filter: Filter, references: References): Effect | undefined {
  const { requestHeaderModifier: request, responseHeaderModifier: response } = filter;
  switch (filter.type) {
    case 'RequestHeaderModifier':
      return request && requestEdits(headerEdits(request));
    case 'ResponseHeaderModifier':
      return response && { features: { responseHeaders: headerEdits(response) } };
    case 'RequestRedirect':
      return filter.requestRedirect && { redirect: filter.requestRedirect };
    case 'URLRewrite':
      return filter.urlRewrite && { features: rewrite(filter.urlRewrite) };
    case 'CORS':
      return filter.cors && { features: cors(filter.cors, references) };
    case 'RequestMirror':
      return filter.requestMirror && mirror(filter.requestMirror, references);
    case 'ExternalAuth':
      if (filter.externalAuth?.protocol === 'GRPC') return grpcAuth(filter.externalAuth, references);
      return filter.externalAuth && externalAuth(filter.externalAuth, references);
    case 'ExtensionRef':
      return filter.extensionRef && policyEffect(references.policies.named(filter.extensionRef));
    default:
      return undefined;
  }
}

function policyEffect(policy: Policy | undefined): Effect {
  if (policy === undefined) return { isClosed: true };
  const { features, backend, authStatuses } = policy;
  return { features, backend, ...(authStatuses && { authStatuses }) };
}

/** Lets the service of an ExternalAuth filter agree by further statuses. @param inherited Those of wider policies. */
export function withAuthStatuses(effect: Effect, inherited: readonly number[] | undefined): Effect {
  const { features, asksByFilter, authStatuses = inherited } = effect;
  if (authStatuses === undefined) return effect;
  if (!asksByFilter) return { ...effect, authStatuses };
  const externalAuth = {
    ...features!.externalAuth!,
    statuses: [200, ...authStatuses.filter((one) => one !== 200)],
  };
  return { ...effect, authStatuses, features: { ...features, externalAuth } };
}

function headerEdits({ set, add, remove }: FilterFields['requestHeaderModifier']): readonly HeaderEdit[] {
  return [
    ...remove.map((name) => ({ kind: 'remove' as const, name })),
    ...firstOfEach(set).map((header) => ({ kind: 'set' as const, ...header })),
    ...firstOfEach(add).map((header) => ({ kind: 'add' as const, ...header })),
  ];
}

/** Of headers whose names differ only in case, the first one counts. */
function firstOfEach<T extends { readonly name: string }>(headers: readonly T[]): readonly T[] {
  return Array.from(Map.groupBy(headers, ({ name }) => name.toLowerCase()).values(), ([first]) => first!);
}

/** HAProxy appends the client's address after all edits, unless the backend switches that off. */
function requestEdits(requestHeaders: readonly HeaderEdit[]): Effect {
  const replacesAddress = requestHeaders.some(
    ({ kind, name }) => kind !== 'add' && name.toLowerCase() === 'x-forwarded-for',
  );
  return { features: { requestHeaders }, ...(replacesAddress && { backend: { forwardedFor: false } }) };
}

function rewrite({ hostname, path }: FilterFields['urlRewrite']): Features {
  return {
    ...(hostname !== undefined && { requestHeaders: [{ kind: 'set', name: 'host', value: hostname }] }),
    ...(path && { rewrites: [{ kind: path.kind, path: path.value }] }),
  };
}

function cors(filter: FilterFields['cors'], references: References): Features {
  const expose = filter.exposeHeaders.filter((name) => name !== '*' || !filter.allowCredentials);
  if (expose.length < filter.exposeHeaders.length)
    references.ignore(
      'CORS: browsers take no "*" in exposeHeaders together with allowCredentials; name the headers',
    );
  return {
    cors: {
      // A Gateway API wildcard matches any number of labels, and browsers omit the default port from the Origin.
      origins: filter.allowOrigins.map((origin) =>
        origin.replace('://*', '://**').replace(/^(http:.*):80$|^(https:.*):443$/, '$1$2'),
      ),
      methods: filter.allowMethods,
      headers: filter.allowHeaders,
      expose,
      credentials: filter.allowCredentials,
      maxAgeSeconds: filter.maxAge,
    },
  };
}

function mirror(
  { backendRef, percent, fraction }: FilterFields['requestMirror'],
  references: References,
): Effect {
  const backend = references.backend(
    backendRef,
    references.route.kind === 'GRPCRoute' ? { protocol: 'http2' } : {},
  );
  const share = fraction ? fraction.numerator / fraction.denominator : percent / 100;
  return backend && share > 0 ? { features: { mirrors: [{ to: { backend }, share }] } } : {};
}

function externalAuth(
  { protocol, backendRef, http, forwardBody }: FilterFields['externalAuth'],
  references: References,
): Effect {
  if (protocol !== 'HTTP')
    return { problem: `ExternalAuth has the protocol ${quoted(protocol)}, expected HTTP or GRPC` };
  const control = http.allowedResponseHeaders.find((name) => CONTROL_HEADER.test(name));
  if (control) return { problem: `ExternalAuth must not copy the header ${quoted(control)}` };
  const backend = references.backend(backendRef);
  if (backend === undefined) return { isClosed: true };
  return {
    asksByFilter: true,
    features: {
      externalAuth: {
        statuses: [200],
        to: { backend, uri: [http.path.replace(/\/$/, ''), { from: 'uri' }] },
        method: '*',
        sendHeaders: ['authorization', ...http.allowedHeaders],
        copyHeaders: http.allowedResponseHeaders,
        refusalHeaders: ['*'],
        ...references.forwardedBody(forwardBody.maxSize),
      },
    },
  };
}

function grpcAuth(
  { backendRef, grpc, forwardBody }: FilterFields['externalAuth'],
  references: References,
): Effect {
  const backend = references.backend(backendRef, { protocol: 'http2' });
  if (backend === undefined) return { isClosed: true };
  return {
    features: {
      externalAuth: {
        protocol: 'grpc',
        to: { backend, uri: '/envoy.service.auth.v3.Authorization/Check' },
        ...(grpc.allowedHeaders.length > 0 && { sendHeaders: grpc.allowedHeaders }),
        ...references.forwardedBody(forwardBody.maxSize),
      },
    },
  };
}
