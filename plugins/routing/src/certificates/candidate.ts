import type { KubeObject } from '@haptic/core/contract';
import { orEqual } from '@haptic/collections';
import { digest } from '../model/digest.ts';
import { parseHost } from '../model/host.ts';
import { compareObjects } from '../match/precedence.ts';
import { quoted } from '../model/quoted.ts';
import type { RouteWarning } from '../service.ts';
import type { CertificateClaim, SecureHost } from './claim.ts';
import { covers, readKeyPair, type KeyPair } from './key-pair.ts';
import type { LastGood } from './last-good.ts';

/** A requested certificate whose Secret is valid. The object keeps its identity when the certificate is renewed. */
export interface CertificateCandidate {
  readonly claim: CertificateClaim;
  /** Identifies the Secret, and names its file. */
  readonly name: string;
  readonly keyType: string;
  readonly hosts: readonly SecureHost[];
}

export interface Valid {
  readonly candidate: CertificateCandidate;
  readonly secret: KubeObject;
  readonly pair: KeyPair;
}

export interface CheckedClaim {
  readonly valid?: Valid;
  readonly warning?: RouteWarning;
}

/** Leaves room for a suffix within the limit of 200 characters for file names. */
const LONGEST_NAME = 195;

/** Validates the certificate Secret that an object refers to. @param before The result for the previous revision of the Secret. */
export function checkClaim(
  claim: CertificateClaim,
  secret: KubeObject | undefined,
  lastGood: LastGood,
  before?: CheckedClaim,
): CheckedClaim {
  const servedWith = (which: string): string =>
    `${hostList(claim.hosts)} served with the ${which} certificate`;
  if (secret === undefined) {
    return warned(
      claim,
      'SecretMissing',
      `there is no such Secret of type kubernetes.io/tls; ${servedWith('default')}`,
    );
  }
  const pair = readKeyPair(secret);
  if ('problem' in pair) {
    const former = lastGood(secret);
    const message = `${pair.problem}; ${servedWith(former ? 'last valid' : 'default')}`;
    return {
      ...(former && checkClaim(claim, former, lastGood, before)),
      ...warned(claim, 'CertificateInvalid', message),
    };
  }
  const hosts = claim.hosts.length > 0 ? claim.hosts : hostsOf(pair);
  const candidate = { claim, name: fileName(secret), keyType: pair.keyType, hosts };
  const valid = { candidate: orEqual(candidate, before?.valid?.candidate), secret, pair };
  const strange = hosts.find(({ name }) => !covers(pair.names, name));
  if (strange === undefined) return { valid };
  const message = `clients refuse it for ${strange.name}, which is none of its names`;
  return { valid, ...warned(claim, 'CertificateMismatch', message) };
}

/** A unique file name for a Secret: `<namespace>_<name>`. A digest if that is too long, or invalid, as local manifests allow. */
function fileName({ metadata: { namespace = '', name } }: KubeObject): string {
  const full = `${namespace}_${name}`;
  return full.length <= LONGEST_NAME && /^[a-z\d][a-z\d-]*_[a-z\d.-]+$/i.test(full)
    ? full
    : `_${digest(JSON.stringify([namespace, name]))}`;
}

/** Builds a warning about the certificate Secret that an object refers to. */
export function warned(
  { object, secret }: CertificateClaim,
  reason: string,
  message: string,
): { readonly warning: RouteWarning } {
  const name = secret === undefined ? '' : `Secret ${quoted(secret.name)}: `;
  return { warning: { object, reason, message: `${name}${message}` } };
}

function hostsOf({ names }: KeyPair): readonly SecureHost[] {
  return names
    .filter((name) => parseHost(name, 'one-label') !== undefined)
    .map((name) => ({ name, rules: [] }));
}

function hostList(hosts: readonly SecureHost[]): string {
  const [first, ...others] = hosts;
  if (first === undefined) return 'its hosts are';
  return others.length === 0 ? `${first.name} is` : `${first.name} and ${others.length} more are`;
}

/** Orders competing certificates like routes: that of the oldest object comes first. */
export function compareClaims(a: CertificateCandidate, b: CertificateCandidate): number {
  const [left, right] = [a.claim, b.claim];
  return compareObjects(left.object, left.age, right.object, right.age) || left.index - right.index;
}
