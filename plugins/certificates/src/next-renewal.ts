import type { X509Certificate } from 'node:crypto';
import { Refused } from '@haptic/core/contract';
import { authorityTexts, readAuthorities, type Authorities } from './authorities.ts';
import { BACKDATED, includes, isDue, isOurAuthority, timeProblem, type KeyPair } from './key-pair.ts';
import {
  certificatesIn,
  FILES,
  missingNames,
  readSideCertificate,
  type SideCertificate,
  type Texts,
} from './side-certificate.ts';

/** The two sides of the connections between controllers and agents. */
export const SIDES = ['agent', 'controller'] as const;
export type Side = (typeof SIDES)[number];

/** How long CAs and certificates are valid, in milliseconds. */
export interface Lifetimes {
  readonly authority: number;
  readonly certificate: number;
  /** How long a new CA is trusted before it signs. By then every pod has read its mounted Secret again. */
  readonly overlap: number;
}

export interface SideSecret {
  readonly texts: Texts;
  /** When a CA was last added to `ca.crt`, in milliseconds since the Unix epoch. */
  readonly trustedSince: number | undefined;
  /** Whether cert-manager has marked the Secret as filled by an issuer that serves other namespaces, too. */
  readonly hasSharedIssuer?: boolean;
}

/** The Secrets of an installation, as far as they exist. */
export interface Situation extends Partial<Readonly<Record<Side, SideSecret>>> {
  /** Time of the API server in milliseconds since the Unix epoch. */
  readonly now: number;
  /** Whether this replica is the leader. Only the leader renews certificates that are still usable. */
  readonly leads: boolean;
  readonly authority?: Texts;
}

/** A change of one Secret. */
export interface Renewal {
  readonly secret: 'authority' | Side;
  /** Undefined removes a key. */
  readonly texts: Readonly<Record<string, string | undefined>>;
  readonly trustedSince?: number;
  readonly reason: string;
}

export interface RenewalRules {
  readonly lifetimes: Lifetimes;
  /** Whether certificates and CAs of others are replaced by the installation's own. */
  readonly onlyOwnAuthority?: boolean;
  /** The DNS names for the agents' and the controllers' certificates. By the first name a peer tells an agent from a controller. */
  readonly names: Readonly<Record<Side, readonly [string, ...string[]]>>;
  readonly createAuthority: (validity: { from: number; until: number }) => Promise<KeyPair>;
  readonly createCertificate: (
    authority: KeyPair,
    names: readonly string[],
    validity: { from: number; until: number },
  ) => Promise<KeyPair>;
}

const AGED = 'two thirds of its life are over';

/** The time between two steps away from another CA: a kubelet updates a mounted Secret within 90 seconds. Milliseconds. */
const MOVE_STEP = 120_000;

/**
 * The next write that the certificate Secrets need; undefined if they are up to date. After each write, agents and controllers still trust
 * each other. The next step follows from the Secrets' contents, so any controller can continue a rotation at any time.
 */
export async function nextRenewal(situation: Situation, rules: RenewalRules): Promise<Renewal | undefined> {
  const { now, leads, authority } = situation;
  const { newest, former, problem } = readAuthorities(authority, now);
  if (newest === undefined || (leads && isDue(newest.certificate, now))) {
    const made = await rules.createAuthority(validity(now, rules.lifetimes.authority));
    const reason = newest === undefined ? problem : AGED;
    return { secret: 'authority', texts: authorityTexts(made, newest ?? former), reason };
  }
  const trust = new Trust(situation, rules, { newest, former });
  for (const side of SIDES) {
    const renewal = await trust.renewal(side);
    if (renewal !== undefined) return renewal;
  }
  if (!leads || authority?.['former.crt'] === undefined || !trust.isSettled) return undefined;
  return { secret: 'authority', texts: authorityTexts(newest), reason: 'the former authority signs no more' };
}

function validity(now: number, life: number): { from: number; until: number } {
  return { from: now - BACKDATED, until: now + life };
}

/** The state of a CA rotation: which CAs agents and controllers trust, and which one signs. */
class Trust {
  readonly #situation: Situation;
  readonly #rules: RenewalRules;
  readonly #authorities: Authorities;
  readonly #current: Readonly<Record<Side, SideCertificate | string>>;
  readonly #bundles: Readonly<Record<Side, readonly X509Certificate[]>>;
  /** Milliseconds since the newest CA was added to the bundles of both agents and controllers. */
  readonly #age: number;
  readonly #isOnlyOwn: boolean;

  constructor(situation: Situation, rules: RenewalRules, authorities: Authorities) {
    this.#situation = situation;
    this.#rules = rules;
    this.#authorities = authorities;
    this.#current = bySide((side) => this.#read(side));
    this.#bundles = bySide((side) => certificatesIn(situation[side]?.texts[FILES.ca]));
    const isKnown = SIDES.every((side) => includes(this.#bundles[side], authorities.newest.certificate));
    this.#age = isKnown ? Math.min(...SIDES.map((side) => situation.now - this.#trustedSince(side))) : 0;
    this.#isOnlyOwn =
      rules.onlyOwnAuthority === true || SIDES.some((side) => situation[side]?.hasSharedIssuer === true);
  }

  /** Whether every pod has had the time to read the newest CA. */
  get isSettled(): boolean {
    return this.#age >= this.#rules.lifetimes.overlap;
  }

  async renewal(side: Side): Promise<Renewal | undefined> {
    const { now, leads } = this.#situation;
    const reason = this.#certificateReason(side);
    if (reason !== undefined) return this.#renewed(side, reason, await this.#create(side));
    if (!leads) return undefined;
    const [before, after] = [this.#bundles[side], this.#trusted(side)];
    const isEqual = before.length === after.length && after.every((one) => includes(before, one));
    if (!isEqual) return this.#renewed(side, 'other authorities are trusted');
    const since = this.#situation[side]?.trustedSince;
    return since === undefined || since > now ? this.#renewed(side, 'its annotation is invalid') : undefined;
  }

  /** Returns the problem if there is no usable certificate. */
  #read(side: Side): SideCertificate | string {
    const { now, [side]: secret } = this.#situation;
    if (secret === undefined) return 'it does not exist';
    const [peerName] = this.#rules.names[side === 'agent' ? 'controller' : 'agent'];
    try {
      return readSideCertificate(secret.texts, peerName, now);
    } catch (error) {
      if (error instanceof Refused) return error.message;
      throw error;
    }
  }

  /** When a CA was last added to a Secret's bundle. A missing, invalid or future timestamp counts as now. */
  #trustedSince(side: Side): number {
    const { now } = this.#situation;
    return Math.min(this.#situation[side]?.trustedSince ?? now, now);
  }

  /** Why the agents or the controllers need a new certificate, if they do. */
  #certificateReason(side: Side): string | undefined {
    const current = this.#current[side];
    if (typeof current === 'string') return current;
    const { newest, former } = this.#authorities;
    const isUnwanted = this.#isOnlyOwn && !this.#isOwn(current);
    if (isUnwanted && this.#situation.leads && this.#age >= MOVE_STEP) return 'another authority signed it';
    // Only the leader renews. If the previous CA's key is lost, wait until all pods trust the new CA.
    if (!this.#situation.leads || (!this.isSettled && former === undefined)) return undefined;
    if (isDue(current.certificate, this.#situation.now)) return AGED;
    const missing = missingNames(current.certificate, this.#rules.names[side]);
    if (missing.length > 0) return `it lacks the DNS name ${missing.join(', ')}`;
    const isReplaced =
      isOurAuthority(current.certificate.issuer) && !includes([newest.certificate], current.issuer);
    return this.isSettled && isReplaced ? 'its authority was replaced' : undefined;
  }

  /** Decided by the CA in the bundle, since any certificate may claim the name of our CA as its issuer. */
  #isOwn({ issuer }: SideCertificate): boolean {
    return isOurAuthority(issuer.subject);
  }

  /** Whether every pod has had the time to read a certificate of the installation's own CA, and may trust no other. */
  get #hasMoved(): boolean {
    const isRead = (current: SideCertificate | string): boolean =>
      typeof current !== 'string' &&
      this.#isOwn(current) &&
      this.#situation.now >= current.certificate.validFromDate.getTime() + BACKDATED + MOVE_STEP;
    return this.#isOnlyOwn && SIDES.every((side) => isRead(this.#current[side]));
  }

  async #create(side: Side): Promise<KeyPair> {
    const { newest, former } = this.#authorities;
    const signer = this.isSettled ? newest : (former ?? newest);
    const { from, until } = validity(this.#situation.now, this.#rules.lifetimes.certificate);
    return await this.#rules.createCertificate(signer, this.#rules.names[side], {
      from,
      until: Math.min(until, signer.certificate.validToDate.getTime()),
    });
  }

  #renewed(side: Side, reason: string, pair?: KeyPair): Renewal {
    const trusted = this.#trusted(side);
    const isExtended = trusted.some((one) => !includes(this.#bundles[side], one));
    return {
      secret: side,
      texts: {
        ...(pair !== undefined && { [FILES.cert]: pair.cert, [FILES.key]: pair.key }),
        [FILES.ca]: trusted.map((one) => one.toString()).join(''),
      },
      trustedSince: isExtended ? this.#situation.now : this.#trustedSince(side),
      reason,
    };
  }

  /**
   * The CAs for `ca.crt`. A replaced CA stays until every certificate that it signed has expired. A CA that a user added stays until it
   * expires itself, unless only the own CA is wanted.
   */
  #trusted(side: Side): readonly X509Certificate[] {
    const { newest, former } = this.#authorities;
    const signing = [newest, former].flatMap((one) => (one === undefined ? [] : [one.certificate]));
    const { overlap, certificate } = this.#rules.lifetimes;
    const inUse = SIDES.flatMap((one) => {
      const current = this.#current[one];
      return typeof current === 'string' ? [] : [current.issuer];
    });
    const ours = SIDES.flatMap((one) => this.#bundles[one])
      .filter(({ subject }) => isOurAuthority(subject))
      .filter((one) => this.#age < overlap + certificate || includes(inUse, one));
    const others = (this.#hasMoved ? [] : this.#bundles[side]).filter(
      ({ subject }) => !isOurAuthority(subject),
    );
    const unique = new Map([...signing, ...ours, ...others].map((one) => [one.fingerprint256, one]));
    return [...unique.values()].filter((one) => timeProblem(one, this.#situation.now) === undefined);
  }
}

function bySide<T>(make: (side: Side) => T): Readonly<Record<Side, T>> {
  return { agent: make('agent'), controller: make('controller') };
}
