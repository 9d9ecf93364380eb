import { X509Certificate } from 'node:crypto';
import { beforeEach, describe, expect, test } from 'vitest';
import { seeded, seed } from '../../../test/random.ts';
import { CertificateAuthority } from '../../../test/cluster/certificates.ts';
import { createAuthority, createCertificate } from './issue.ts';
import { isSignedBy } from './key-pair.ts';
import {
  nextRenewal,
  SIDES,
  type Renewal,
  type RenewalRules,
  type Side,
  type SideSecret,
} from './next-renewal.ts';
import { certificatesIn, readSideCertificate, type Texts } from './side-certificate.ts';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const START = Date.UTC(2030, 0, 1);

const rules: RenewalRules = {
  lifetimes: { authority: 600 * DAY, certificate: 90 * DAY, overlap: DAY },
  names: { agent: ['haptic-agent'], controller: ['haptic-controller', 'webhook.here.svc'] },
  createAuthority,
  createCertificate,
};

/** The Secrets of an installation at a moment that the test decides. */
class Installation {
  now = START;
  authority: Texts | undefined;
  sides: Partial<Record<Side, SideSecret>> = {};
  readonly renewals: Renewal[] = [];

  async step(leads = true, changed: Partial<RenewalRules> = {}): Promise<Renewal | undefined> {
    const { now, authority, sides } = this;
    const situation = { now, leads, ...sides, ...(authority && { authority }) };
    const renewal = await nextRenewal(situation, { ...rules, ...changed });
    if (renewal !== undefined) this.write(renewal);
    return renewal;
  }

  write(renewal: Renewal): void {
    const { secret, texts, trustedSince } = renewal;
    this.renewals.push(renewal);
    const before = secret === 'authority' ? this.authority : this.sides[secret]?.texts;
    const entries = Object.entries({ ...before, ...texts }).filter(([, text]) => text !== undefined);
    const after = Object.fromEntries(entries) as Texts;
    if (secret === 'authority') this.authority = after;
    else this.sides[secret] = { texts: after, trustedSince };
  }

  /** Makes all changes that are due. */
  async settle(leads = true, changed: Partial<RenewalRules> = {}): Promise<readonly string[]> {
    const made: string[] = [];
    for (let renewal = await this.step(leads, changed); renewal; renewal = await this.step(leads, changed)) {
      made.push(`${renewal.secret}: ${renewal.reason}`);
      if (made.length > 10) throw new Error(`it does not end: ${made.join('; ')}`);
    }
    return made;
  }

  texts(side: Side): Texts {
    return this.sides[side]!.texts;
  }

  edit(side: Side, texts: Texts): void {
    this.sides[side] = { ...this.sides[side]!, texts: { ...this.texts(side), ...texts } };
  }
}

function trusts(one: Texts, other: Texts): boolean {
  const leaf = new X509Certificate(other['tls.crt']!);
  return certificatesIn(one['ca.crt']).some((authority) => isSignedBy(leaf, authority));
}

function expectTrust(agent: Texts, controller: Texts): void {
  expect([trusts(agent, controller), trusts(controller, agent)]).toEqual([true, true]);
}

let here: Installation;
beforeEach(() => {
  here = new Installation();
});

describe('certificates of an installation', () => {
  test('are made by the first controller, whether or not it leads, and then stay', async () => {
    expect(await here.settle(false)).toEqual([
      'authority: it does not exist',
      'agent: it does not exist',
      'controller: it does not exist',
    ]);
    expectTrust(here.texts('agent'), here.texts('controller'));
    const { certificate } = readSideCertificate(here.texts('controller'), 'haptic-agent', here.now);
    expect(certificate.subjectAltName).toBe('DNS:haptic-controller, DNS:webhook.here.svc');
    expect(certificate.publicKey.asymmetricKeyDetails).toEqual({ namedCurve: 'prime256v1' });
    here.now += 50 * DAY;
    expect(await here.settle()).toEqual([]);
  });

  test('are renewed by the leader after two thirds of their life, by others only when they are invalid', async () => {
    await here.settle();
    here.now += 60 * DAY;
    expect(await here.settle(false)).toEqual([]);
    expect(await here.settle()).toEqual([
      'agent: two thirds of its life are over',
      'controller: two thirds of its life are over',
    ]);
    here.now += 91 * DAY;
    expect(await here.settle(false)).toMatchObject(
      [/agent: .*expired/, /controller: .*expired/].map(matching),
    );
  });

  test.each([
    ['without a key', { 'tls.key': '' }, /lacks tls\.key/],
    ['cut in half', { 'tls.crt': '-----BEGIN CERTIFICATE-----\nMIIB' }, /holds no certificate/],
    ['without authorities', { 'ca.crt': 'none' }, /ca\.crt/],
  ])('are replaced %s', async (_, texts, reason) => {
    await here.settle();
    here.edit('agent', texts);
    expect(await here.settle(false)).toEqual([matching(reason)]);
    expectTrust(here.texts('agent'), here.texts('controller'));
  });

  test('of one side are replaced when they name the other side', async () => {
    await here.settle();
    here.edit('controller', here.texts('agent'));
    expect(await here.settle()).toEqual([matching(/the name of the other side/)]);
  });

  test('of a user stay while they are valid, and so does their authority', async () => {
    here.now = Date.now();
    await here.settle();
    const own = await CertificateAuthority.create('own');
    const { cert, key } = await own.issue({ commonName: 'x', names: ['haptic-agent'] });
    const ca = here.texts('agent')['ca.crt']! + own.pair.cert;
    here.edit('agent', { 'tls.crt': cert, 'tls.key': key, 'ca.crt': ca });
    here.edit('controller', { 'ca.crt': ca });
    here.now += 2 * DAY;
    expect(await here.settle()).toEqual([]);
    here.now += 18 * DAY;
    expect(await here.settle()).toEqual(['agent: two thirds of its life are over']);
    expect(certificatesIn(here.texts('agent')['ca.crt'])).toHaveLength(2);
  });

  test('get the name of another webhook Service from the leader only', async () => {
    await here.settle();
    here.now += 2 * DAY;
    const names = { ...rules.names, controller: ['haptic-controller', 'other.here.svc'] as [string, string] };
    expect(await here.settle(false, { names })).toEqual([]);
    expect(await here.settle(true, { names })).toEqual(['controller: it lacks the DNS name other.here.svc']);
  });

  test('do not depend on a time from the future', async () => {
    await here.settle();
    here.sides.agent = { ...here.sides.agent!, trustedSince: here.now + 1_000 * DAY };
    expect(await here.settle()).toEqual(['agent: its annotation is invalid']);
    expect(here.sides.agent?.trustedSince).toBe(here.now);
  });
});

describe('a new authority', () => {
  test('is trusted for a day before it signs, and the former one until its certificates have expired', async () => {
    await here.settle();
    const former = new X509Certificate(here.authority!['tls.crt']!);
    here.now += 400 * DAY;
    await here.settle();
    const before = { ...here.sides };
    here.now += 23 * HOUR;
    expect(await here.settle()).toEqual([]);
    here.now += HOUR;
    expect(await here.settle()).toEqual([
      'agent: its authority was replaced',
      'controller: its authority was replaced',
      'authority: the former authority signs no more',
    ]);
    for (const side of SIDES) expect(before[side]!.texts['tls.crt']).not.toBe(here.texts(side)['tls.crt']);
    expectTrust(before.agent!.texts, here.texts('controller'));
    expectTrust(here.texts('agent'), before.controller!.texts);
    const isTrusted = (): boolean =>
      SIDES.some((side) =>
        certificatesIn(here.texts(side)['ca.crt']).some(({ subject }) => subject === former.subject),
      );
    here.now += 89 * DAY;
    await here.settle();
    expect(isTrusted()).toBe(true);
    here.now += 2 * DAY;
    await here.settle();
    expect(isTrusted()).toBe(false);
  });

  test('waits for its day if the controllers were away after it was made', async () => {
    await here.settle();
    here.now += 400 * DAY;
    expect(await here.step()).toMatchObject({ secret: 'authority' });
    here.now += 20 * DAY;
    const agent = here.texts('agent');
    await here.settle();
    expectTrust(agent, here.texts('controller'));
  });

  test('replaces a deleted one without a gap in trust', async () => {
    await here.settle();
    const before = here.texts('agent');
    here.authority = undefined;
    await here.settle();
    expectTrust(before, here.texts('controller'));
    here.now += DAY;
    expect(await here.settle()).toEqual([
      'agent: its authority was replaced',
      'controller: its authority was replaced',
    ]);
    expect(certificatesIn(here.texts('agent')['ca.crt'])).toHaveLength(2);
  });
});

test.each([1, 2, 3])('controllers and agents always trust each other, schedule %d', async (schedule) => {
  const random = seeded(seed + schedule);
  const upTo = (ms: number): number => Math.floor(random() * ms);
  const lifetimes = { authority: 120 * DAY, certificate: 30 * DAY, overlap: DAY };
  await here.settle(false, { lifetimes });
  // The agents read their files late.
  let [agent, agentReads] = [here.texts('agent'), Infinity];
  for (const end = here.now + 500 * DAY; here.now < end;) {
    // Controllers may be away, and stop between any two writes.
    here.now += random() < 0.1 ? upTo(8 * DAY) : upTo(2 * DAY);
    if (agentReads <= here.now) [agent, agentReads] = [here.texts('agent'), Infinity];
    for (let writes = upTo(5); writes > 0; writes--) {
      if ((await here.step(random() < 0.8, { lifetimes })) === undefined) break;
      expectTrust(agent, here.texts('controller'));
    }
    if (agent !== here.texts('agent')) agentReads = Math.min(agentReads, here.now + upTo(DAY));
  }
  const renewed = here.renewals.filter(({ secret, reason }) => secret === 'authority' && /life/.test(reason));
  expect(renewed.length).toBeGreaterThan(3);
  expect(certificatesIn(here.texts('agent')['ca.crt']).length).toBeLessThan(4);
});

function matching(pattern: RegExp): string {
  return expect.stringMatching(pattern) as string;
}

test.each([
  ['the option', { onlyOwnAuthority: true }, false],
  ['the mark of a ClusterIssuer', {}, true],
])(
  '%s moves pods from a shared authority to the own one, and no connection fails',
  async (_, option, mark) => {
    const shared = await CertificateAuthority.create('shared');
    here.now = Date.now();
    for (const side of SIDES) {
      const { cert, key } = await shared.issue({ commonName: side, names: [...rules.names[side]] });
      here.sides[side] = {
        texts: { 'tls.crt': cert, 'tls.key': key, 'ca.crt': shared.pair.cert },
        trustedSince: undefined,
      };
    }
    const tenant = here.texts('controller');
    const seen = [{ agent: here.texts('agent'), controller: tenant }];
    for (let seconds = 0; seconds <= 260; seconds += 10, here.now += 10_000) {
      for (const side of SIDES) here.sides[side] = { ...here.sides[side]!, hasSharedIssuer: mark };
      await here.settle(true, option);
      seen.push({ agent: here.texts('agent'), controller: here.texts('controller') });
      // Pods may have any version of the last 90 seconds.
      const [oldest, newest] = [seen.slice(-10)[0]!, seen.at(-1)!];
      expectTrust(oldest.agent, newest.controller);
      expectTrust(newest.agent, oldest.controller);
    }
    expect(trusts(here.texts('agent'), tenant)).toBe(false);
    expect(trusts(here.texts('controller'), seen[0]!.agent)).toBe(false);
  },
);
