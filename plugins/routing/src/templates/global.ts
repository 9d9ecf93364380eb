import type { FetchRules, TemplateGlobal } from '@haptic/core/contract';
import { perStore } from '@haptic/collections';
import { standIns } from '../certificates/tls-resolver.ts';
import { Compilations } from '../compilations.ts';
import { RoutingBuilder } from './routing.ts';
import type { RouteSource } from '../service.ts';

/** Compiles the routes of all sources for templates. */
export function routingGlobal(
  sources: ReadonlyMap<string, RouteSource>,
  compilations = new Compilations(),
  certificates = standIns(() => undefined),
  fetchRules: () => FetchRules | undefined = () => undefined,
): TemplateGlobal {
  const builderOf = perStore(() => new RoutingBuilder(compilations, certificates, fetchRules));
  return {
    name: 'routing',
    doc: 'The routes of all sources, compiled to map entries and backends.',
    members: [
      { name: 'hosts', doc: 'Entries of hosts.map: `{key, value, objects}`.' },
      { name: 'wildcards', doc: 'Entries of wildcards.map.' },
      { name: 'paths', doc: 'Entries of paths.map.' },
      { name: 'lists', doc: 'Entries of lists.map.' },
      { name: 'fastLists', doc: 'Entries of fast-lists.map.' },
      { name: 'weights', doc: 'Entries of weights.map.' },
      { name: 'redirects', doc: 'Entries of redirects.map.' },
      {
        name: 'rewrites',
        doc: 'Entries of rewrites.map: routes whose rewrites may lead to the guard of another.',
      },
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
        doc: 'For the library `ssl`: `{hosts, checksClients, passesThrough, separatesChecks, defaults, ticketKeys}`.',
      },
      { name: 'passthrough', doc: 'Backends of hosts whose TLS is passed through, as in `backends`.' },
      { name: 'defaultBackend', doc: 'The name of the backend for requests without a route, or undefined.' },
      {
        name: 'features',
        doc: 'What features of routes add to maps and files; the library features reads it.',
      },
      { name: 'portProxies', doc: 'Ports with trusted proxies of their own: `{portKey, networks}` each.' },
      {
        name: 'fastTier',
        doc: '`{routes, features}`: whether rules of HAProxy may run in place of Lua.',
      },
      {
        name: 'logFormat',
        doc: '`settings.accessLogFormat` or `accessLogFields` as a format of HAProxy, or undefined.',
      },
      {
        name: 'records',
        doc: '`{isOn, traces, quietLevel, …}`: how HAProxy tells the agent of each request.',
      },
      { name: 'samplesRequests', doc: 'Whether the frontend has the rule of `settings.requestShapes`.' },
      { name: 'routeLabels', doc: 'Entries of route-labels.map: the labels of metrics.' },
      { name: 'passthroughLabels', doc: 'The same for hosts whose TLS is passed through.' },
      { name: 'traceShares', doc: 'Entries of trace-shares.map.' },
      {
        name: 'featureCode',
        doc: 'The steps of all features in order, and the Lua code of those from plugins.',
      },
      { name: 'fastFeatures', doc: 'Entries of fast-features.map.' },
      {
        name: 'fastSteps',
        doc: 'Further entries of that map, for routes whose last check is a step in Lua.',
      },
      { name: 'fastRules', doc: 'The rules of features that read this map, as lines.' },
      { name: 'shadowed', doc: 'Routes without traffic: `{origin, reason, message, by}` each.' },
      { name: 'warnings', doc: 'What owners of objects should know: `{object, reason, message}` each.' },
    ],
    build(input) {
      const sets = Array.from(sources.values(), (source) => source.routes(input));
      return builderOf(input.view).build(sets, input);
    },
  };
}
