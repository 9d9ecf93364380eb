import type { GlobalInput, KubeObject, StoreView } from '@haptic/core/contract';
import type { MapEntry } from '../map-entry.ts';
import { isIncluded, passthroughObstacle } from '../replaced-snippets.ts';
import type { Listener, Route } from '../route.ts';
import { sameItems } from '../same-items.ts';
import type { RouteWarning } from '../service.ts';
import type { Table } from '../table.ts';
import type { UsedBackend } from '../used-backend.ts';
import { warned } from './candidate.ts';
import { CertificateTable, type ServedCertificate } from './certificate-table.ts';
import type { CertificateClaim } from './claim.ts';
import { DEFAULT } from './crt-lines.ts';
import { guardedRoutes } from './guarded-routes.ts';
import { hostPolicies, type HostPolicies } from './host-policies.ts';
import type { HostTls } from './host-tls.ts';
import { readKeyPair } from './key-pair.ts';
import { lastGoodIn, type LastGood } from './last-good.ts';
import { isStapled } from './ocsp.ts';
import { defaultSecret, sharedSecret } from './own-secrets.ts';
import { RuleHosts, sharedPorts } from './rule-hosts.ts';
import { selfSignedCertificate } from './self-signed.ts';
import { servedPolicies } from './served-policies.ts';
import { tlsSettings } from './settings.ts';

/** The watch and a map of the library `ssl`. */
const [WATCH, POLICY_MAP] = ['certificates', 'tls-hosts'];
/** For installations that may not read all Secrets of their own namespace. */
const SHARED_WATCH = 'sharedsecret';

/** The members of the template global `routing` for TLS. */
export interface Tls {
  readonly certificates: readonly ServedCertificate[];
  /** A Secret, or the PEM text of the self-signed certificate. */
  readonly defaultCertificate: KubeObject | string | undefined;
  readonly secureHosts: readonly MapEntry[];
  readonly tls: {
    /** Entries of `tls-hosts.map`. */
    readonly hosts: readonly MapEntry[];
    /** Port keys of the listeners that `settings.ssl` is for. */
    readonly ports: readonly string[];
    readonly checksClients: boolean;
    readonly passesThrough: boolean;
    /** The lines of the default certificate for hosts with options. */
    readonly defaults?: Omit<ServedCertificate, 'secret'>;
    readonly ticketKeys?: string | undefined;
  };
}

export interface ResolvedTls {
  readonly members: Tls;
  readonly passthrough: readonly UsedBackend[];
  readonly warnings: readonly RouteWarning[];
}

export interface TlsInput extends Pick<GlobalInput, 'view' | 'config' | 'settings'> {
  readonly claims: readonly CertificateClaim[];
  readonly policies: HostPolicies;
  readonly listeners: readonly Listener[];
  /** The compiled hosts. */
  readonly tables: readonly Table[];
  readonly isStrict: boolean;
}

const NOTHING: ResolvedTls = {
  members: {
    certificates: [],
    defaultCertificate: undefined,
    secureHosts: [],
    tls: { hosts: [], ports: [], checksClients: false, passesThrough: false },
  },
  passthrough: [],
  warnings: [],
};

const everyNamespace = (): boolean => true;

/** Decides the policies of hosts, and closes routes that would lack their client check. Runs before the routes are compiled. */
export function applyHostTls(
  wanted: readonly HostTls[],
  routes: readonly Route[],
  { config, settings }: GlobalInput,
): {
  readonly policies: HostPolicies;
  readonly routes: readonly Route[];
  readonly warnings: readonly RouteWarning[];
} {
  const warnings: RouteWarning[] = [];
  if (wanted.length === 0) return { policies: new Map(), routes, warnings };
  const options = tlsSettings(settings);
  const isOn = options.isOn && Object.hasOwn(config.maps, POLICY_MAP);
  const notIncluded = isIncluded(config, 'frontend-before-')
    ? undefined
    : 'the frontend does not include "frontend-before-*"';
  const noOptions = isOn ? notIncluded : 'no listener speaks TLS (settings.ssl.listeners)';
  const noPassthrough = options.passthrough
    ? passthroughObstacle(config)
    : 'settings.ssl.passthrough is false';
  const allowed = wanted.filter(({ object, passthrough }) => {
    const why = noOptions ?? (passthrough && noPassthrough);
    if (why === undefined) return true;
    warnings.push({ object, reason: 'TlsOptionIgnored', message: `TLS options are ignored: ${why}` });
    return false;
  });
  const policies = hostPolicies(allowed, routes, warnings);
  return { policies, routes: guardedRoutes(routes, wanted, policies, warnings), warnings };
}

/** Chooses the certificates of a render. */
export class TlsResolver {
  readonly #table = new CertificateTable();
  readonly #lastGood: LastGood;
  #ruleHosts = new RuleHosts([]);
  #selfSigned: string | undefined;

  /** @param accepted The objects of the last accepted render. */
  constructor(accepted: () => StoreView | undefined) {
    this.#lastGood = lastGoodIn(() => {
      const view = accepted();
      return view?.watches.includes(WATCH) ? view.watch(WATCH) : undefined;
    });
  }

  resolve({ view, config, settings, claims, listeners, policies, tables, isStrict }: TlsInput): ResolvedTls {
    if (!view.watches.includes(WATCH)) return NOTHING;
    const options = tlsSettings(settings);
    if (!options.isOn) return { ...NOTHING, warnings: claims.map(tlsIsOff) };
    if (!sameItems(this.#ruleHosts.tables, tables)) this.#ruleHosts = new RuleHosts(tables);
    const secrets = view.watch(WATCH);
    const hosts = servedPolicies(policies, this.#ruleHosts, options.minVersion);
    const { certificates, secureHosts, ...served } = this.#table.serve({
      claims,
      secrets,
      lastGood: this.#lastGood,
      budget: config.controller.budgets['certificates'] as number | undefined,
      ocsp: options.ocsp,
      mayServe: isStrict ? this.#ruleHosts.isOpenTo : everyNamespace,
      ruleHosts: this.#ruleHosts.all,
      hostOptions: hosts.options,
      now: Date.now(),
    });
    const warnings = [...served.warnings];
    const shared = sharedSecret(
      options.sharedSecret,
      view.watch(view.watches.includes(SHARED_WATCH) ? SHARED_WATCH : WATCH),
      warnings,
    );
    const chosen = defaultSecret(options.defaultCertificate, secrets, this.#lastGood, warnings);
    if (chosen === undefined) warnings.push(...claims.filter(({ secret }) => !secret).map(isSelfSigned));
    const pair = chosen && readKeyPair(chosen);
    const ocsp = pair !== undefined && 'responder' in pair && isStapled(pair.responder, options.ocsp);
    const tls = {
      hosts: hosts.entries,
      ports: sharedPorts(listeners, Object.keys(options.listeners)),
      checksClients: hosts.checksClients,
      passesThrough: hosts.passthrough !== undefined,
      defaults: { name: DEFAULT, ocsp, ...served.defaultLines },
      ticketKeys: options.tickets && !hosts.checksClients ? shared.ticketKeys : undefined,
    };
    const defaultCertificate = chosen ?? shared.certificate ?? this.#ownCertificate();
    const members = { certificates, defaultCertificate, secureHosts, tls };
    return { members, passthrough: hosts.passthrough ?? [], warnings };
  }

  #ownCertificate(): string {
    return (this.#selfSigned ??= selfSignedCertificate('HAPTIC default certificate', Date.now()));
  }
}

function tlsIsOff(claim: CertificateClaim): RouteWarning {
  const message =
    'spec.tls has no effect: no listener speaks TLS; set settings.ssl.listeners (haptic up: --https-port)';
  return { object: claim.object, reason: 'TlsOff', message };
}

function isSelfSigned(claim: CertificateClaim): RouteWarning {
  const message =
    'spec.tls names no Secret, and the default certificate is self-signed, so clients refuse it; ' +
    'set settings.ssl.defaultCertificate';
  return warned(claim, 'CertificateSelfSigned', message).warning;
}
