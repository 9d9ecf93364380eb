import { isDeepStrictEqual } from 'node:util';
import type { KubeObject, WatchView } from '@haptic/core/contract';
import type { MapEntry } from '../map-entry.ts';
import { sameItems } from '../same-items.ts';
import type { RouteWarning } from '../service.ts';
import { withinCertificateBudget } from './budget.ts';
import { judgeClaim, warned, type Candidate, type Valid } from './candidate.ts';
import type { CertificateClaim } from './claim.ts';
import { crtLines, DEFAULT, type CrtLines } from './crt-lines.ts';
import { exceptionsIn } from './exceptions.ts';
import type { HandshakeOptions } from './handshake-options.ts';
import { assignHosts, secureHosts, type MayServe } from './hosts.ts';
import type { LastGood } from './last-good.ts';
import { isStapled, type OcspSetting } from './ocsp.ts';

/** A certificate in the template global `routing`. */
export interface ServedCertificate extends CrtLines {
  /** Name of its file. */
  readonly name: string;
  readonly secret: KubeObject;
  /** Whether HAProxy fetches and staples OCSP responses. */
  readonly ocsp: boolean;
}

/** The functions are the same objects as long as their results stay. */
export interface CertificatesToServe {
  readonly claims: readonly CertificateClaim[];
  readonly secrets: WatchView;
  readonly lastGood: LastGood;
  /** `controller.budgets.certificates` */
  readonly budget: number | undefined;
  readonly ocsp: OcspSetting;
  readonly mayServe: MayServe;
  /** All hosts with rules. */
  readonly ruleHosts: () => Iterable<string>;
  readonly hostOptions: ReadonlyMap<string, HandshakeOptions>;
  /** Milliseconds since the epoch. Only warnings depend on it. */
  readonly now: number;
}

export interface ServedCertificates {
  readonly certificates: readonly ServedCertificate[];
  /** Hosts with options that get the default certificate. */
  readonly defaultLines: CrtLines;
  /** Whether a host has a certificate of its own: `yes` or `no`. */
  readonly secureHosts: readonly MapEntry[];
  readonly warnings: readonly RouteWarning[];
}

/** Which host gets which certificate, and the inputs of this decision. A renewal changes none of them. */
interface Layout extends Pick<CertificatesToServe, 'budget' | 'mayServe' | 'hostOptions'> {
  readonly candidates: readonly Candidate[];
  /** Undefined if it was not called. */
  readonly ruleHosts: CertificatesToServe['ruleHosts'] | undefined;
  readonly lines: ReadonlyMap<string, CrtLines>;
  readonly secureHosts: readonly MapEntry[];
  readonly warnings: readonly RouteWarning[];
}

/** Decides which certificates are served for which hosts. Unchanged certificates are the same objects as in the last render. */
export class CertificateTable {
  readonly #bySecret = new WeakMap<KubeObject, ServedCertificate>();
  #layout: Layout | undefined;
  #last: { readonly input: CertificatesToServe; readonly served: ServedCertificates } | undefined;
  #nextExpiry = Infinity;

  serve(input: CertificatesToServe): ServedCertificates {
    if (this.#last === undefined || !this.#isUnchanged(this.#last.input, input))
      this.#last = { input, served: this.#serve(input) };
    return this.#last.served;
  }

  #isUnchanged(before: CertificatesToServe, input: CertificatesToServe): boolean {
    const layout = this.#layout!;
    return (
      before.secrets === input.secrets &&
      before.ocsp === input.ocsp &&
      input.now < this.#nextExpiry &&
      sameItems(before.claims, input.claims) &&
      isFor(layout, layout.candidates, input)
    );
  }

  #serve(input: CertificatesToServe): ServedCertificates {
    this.#nextExpiry = Infinity;
    const warnings: RouteWarning[] = [];
    const candidates: Candidate[] = [];
    const byName = new Map<string, Valid>();
    for (const claim of input.claims) {
      const { valid, warning } = judgeClaim(claim, input.secrets, input.lastGood);
      if (warning !== undefined) warnings.push(warning);
      if (valid === undefined) continue;
      if (valid.pair.expires <= input.now) warnings.push(expired(valid));
      else this.#nextExpiry = Math.min(this.#nextExpiry, valid.pair.expires);
      candidates.push(valid.candidate);
      byName.set(valid.candidate.name, valid);
    }
    if (!this.#layout || !isFor(this.#layout, candidates, input)) this.#layout = layOut(candidates, input);
    const certificates: ServedCertificate[] = [];
    for (const [name, lines] of this.#layout.lines) {
      if (name !== DEFAULT) certificates.push(this.#certificate(byName.get(name)!, lines, input.ocsp));
    }
    return {
      certificates,
      defaultLines: this.#layout.lines.get(DEFAULT) ?? { lines: [], options: [] },
      secureHosts: this.#layout.secureHosts,
      warnings: [...warnings, ...this.#layout.warnings],
    };
  }

  #certificate({ candidate, secret, pair }: Valid, lines: CrtLines, setting: OcspSetting): ServedCertificate {
    const ocsp = isStapled(pair.responder, setting);
    const before = this.#bySecret.get(secret);
    if (before?.ocsp === ocsp && sameLines(before, lines)) return before;
    // HAProxy cannot turn OCSP on or off for a loaded certificate, so such a renewal is another file.
    const name = ocsp ? `${candidate.name}_ocsp` : candidate.name;
    const certificate = Object.freeze({ name, secret, ocsp, ...lines });
    this.#bySecret.set(secret, certificate);
    return certificate;
  }
}

function layOut(candidates: readonly Candidate[], input: CertificatesToServe): Layout {
  const { budget, mayServe, hostOptions } = input;
  const warnings: RouteWarning[] = [];
  let called: Layout['ruleHosts'];
  const ruleHosts = (): Iterable<string> => {
    called = input.ruleHosts;
    return called();
  };
  const assigned = assignHosts(withinCertificateBudget(candidates, budget, warnings), mayServe, warnings);
  const lines = crtLines(assigned, exceptionsIn(assigned, mayServe, ruleHosts), hostOptions, ruleHosts);
  const result = { lines, secureHosts: secureHosts(assigned, ruleHosts), warnings };
  return { ...result, candidates, budget, mayServe, hostOptions, ruleHosts: called };
}

function isFor(layout: Layout, candidates: readonly Candidate[], input: CertificatesToServe): boolean {
  return (
    layout.budget === input.budget &&
    layout.mayServe === input.mayServe &&
    (layout.ruleHosts ?? input.ruleHosts) === input.ruleHosts &&
    sameItems(layout.candidates, candidates) &&
    isDeepStrictEqual(layout.hostOptions, input.hostOptions)
  );
}

function expired({ candidate, pair }: Valid): RouteWarning {
  const message = `clients refuse it, because it expired at ${new Date(pair.expires).toISOString()}`;
  return warned(candidate.claim, 'CertificateExpired', message).warning;
}

function sameLines(a: CrtLines, b: CrtLines): boolean {
  if (a.lines === b.lines) return true;
  const sameOptions = sameItems(a.options, b.options) || isDeepStrictEqual(a.options, b.options);
  return sameOptions && a.lines.every((line, at) => sameItems(line, b.lines[at]!));
}
