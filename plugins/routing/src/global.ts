import { Refused, type GlobalInput, type StoreView, type TemplateGlobal } from '@haptic/core/contract';
import { BackendResolver, type RoutedBackend } from './backends.ts';
import { applyHostTls, TlsResolver, type Tls } from './certificates/tls-resolver.ts';
import { Compilations } from './compilations.ts';
import { RouteCompiler, type CompiledRoutes } from './compiler.ts';
import { conflictWarnings } from './conflicts.ts';
import { withDefaultBackend } from './default-backend.ts';
import { resolveFeatures, type RoutingFeatures } from './features/resolver.ts';
import type { RouteSet, RouteSource, RouteWarning } from './service.ts';
import type { Shadowed } from './shadow.ts';
import { tenancySchema } from './tenancy.ts';

/** The template global `routing`. */
export interface Routing
  extends Pick<CompiledRoutes, 'hosts' | 'paths' | 'lists' | 'weights' | 'redirects' | 'ids'>, Tls {
  readonly passthrough: readonly RoutedBackend[];
  readonly backends: readonly RoutedBackend[];
  readonly defaultBackend: string | undefined;
  readonly features: RoutingFeatures;
  readonly shadowed: readonly Shadowed[];
  readonly warnings: readonly RouteWarning[];
}

/**
 * Compiles the routes of all sources for templates.
 *
 * @param accepted The objects of the last accepted render.
 */
export function routingGlobal(
  sources: ReadonlyMap<string, RouteSource>,
  compilations = new Compilations(),
  accepted: () => StoreView | undefined = () => undefined,
): TemplateGlobal {
  const compiler = new RouteCompiler();
  const resolver = new BackendResolver();
  const tls = new TlsResolver(accepted);
  const passthrough = new BackendResolver();
  return {
    name: 'routing',
    doc: 'The routes of all sources, compiled to map entries and backends.',
    members: [
      { name: 'hosts', doc: 'Entries of hosts.map: `{key, value, objects}`.' },
      { name: 'paths', doc: 'Entries of paths.map.' },
      { name: 'lists', doc: 'Entries of lists.map.' },
      { name: 'weights', doc: 'Entries of weights.map.' },
      { name: 'redirects', doc: 'Entries of redirects.map.' },
      { name: 'ids', doc: 'Entries of ids.map: the route behind a decision, for logs.' },
      {
        name: 'backends',
        doc: '`{name, namespace, service, port, profile, sticky, features?, servers, zones?, external?, objects}` each.',
      },
      {
        name: 'certificates',
        doc: 'Certificates of hosts: `{name, secret, ocsp, lines, options}`; a line is a list of hosts.',
      },
      { name: 'defaultCertificate', doc: 'A Secret or PEM text for all other hosts; undefined without TLS.' },
      { name: 'secureHosts', doc: 'Entries of secure-hosts.map: hosts with a certificate of their own.' },
      {
        name: 'tls',
        doc: 'For the library `ssl`: `{hosts, checksClients, passesThrough, defaults, ticketKeys}`.',
      },
      { name: 'passthrough', doc: 'Backends of hosts whose TLS is passed through, as in `backends`.' },
      { name: 'defaultBackend', doc: 'The name of the backend for requests without a route, or undefined.' },
      {
        name: 'features',
        doc: 'What features of routes add to maps and files; the library features reads it.',
      },
      { name: 'shadowed', doc: 'Routes without traffic: `{origin, reason, message, by}` each.' },
      { name: 'warnings', doc: 'What owners of objects should know: `{object, reason, message}` each.' },
    ],
    build: (input) => build(input, sources, { compiler, compilations, resolver, tls, passthrough }),
  };
}

interface Parts {
  readonly compiler: RouteCompiler;
  readonly compilations: Compilations;
  readonly resolver: BackendResolver;
  readonly tls: TlsResolver;
  readonly passthrough: BackendResolver;
}

function build(
  input: GlobalInput,
  sources: ReadonlyMap<string, RouteSource>,
  { compiler, compilations, resolver, tls, passthrough }: Parts,
): Routing {
  const sets: readonly RouteSet[] = [...sources.values()].map((source) => source.routes(input));
  const { hosts } = tenancySchema.parse(input.config.owned['tenancy']);
  const wanted = sets.flatMap(({ hostTls = [] }) => hostTls);
  const guarded = applyHostTls(
    wanted,
    sets.flatMap(({ routes }) => routes),
    input,
  );
  const listeners = sets.flatMap((set) => set.listeners);
  const compiled = compiler.compile({
    routes: guarded.routes,
    listeners,
    tenancy: hosts,
    budgets: input.config.controller.budgets,
  });
  compilations.add(input, compiled);
  const { paths, lists, weights, redirects, ids, shadowed } = compiled;
  const fallback = withDefaultBackend(compiled.backends, input);
  const resolved = resolver.resolve(fallback.backends, input.view, serverKeywords(input.settings));
  const featured = resolveFeatures(compiled.elaborate, resolved.backends, input);
  const claims = sets.flatMap(({ certificates = [] }) => certificates);
  const secure = tls.resolve({
    ...input,
    claims,
    listeners,
    policies: guarded.policies,
    tables: compiled.tables,
    isStrict: hosts === 'strict',
  });
  return {
    hosts: compiled.hosts,
    paths,
    lists,
    weights,
    redirects,
    ids,
    backends: featured.backends,
    features: featured.features,
    defaultBackend: fallback.name,
    ...secure.members,
    passthrough:
      secure.passthrough.length === 0
        ? []
        : passthrough.resolve(secure.passthrough, input.view, serverKeywords(input.settings)).backends,
    shadowed,
    warnings: [
      ...sets.flatMap(({ warnings }) => warnings),
      ...conflictWarnings(shadowed),
      ...fallback.warnings,
      ...resolved.warnings,
      ...guarded.warnings,
      ...featured.warnings,
      ...secure.warnings,
    ],
  };
}

function serverKeywords({ serverKeywords: text = '' }: GlobalInput['settings']): readonly string[] {
  if (typeof text === 'string') return text.split(/\s+/).filter((word) => word !== '');
  throw new Refused([
    { where: 'settings.serverKeywords', message: 'expected words such as "check inter 2s"' },
  ]);
}
