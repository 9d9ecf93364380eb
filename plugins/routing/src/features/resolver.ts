import { positiveDuration, Refused, type GlobalInput, type StoreView } from '@haptic/core/contract';
import { z } from 'zod';
import type { RoutedBackend } from '../backends.ts';
import { uniqueEntries, type MapEntry } from '../map-entry.ts';
import { compareText } from '../precedence.ts';
import type { PreparedRoute } from '../prepared-route.ts';
import { isIncluded } from '../replaced-snippets.ts';
import type { RouteWarning } from '../service.ts';
import type { Table } from '../table.ts';
import type { FastcgiApplication } from './profile.ts';
import { entryKinds, featureEntries, type FeatureEntries } from './route-entries.ts';
import { mayWarn, notIncludedWarning, warningsOf } from './warnings.ts';

/** `routing.features` in templates. */
export interface RoutingFeatures extends FeatureEntries {
  readonly applications: readonly FastcgiApplication[];
  /** `settings.features.callTimeout` in milliseconds. */
  readonly callTimeout: number;
  /** `settings.ssl.redirect.port`, or 443 without that library. */
  readonly httpsPort: number;
}

const settingsSchema = z.object({
  features: z
    .object({
      snippets: z.boolean(),
      otherNamespaces: z.boolean(),
      callTimeout: positiveDuration,
      waf: z
        .object({ agent: z.string().regex(/^(?:[\w.:[\]-]+:\d+)?$/, 'expected HOST:PORT') })
        .transform(({ agent }) => agent !== ''),
    })
    .optional(),
  ssl: z.object({ redirect: z.object({ port: z.coerce.number() }) }).catch({ redirect: { port: 443 } }),
});

/** Collects what the features of all served routes add to the files, and the warnings about them. */
export function resolveFeatures(
  tables: readonly Table[],
  backends: readonly RoutedBackend[],
  { config, settings, view }: GlobalInput,
): {
  readonly features: RoutingFeatures;
  readonly backends: readonly RoutedBackend[];
  readonly warnings: readonly RouteWarning[];
} {
  // Without the library, `settings.features` may belong to an operator's templates and is not parsed.
  const hasLibrary = Object.hasOwn(config.templateSnippets, 'features-stage');
  const { data, error } = settingsSchema.safeParse(hasLibrary ? settings : {});
  if (error)
    throw new Refused(
      error.issues.map(({ path, message }) => ({ where: `settings.${path.join('.')}`, message })),
    );
  const routes: PreparedRoute[] = [];
  for (const table of tables) for (const route of table.routes) if (route.features) routes.push(route);
  const permissions = data.features && {
    ...data.features,
    externalNames: settings['externalNames'] === true,
  };
  const lacksRules = hasLibrary && routes.length > 0 && !isIncluded(config, 'frontend-routed-');
  const applications = new Map<string, FastcgiApplication>();
  for (const { features } of backends)
    if (features?.application) applications.set(features.application.name, features.application);
  return {
    features: {
      ...entriesOf(routes),
      applications: [...applications.values()].sort((a, b) => compareText(a.name, b.name)),
      callTimeout: data.features?.callTimeout ?? 0,
      httpsPort: data.ssl.redirect.port,
    },
    backends:
      routes.length === 0
        ? backends
        : backends
            // A feature may name a Service that no source has checked.
            .filter(({ external }) => external === undefined || permissions?.externalNames)
            .map((backend) => withSelectedPods(backend, view)),
    warnings: [
      ...(permissions ? routes.filter(mayWarn) : routes).flatMap((route) =>
        warningsOf(route, permissions, view),
      ),
      ...(lacksRules ? routes.flatMap(notIncludedWarning) : []),
    ],
  };
}

function entriesOf(routes: readonly PreparedRoute[]): FeatureEntries {
  const all = [...new Set(routes.map(featureEntries))];
  const entries = entryKinds.map((kind) => [kind, uniqueEntries(all.map((one) => one[kind]))]);
  const found = Object.fromEntries(entries) as Record<keyof FeatureEntries, MapEntry[]>;
  // These become lines of the configuration, where another order would cause a reload.
  for (const lines of [found.userlist, found.authorities, found.certificates])
    lines.sort((a, b) => compareText(a.key, b.key));
  return found;
}

function withSelectedPods(backend: RoutedBackend, view: StoreView): RoutedBackend {
  const { podLabels, podWeights } = backend.features ?? {};
  if (podLabels === undefined && podWeights === undefined) return backend;
  const pods = view.watches.includes('pods') ? view.watch('pods') : undefined;
  const servers = backend.servers.flatMap((server) => {
    const labels = pods?.get(backend.namespace, server.name)?.metadata.labels;
    if (!Object.entries(podLabels ?? {}).every(([key, value]) => labels?.[key] === value)) return [];
    if (podWeights === undefined) return server;
    return {
      ...server,
      weight: podWeights.find(({ label, value }) => labels?.[label] === value)?.weight ?? 0,
    };
  });
  return { ...backend, servers };
}
