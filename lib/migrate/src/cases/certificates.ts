import { createAuthority, createCertificate } from '@haptic/certificates/issue';

export type KeyPair = Awaited<ReturnType<typeof createAuthority>>;

/** The CA of one test run. It signs the certificates of hosts, pods and clients. */
export interface Authority {
  readonly cert: string;
  /** The first name is the common name. */
  issue(names: readonly string[]): Promise<KeyPair>;
}

const DAY = 86_400_000;

export async function temporaryAuthority(): Promise<Authority> {
  const validity = { from: Date.now() - DAY, until: Date.now() + 365 * DAY };
  const pair = await createAuthority(validity);
  return { cert: pair.cert, issue: (names) => createCertificate(pair, names, validity) };
}
