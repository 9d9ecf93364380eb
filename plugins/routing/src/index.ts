import {
  CONTENT_SOURCE,
  definePlugin,
  OBJECT_CHECKS,
  PluginError,
  TEMPLATE_NAMES,
} from '@haptic/core/contract';
import { z } from 'zod';
import { keptStandIns } from './certificates/kept-stand-ins.ts';
import { LAST_GOOD_CERTIFICATES } from './certificates/last-good.ts';
import { Compilations, COMPILATIONS } from './compilations.ts';
import { registerFeature } from './features/registry.ts';
import { FEATURES } from './features/service.ts';
import { routingGlobal } from './templates/global.ts';
import { objectChecks } from './model/object-checks.ts';
import { SERVED_ROUTES, servedRoutes } from './served-routes.ts';
import { ROUTES, type RouteSource } from './service.ts';
import { tenancySchema } from './match/tenancy.ts';
import { unitlessTimes } from './templates/unitless-times.ts';

export { expected, isAbsent, objectCheck, oneOf } from './model/admissible.ts';
export { refusesAmbiguousPaths, refusingReadings } from './guards/ambiguous-paths.ts';
export * as ambiguousPaths from './guards/readings.ts';
export { backendName } from './backends/backend.ts';
export { anyHost, coveringKeys, coveringTables, hostKey, parseHost, type HostPattern } from './model/host.ts';
export { RouteCompiler, type CompiledRoutes, type RoutesToCompile } from './compiler.ts';
export type { CertificateClaim, SecureHost } from './certificates/claim.ts';
export type { ClientCertificates, HostTls, TlsVersion } from './certificates/host-tls.ts';
export { keyTypeRank, MOST_EXCEPTIONS } from './certificates/exceptions.ts';
export { compareText } from '@haptic/collections';
export { longestDuration } from './features/value-schemas.ts';
export { ServiceSlices } from './backends/service-slices.ts';
export { LAST_GOOD_CERTIFICATES, type LastGood } from './certificates/last-good.ts';
export { isStapled } from './certificates/ocsp.ts';
export { readKeyPair } from './certificates/key-pair.ts';
export { readAuthorities, readRevocations } from './certificates/authorities.ts';
export type { UsedBackend } from './backends/used-backend.ts';
export type { RoutedBackend } from './backends/backends.ts';
export type * from './features/backend-model.ts';
export type { FastRules } from './features/fast/contract.ts';
export { limitFields } from './features/shipped/limits/rates.ts';
export { backendFeaturesProblem, backendFeaturesSchema } from './features/backend-schema.ts';
export { defineFeature, type FeatureDefinition, type GuardKind } from './features/definition.ts';
export { isTwin } from './features/ejection.ts';
export { fieldsFromSecret } from './features/from-secret.ts';
export { keyHeaderOf } from './features/shipped/api-key/index.ts';
export { loginPath } from './features/shipped/oidc/index.ts';
export { wafExclusion } from './features/shipped/waf-rules/exclusions.ts';
export { wafExclusionProblem } from './features/shipped/waf-rules/index.ts';
export { guardsOf, mayGuard, protects, type Guard } from './features/guards.ts';
export { isKnownHash } from './features/passwords.ts';
export { describeFeatures, explainFeatures } from './features/describe.ts';
export type * from './features/model.ts';
export { featuresProblem, isFromPlugin, registeredFeatures } from './features/registry.ts';
export { FEATURES, type FeatureRegistry } from './features/service.ts';
export { STAGES, type Stage } from './features/stages.ts';
export { asWritten, NamedService, writtenForm } from './features/written-form.ts';
export { admittedRanges } from './features/networks.ts';
export { handshakeProblem, handshakeWords } from './certificates/handshake-options.ts';
export { proxyKeyword, tlsKeywords } from './features/server-keywords.ts';
export { tlsFiles } from './features/tls-files.ts';
export { featuresOf } from './features/route-features.ts';
export { networkListOf } from './features/network-texts.ts';
export { isNetwork } from './features/networks.ts';
export { connectionEntry, trafficLabels, type TrafficLabels } from './traffic/labels.ts';
export { logFormat } from './templates/log-format.ts';
export type { Routing } from './templates/routing.ts';
export { objectRef, readEndpointSlice, readService } from './model/kube-objects.ts';
export type { MapEntry } from './model/map-entry.ts';
export type {
  BackendRef,
  Cause,
  Condition,
  Destination,
  Listener,
  PathPattern,
  Redirect,
  Route,
  RouteOrigin,
  Target,
} from './model/route.ts';
export {
  ROUTES,
  type PortProxies,
  type RouteSet,
  type RouteSource,
  type Routes,
  type RouteWarning,
} from './service.ts';
export { COMPILATIONS, type Compilation } from './compilations.ts';
export type { SourcePort, StreamRoute } from './model/source-port.ts';
export { canonicalPath, forwardedPath, normalPath, sentPath } from './model/path.ts';
export { prepareRoute, ruleOf, type PreparedRoute } from './match/prepared-route.ts';
export type { Table } from './match/table.ts';
export { isWellFormedRegex, widenedRegex } from './model/regex-structure.ts';
export { quoted } from './model/quoted.ts';
export { SERVED_ROUTES, servedRoute, type ServedRoute, type ServedRoutes } from './served-routes.ts';
export { serversOf } from './backends/servers.ts';
export { isExternalName, servicePort, type PortName } from './model/service-port.ts';
export { unitlessTimes } from './templates/unitless-times.ts';
export { describeRoute, type Shadowed, type ShadowReason } from './match/shadow.ts';

/** Provides the services `routes` and `features`, where plugins add sources of routes and features, and the template global `routing` with compiled routes. */
export default definePlugin({
  name: 'routing',
  apiVersion: 1,
  options: z.strictObject({}),
  config: { key: 'tenancy', schema: tenancySchema },
  setup(context) {
    const sources = new Map<string, RouteSource>();
    context.provide(ROUTES, {
      add(source) {
        if (sources.has(source.name)) {
          throw new PluginError(
            'PLUGIN_SERVICE',
            context.name,
            `there is a source of routes "${source.name}" already`,
          );
        }
        sources.set(source.name, source);
      },
    });
    const features = new Set<string>();
    context.provide(FEATURES, {
      add(definition) {
        if (features.has(definition.name))
          throw new PluginError(
            'PLUGIN_SERVICE',
            context.name,
            `there is a feature "${definition.name}" already`,
          );
        context.onDispose(registerFeature(definition));
        features.add(definition.name);
      },
    });
    const compilations = new Compilations(sources);
    context.provide(COMPILATIONS, compilations);
    context.provide(SERVED_ROUTES, servedRoutes(sources));
    context.hooks.configAccepted.tap(context.name, ({ settings }) => {
      for (const { setting, message } of unitlessTimes(settings)) context.log.warn({ setting }, message);
    });
    const checks = context.tryUse(OBJECT_CHECKS);
    for (const check of objectChecks) checks?.add(check);
    const standIns = keptStandIns(context);
    context.provide(LAST_GOOD_CERTIFICATES, standIns.lastGood);
    const fetchRules = () => context.tryUse(CONTENT_SOURCE)?.rules;
    context.use(TEMPLATE_NAMES).global(routingGlobal(sources, compilations, standIns, fetchRules));
  },
});
