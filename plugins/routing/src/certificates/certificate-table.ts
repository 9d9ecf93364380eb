import type { KubeObject, WatchView } from '@haptic/core/contract';
import { Input, ListInput, WatchInput } from '@haptic/collections';
import type { MapEntry } from '../model/map-entry.ts';
import type { RouteWarning } from '../service.ts';
import { withinCertificateBudget } from './budget.ts';
import { checkClaim, warned, type CheckedClaim, type Valid } from './candidate.ts';
import type { CertificateClaim } from './claim.ts';
import { CrtList, DEFAULT, type CrtLines, type NamedLines } from './crt-lines.ts';
import { exceptionsIn } from './exceptions.ts';
import type { HandshakeOptions } from './handshake-options.ts';
import { assignHosts, type MayServe } from './hosts.ts';
import type { LastGood } from './last-good.ts';
import { isStapled, type OcspSetting } from './ocsp.ts';
import type { HostsBelow, NamespacesOn } from './rule-hosts.ts';
import { secureHosts } from './secure-hosts.ts';

/** A certificate in the template global `routing`. */
export interface ServedCertificate extends CrtLines {
  /** Name of its file. */
  readonly name: string;
  readonly secret: KubeObject;
  /** Whether HAProxy fetches and staples OCSP responses. */
  readonly ocsp: boolean;
}

/**
 * Input of `CertificateTable`. Results are cached, so its callbacks must be the same functions in every render, and must read changing
 * state only through the change-tracking classes `Input` and `Groups`.
 */
export interface CertificatesToServe {
  readonly claims: readonly CertificateClaim[];
  readonly secrets: WatchView;
  readonly lastGood: LastGood;
  /** The maximum number of certificates per namespace, from `controller.budgets.certificates`. */
  readonly budget: number | undefined;
  readonly ocsp: OcspSetting;
  /** Whether a namespace may supply a host's certificate. Undefined if there is no restriction. */
  readonly mayServe: MayServe | undefined;
  readonly ruleHosts: HostsBelow;
  readonly namespacesOn: NamespacesOn;
  readonly hostOptions: ReadonlyMap<string, HandshakeOptions>;
  /** Milliseconds since the Unix epoch. Only warnings depend on it. */
  readonly now: number;
}

export interface ServedCertificates {
  readonly certificates: readonly ServedCertificate[];
  /** The crt-list lines for hosts that have TLS options but use the default certificate. */
  readonly defaultLines: CrtLines;
  /** Whether a host has a certificate of its own: `yes` or `no`. */
  readonly secureHosts: readonly MapEntry[];
  readonly warnings: readonly RouteWarning[];
}

/** Decides which certificates are served for which hosts. Unchanged certificates are the same objects as in the last render. */
export class CertificateTable {
  readonly #claims = new ListInput<CertificateClaim>();
  readonly #secrets = new WatchInput<KubeObject>();
  readonly #lastGood = new Input<LastGood>();
  readonly #budget = new Input<number | undefined>();
  readonly #ocsp = new Input<OcspSetting>();
  readonly #mayServe = new Input<MayServe | undefined>();
  readonly #ruleHosts = new Input<HostsBelow>();
  readonly #namespacesOn = new Input<NamespacesOn>();
  /** The current time. Dependent lists are recomputed only when a certificate has expired. */
  readonly #clock = new Input<{ now: number; nextExpiry: number } | undefined>();
  readonly #below: HostsBelow = (wildcard) => this.#ruleHosts.value(wildcard);

  readonly #judged = this.#claims.map<CheckedClaim>((claim, before) => {
    if (claim.secret === undefined) return undefined;
    const secret = this.#secrets.get(claim.secret.namespace, claim.secret.name);
    return checkClaim(claim, secret, (invalid) => this.#lastGood.value(invalid), before);
  });
  // The certificates within their namespace's quota. A `Candidate` keeps its identity on renewal, so the crt-list is not recomputed.
  readonly #allowed = withinCertificateBudget(
    this.#judged.map(({ valid }) => valid?.candidate),
    this.#budget,
  );
  readonly #assignment = assignHosts(this.#allowed.candidates, this.#mayServe, this.#namespacesOn);
  readonly #secureHosts = secureHosts(
    this.#allowed.candidates,
    this.#claims,
    this.#mayServe,
    this.#namespacesOn,
    this.#below,
  );
  readonly #crtList = new CrtList(
    this.#assignment,
    exceptionsIn(this.#assignment, this.#mayServe, this.#below),
    this.#below,
  );

  readonly #byName = this.#judged.groupBy(
    ({ valid }) => valid?.candidate.name,
    (claims) => claims.slice(0, 1),
  );
  readonly #certificates = this.#crtList.certificates.map<ServedCertificate>((lines, before) =>
    this.#certificate(lines, before),
  );
  readonly #defaultLines = this.#crtList.certificates.filter(({ certificate }) => certificate === DEFAULT);
  readonly #warnings = this.#judged
    .flatMap(({ valid, warning }) =>
      [warning, valid && this.#expiry(valid)].filter((one) => one !== undefined),
    )
    .concat(
      this.#allowed.warnings,
      this.#assignment.assigned.flatMap(({ warnings }) => warnings),
    );

  serve(input: CertificatesToServe): ServedCertificates {
    this.#claims.set(input.claims);
    this.#secrets.set(input.secrets);
    this.#lastGood.set(input.lastGood);
    this.#budget.set(input.budget);
    this.#ocsp.set(input.ocsp);
    this.#mayServe.set(input.mayServe);
    this.#ruleHosts.set(input.ruleHosts);
    this.#namespacesOn.set(input.namespacesOn);
    this.#crtList.setOptions(input.hostOptions);
    this.#setTime(input.now);
    const { lines = [], options = [] } = this.#defaultLines.toArray()[0] ?? {};
    return {
      certificates: this.#certificates.toArray(),
      defaultLines: { lines, options },
      secureHosts: this.#secureHosts.toArray(),
      warnings: this.#warnings.toArray(),
    };
  }

  #setTime(now: number): void {
    const clock = this.#clock.value;
    if (clock !== undefined && now >= clock.now && now < clock.nextExpiry) clock.now = now;
    else this.#clock.set({ now, nextExpiry: Infinity });
  }

  #expiry(valid: Valid): RouteWarning | undefined {
    const clock = this.#clock.value!;
    if (valid.pair.expires <= clock.now) return expired(valid);
    if (valid.pair.expires < clock.nextExpiry) clock.nextExpiry = valid.pair.expires;
    return undefined;
  }

  #certificate(
    { certificate, lines, options }: NamedLines,
    before: ServedCertificate | undefined,
  ): ServedCertificate | undefined {
    if (certificate === DEFAULT) return undefined;
    const { secret, pair } = this.#byName.get(certificate)[0]!.valid!;
    const ocsp = isStapled(pair.responder, this.#ocsp.value);
    if (before?.secret === secret && before.ocsp === ocsp) return before;
    // HAProxy cannot toggle OCSP for a loaded certificate, so the file name changes when OCSP is turned on or off.
    return Object.freeze({ name: ocsp ? `${certificate}_ocsp` : certificate, secret, ocsp, lines, options });
  }
}

function expired({ candidate, pair }: Valid): RouteWarning {
  const message = `clients refuse it, because it expired at ${new Date(pair.expires).toISOString()}`;
  return warned(candidate.claim, 'CertificateExpired', message).warning;
}
