import { Refused, type GlobalInput, type TemplateGlobal } from '@haptic/core/contract';
import { BackendResolver, type RoutedBackend } from './backends.ts';
import { TlsResolver, type Tls } from './certificates/tls-resolver.ts';
import { Compilations } from './compilations.ts';
import { RouteCompiler, type CompiledRoutes } from './compiler.ts';
import { conflictWarnings } from './conflicts.ts';
import { withDefaultBackend } from './default-backend.ts';
import type { RouteSet, RouteSource, RouteWarning } from './service.ts';
import type { Shadowed } from './shadow.ts';
import { tenancySchema } from './tenancy.ts';

/** The template global `routing`. */
export interface Routing
  extends
    Pick<CompiledRoutes, 'hosts' | 'paths' | 'lists' | 'weights' | 'redirects' | 'ids'>,
    Omit<Tls, 'warnings'> {
  readonly backends: readonly RoutedBackend[];
  readonly defaultBackend: string | undefined;
  readonly shadowed: readonly Shadowed[];
  readonly warnings: readonly RouteWarning[];
}

/** Compiles the routes of all sources for templates. */
export function routingGlobal(
  sources: ReadonlyMap<string, RouteSource>,
  compilations = new Compilations(),
): TemplateGlobal {
  const compiler = new RouteCompiler();
  const resolver = new BackendResolver();
  const tls = new TlsResolver();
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
        doc: '`{name, namespace, service, port, profile, sticky, servers, zones?, external?, objects}` each.',
      },
      {
        name: 'certificates',
        doc: 'Certificates of hosts: `{name, secret, lines}`; a line is a list of hosts.',
      },
      { name: 'defaultCertificate', doc: 'A Secret or PEM text for all other hosts; undefined without TLS.' },
      { name: 'secureHosts', doc: 'Entries of secure-hosts.map: hosts with a certificate of their own.' },
      { name: 'defaultBackend', doc: 'The name of the backend for requests without a route, or undefined.' },
      { name: 'shadowed', doc: 'Routes without traffic: `{origin, reason, message, by}` each.' },
      { name: 'warnings', doc: 'What owners of objects should know: `{object, reason, message}` each.' },
    ],
    build: (input) => build(input, sources, { compiler, compilations, resolver, tls }),
  };
}

interface Parts {
  readonly compiler: RouteCompiler;
  readonly compilations: Compilations;
  readonly resolver: BackendResolver;
  readonly tls: TlsResolver;
}

function build(
  input: GlobalInput,
  sources: ReadonlyMap<string, RouteSource>,
  { compiler, compilations, resolver, tls }: Parts,
): Routing {
  const sets: readonly RouteSet[] = [...sources.values()].map((source) => source.routes(input));
  const { hosts } = tenancySchema.parse(input.config.owned['tenancy']);
  const compiled = compiler.compile({
    routes: sets.flatMap(({ routes }) => routes),
    listeners: sets.flatMap(({ listeners }) => listeners),
    tenancy: hosts,
    budgets: input.config.controller.budgets,
  });
  compilations.add(input, compiled);
  const { paths, lists, weights, redirects, ids, shadowed } = compiled;
  const fallback = withDefaultBackend(compiled.backends, input);
  const resolved = resolver.resolve(fallback.backends, input.view, serverKeywords(input.settings));
  const claims = sets.flatMap(({ certificates = [] }) => certificates);
  const secure = tls.resolve({ ...input, claims, tables: compiled.tables, isStrict: hosts === 'strict' });
  return {
    hosts: compiled.hosts,
    paths,
    lists,
    weights,
    redirects,
    ids,
    backends: resolved.backends,
    defaultBackend: fallback.name,
    certificates: secure.certificates,
    defaultCertificate: secure.defaultCertificate,
    secureHosts: secure.secureHosts,
    shadowed,
    warnings: [
      ...sets.flatMap(({ warnings }) => warnings),
      ...conflictWarnings(shadowed),
      ...fallback.warnings,
      ...resolved.warnings,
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
