import {
  compareText,
  Input,
  lastResult,
  ListInput,
  NONE,
  optionalWatch,
  sameItems,
  WatchInput,
  type List,
} from '@haptic/collections';
import {
  isSupportedBy,
  positiveDuration,
  Refused,
  type FetchRules,
  type GlobalInput,
  type JsonObject,
  type KubeObject,
  type MergedConfig,
} from '@haptic/core/contract';
import { z } from 'zod';
import type { RoutedBackend } from '../backends/backends.ts';
import type { MapEntry } from '../model/map-entry.ts';
import type { PreparedRoute } from '../match/prepared-route.ts';
import {
  canShareCompression,
  hasFirstRouter,
  hasOwnBufferSize,
  hasOwnErrorFiles,
  hasOwnProfileRules,
  hasText,
  isIncluded,
} from '../templates/replaced-snippets.ts';
import type { RouteWarning } from '../service.ts';
import { routeOfCall, type CalledRoute, type CallPolicy } from './called-routes.ts';
import { fetcher } from './discovery.ts';
import { rankedHashes, withinHashBudget, type HashBudget } from './hash-budget.ts';
import { featureCode } from './order.ts';
import type { FastcgiApplication } from './profile.ts';
import { registeredFeatures } from './registry.ts';
import { credentialEntries, mayHaveCredentials, type CredentialEntries } from './route-entries.ts';
import { isUnusual, mayShareCompression, servedBackend } from './served-backend.ts';
import { apiKeyEntries } from './shipped/api-key/entries.ts';
import { cacheOf, cacheSettings, type CacheSection } from './shipped/cache/obstacles.ts';
import { KeySets } from './shipped/jwt/key-sets.ts';
import { limitStoreSchema, type LimitStore } from './shipped/limits/store-settings.ts';
import { Logins } from './shipped/oidc/logins.ts';
import { masterKeys } from './shipped/oidc/master-keys.ts';
import { SourceLists } from './shipped/source-lists/source-lists.ts';
import { firewallOf, wafSettings, type Firewall } from './shipped/waf/settings.ts';
import { mayWarn, notIncludedWarning, warningsOf, type Permissions } from './warnings.ts';
import { requireRoomForVariables } from './variable-room.ts';

/** `routing.features` in templates. */
export interface RoutingFeatures extends CredentialEntries {
  readonly programs: readonly MapEntry[];
  readonly applications: readonly FastcgiApplication[];
  /** The files of the public keys that verify tokens, by name. */
  readonly tokenKeys: readonly MapEntry[];
  /** Whether HAProxy takes such a key at run time. The files are then certificates. */
  readonly addsTokenKeys: boolean;
  /** The entries of the two maps in which Lua finds the countries and lists of clients. */
  readonly addressTables: readonly MapEntry[];
  readonly addressNodes: readonly MapEntry[];
  /** Undefined if no route can have a cache. */
  readonly cache: CacheSection | undefined;
  /** Whether some backend compresses without a filter of its own. */
  readonly sharesCompression: boolean;
  /** `settings.features.callTimeout` in milliseconds. */
  readonly callTimeout: number;
  /** `settings.features.limitStore`, with its time-out in milliseconds. */
  readonly limitStore: LimitStore | undefined;
  /** `settings.features.otherNamespaces`, if that is a list. */
  readonly listedServices: readonly string[];
  /** The port of redirects to HTTPS: `settings.ssl.redirect.port`, or 443 without the template library `ssl`. */
  readonly httpsPort: number;
  /**
   * Whether the frontend counts the bytes of bodies without Content-Length, to enforce size limits. If false, HAProxy proxies these
   * requests to itself and counts in that extra hop.
   */
  readonly countsInFrontend: boolean;
  readonly hasOwnBufferSize: boolean;
  readonly hasOwnErrorFiles: boolean;
  readonly hasFirstRouter: boolean;
  readonly waf: Firewall;
}

const SERVICES = 'expected true, false or a list of Services such as [sso/oauth2-proxy]';

const settingsSchema = z.object({
  features: z
    .object({
      snippets: z.boolean(),
      otherNamespaces: z.union(
        [z.boolean(), z.array(z.string().regex(/^[a-z0-9-]+\/[a-z0-9-]+$/, SERVICES))],
        SERVICES,
      ),
      // The libraries of release 0.3 lack it.
      passwordHashes: z.strictObject({ namespace: z.number().min(0), total: z.number().min(0) }).optional(),
      callTimeout: positiveDuration,
      limitStore: limitStoreSchema.optional(),
      cache: cacheSettings,
      countryDatabase: z.string().optional(),
      listRefresh: positiveDuration.refine((time) => time >= 1000, 'expected at least 1s').optional(),
      compressWithoutReload: z.boolean().optional(),
      issuerRefresh: positiveDuration.refine((time) => time >= 1000, 'expected at least 1s').optional(),
      waf: wafSettings,
    })
    .optional(),
  ssl: z.object({ redirect: z.object({ port: z.coerce.number() }) }).catch({ redirect: { port: 443 } }),
});

/** @throws Refused */
function optionsOf(config: MergedConfig, settings: JsonObject, watchesPods: boolean) {
  // Without the template library `features`, `settings.features` may belong to an operator's templates and is not parsed.
  const hasLibrary = Object.hasOwn(config.templateSnippets, 'features-stage');
  const [ofPlugin] = featureCode(registeredFeatures().all).plugins;
  // Older libraries would serve a route without running the plugin's steps.
  if (hasLibrary && ofPlugin && !config.isPartial && !Object.hasOwn(config.files, 'features-steps.lua')) {
    const message = `the feature ${ofPlugin.name} of a plugin needs the library "features-http" of this release`;
    throw new Refused([{ where: 'libraryRefs', message }]);
  }
  const { data, error } = settingsSchema.safeParse(hasLibrary ? settings : {});
  if (error)
    throw new Refused(
      error.issues.map(({ path, message }) => ({ where: `settings.${path.join('.')}`, message })),
    );
  if (hasLibrary) requireRoomForVariables(config);
  const externalNames = settings['externalNames'] === true;
  const { otherNamespaces, passwordHashes = { namespace: 0, total: 0 } } = data.features ?? {};
  const listedServices = Array.isArray(otherNamespaces) ? otherNamespaces : NONE;
  const callsRoutes = ['features-calls.lua', 'section-features-internal'].every((name) =>
    hasText(config, name, 'x-haptic-called'),
  );
  const cache = cacheOf(config, data.features?.cache);
  const cacheObstacle = typeof cache === 'string' ? cache : undefined;
  const waf = firewallOf(config, data.features?.waf);
  return {
    callPolicy: callsRoutes ? { listedServices, externalNames } : undefined,
    issuerRefresh: data.features?.issuerRefresh ?? 60_000,
    lists: { refresh: data.features?.listRefresh ?? 300_000, database: data.features?.countryDatabase ?? '' },
    hashBudget: hashBudgetOf(config, passwordHashes),
    permissions: data.features && {
      ...data.features,
      limitStore: !!data.features.limitStore?.url,
      externalNames,
      watchesPods,
      cacheObstacle,
      waf,
    },
    lacksRules: hasLibrary && !isIncluded(config, 'frontend-routed-'),
    sharesCompression: data.features?.compressWithoutReload === true && canShareCompression(config),
    members: {
      cache: typeof cache === 'string' ? undefined : cache,
      callTimeout: data.features?.callTimeout ?? 0,
      limitStore: data.features?.limitStore,
      listedServices,
      httpsPort: data.ssl.redirect.port,
      countsInFrontend: data.features?.snippets === true || hasOwnProfileRules(config),
      hasOwnBufferSize: hasOwnBufferSize(config),
      hasOwnErrorFiles: hasOwnErrorFiles(config),
      hasFirstRouter: hasFirstRouter(config),
      waf,
    },
  };
}

/** An older copy of the Lua code refuses the users beyond the budget, so it gets all that HAProxy can compute within a check. */
function hashBudgetOf(
  config: MergedConfig,
  { namespace, total }: Omit<HashBudget, 'luaChecksBcrypt'>,
): HashBudget {
  if (hasText(config, 'features-passwords.lua', 'bcrypt_matches'))
    return { namespace, total, luaChecksBcrypt: true };
  return { namespace: Math.max(namespace, 64), total: Math.max(total, 96), luaChecksBcrypt: false };
}

interface ResolvedFeatures {
  readonly features: RoutingFeatures;
  readonly backends: readonly RoutedBackend[];
  readonly warnings: readonly RouteWarning[];
}

/** Collects what the features of all served routes add to the files, and the warnings about them. */
export class FeatureResolver {
  readonly #routes = new ListInput<PreparedRoute>();
  readonly #backends = new ListInput<RoutedBackend>();
  readonly #called = new ListInput<CalledRoute>();
  readonly #ofHashes = new ListInput<MapEntry>();
  readonly #hashWarnings = new ListInput<RouteWarning>();
  readonly #services = new WatchInput<KubeObject>();
  readonly #pods = new WatchInput<KubeObject>();
  readonly #permissions = new Input<Permissions | undefined>();
  readonly #lacksRules = new Input<boolean>();
  readonly #sharesCompression = new Input<boolean>();
  readonly #options = lastResult(optionsOf);

  /** The few routes that may need credentials or cause warnings. The others only add entries to `features.map`. */
  readonly #demanding = this.#routes.filter((route) => mayHaveCredentials(route) || mayWarn(route));
  readonly #calledRoutes = this.#called.map(routeOfCall).unique((route) => route);
  readonly #entries = this.#demanding.concat(this.#calledRoutes).map(credentialEntries);
  readonly #identifying = this.#routes
    .concat(this.#calledRoutes)
    .filter(({ features }) => features?.protects === true);
  readonly #keySets = new KeySets(this.#identifying);
  readonly #logins = new Logins(this.#identifying);
  readonly #sourceLists = new SourceLists(this.#identifying);
  readonly #programs = this.#routes
    .concat(this.#calledRoutes)
    .flatMap(({ features }) => features?.compiled ?? NONE)
    .unique((one) => one?.program.id)
    .flatMap((one) => [one, ...(one?.enforced ?? NONE)])
    .unique((one) => one?.program.id)
    .flatMap((one) => one?.program.entries ?? NONE)
    .concat(this.#called.map(entryOfCall), this.#keySets.entries);
  readonly #calledByKey = this.#called.groupBy(({ key }) => key);
  readonly #users = this.#entriesOf('users').concat(
    this.#ofHashes,
    apiKeyEntries(this.#identifying),
    this.#logins.entries,
  );
  readonly #hashes = this.#entries
    .flatMap(({ userlist }) => userlist)
    .groupBy(({ objects }) => objects[0]?.namespace)
    .flatMap(rankedHashes);
  readonly #budgeted = lastResult(withinHashBudget);
  // Sorted, because these entries become lines of haproxy.cfg, where a change of order would cause a reload.
  readonly #authorities = this.#entriesOf('authorities').toSorted(byKey);
  readonly #certificates = this.#entriesOf('certificates').toSorted(byKey);
  readonly #unusual = this.#backends.filter(isUnusual);
  readonly #compressing = this.#unusual.filter(mayShareCompression);
  readonly #applications = this.#unusual
    .map(({ features }) => features?.application)
    .unique(({ name }) => name)
    .toSorted((a, b) => compareText(a.name, b.name));
  readonly #served = this.#backends.map((backend) =>
    // Check ExternalName here too: a Service named by a feature, such as an auth URL, bypasses the route source's check.
    backend.external && !this.#permissions.value?.externalNames
      ? undefined
      : servedBackend(backend, this.#pods, () => this.#sharesCompression.value),
  );
  readonly #warnings = this.#routes
    .when(() => !this.#permissions.value)
    .concat(this.#demanding.filter(mayWarn).when(() => !!this.#permissions.value))
    .flatMap((route) => warningsOf(route, this.#permissions.value, this.#services, this.#calledByKey))
    .concat(
      this.#hashWarnings,
      this.#keySets.fetched.warnings,
      this.#logins.fetched.warnings,
      this.#sourceLists.warnings,
    )
    .concat(this.#routes.when(() => this.#lacksRules.value).flatMap(notIncludedWarning));
  #features: RoutingFeatures | undefined;

  readonly #fetchRules: () => FetchRules | undefined;

  constructor(fetchRules: () => FetchRules | undefined = () => undefined) {
    this.#fetchRules = fetchRules;
  }

  callPolicy(input: GlobalInput): CallPolicy | undefined {
    return this.#optionsFor(input).callPolicy;
  }

  #optionsFor({ config, settings, view }: GlobalInput) {
    return this.#options(config, settings, view.watches.includes('pods'));
  }

  /** @param routes The routes with features. */
  resolve(
    routes: readonly PreparedRoute[],
    backends: readonly RoutedBackend[],
    called: readonly CalledRoute[],
    input: GlobalInput,
  ): ResolvedFeatures {
    const { view } = input;
    const { permissions, lacksRules, sharesCompression, hashBudget, issuerRefresh, lists, members } =
      this.#optionsFor(input);
    this.#called.set(called);
    this.#routes.set(routes);
    this.#backends.set(routes.length === 0 ? [] : backends);
    this.#services.set(view.watch('services'));
    this.#pods.set(optionalWatch(view, 'pods'));
    this.#permissions.setUnlessEqual(permissions);
    this.#lacksRules.set(lacksRules);
    this.#sharesCompression.set(sharesCompression);
    const hashes = this.#budgeted(this.#hashes.toArray(), hashBudget);
    this.#ofHashes.set(hashes.entries);
    this.#hashWarnings.set(hashes.warnings);
    const addsTokenKeys = isSupportedBy(input.fleet.haproxyVersion, 'jwt.add');
    const fetch = fetcher(input.contents, issuerRefresh);
    this.#keySets.update(fetch, addsTokenKeys);
    this.#logins.update(fetch, () => ({ keys: masterKeys(input), rules: this.#fetchRules() }));
    this.#sourceLists.update(input.contents, lists.refresh, lists.database);
    const features = {
      addressTables: this.#sourceLists.roots.toArray(),
      addressNodes: this.#sourceLists.nodes.toArray(),
      programs: this.#programs.toArray(),
      users: this.#users.toArray(),
      userlist: hashes.userlist,
      authorities: this.#authorities.toArray(),
      certificates: this.#certificates.toArray(),
      applications: this.#applications.toArray(),
      tokenKeys: this.#keySets.files.toArray(),
      addsTokenKeys,
      sharesCompression: sharesCompression && this.#compressing.toArray().length > 0,
      ...members,
    };
    if (!this.#features || !sameItems(Object.values(features), Object.values(this.#features)))
      this.#features = features;
    return {
      features: this.#features,
      backends: this.#unusual.toArray().length === 0 ? backends : this.#served.toArray(),
      warnings: this.#warnings.toArray(),
    };
  }

  #entriesOf(kind: keyof CredentialEntries): List<MapEntry> {
    return this.#entries.flatMap((entries) => entries[kind]).unique(({ key }) => key);
  }
}

function entryOfCall(called: CalledRoute): MapEntry | undefined {
  if ('problem' in called) return undefined;
  return Object.freeze({ key: called.key, value: called.value, objects: called.route.objects });
}

function byKey(a: MapEntry, b: MapEntry): number {
  return compareText(a.key, b.key);
}
