import { createHmac } from 'node:crypto';
import type { Oidc } from '@haptic/routing';
import { Cookies, type Session } from '../../agent/src/login/cookies.ts';
import { loginName } from '../../plugins/routing/src/features/shipped/oidc/index.ts';
import { secret } from '../support/objects.ts';
import { seconds } from './issuer.ts';

// Sessions as the agent's code makes them, for tests without an agent.

export const issuer = 'https://login.test';
export const oidc: Oidc = {
  issuer,
  clientId: 'shop',
  clientSecret: 'the-client-secret',
  secret: 'shop/client',
};
export const [retired, former, present, next] = [1, 2, 3, 4].map((byte) => Buffer.alloc(32, byte)) as [
  Buffer,
  Buffer,
  Buffer,
  Buffer,
];
export const shared = secret(
  'https',
  { logins: [former, present, next].map((key) => `${key.toString('base64')}\n`).join('') },
  { namespace: 'haptic', type: 'kubernetes.io/tls' },
);

export const ann: Session = {
  since: seconds(),
  until: seconds(3600),
  claims: { sub: 'ann', groups: ['staff'] },
  refreshToken: 'again',
};

export function cookiesOf({
  site = 'http://app.test',
  login = oidc,
  master = present,
  cookie = '',
} = {}): Cookies {
  const key = createHmac('sha256', master).update(loginName(login)).digest('base64');
  return new Cookies({ site, cookie, login: { name: loginName(login), keys: [key] } });
}

export function made(options: Parameters<typeof cookiesOf>[0] = {}, session: Partial<Session> = {}): string {
  const lines = cookiesOf(options).setSession({ ...ann, ...session }, 60)!;
  return lines.map((line) => line.split(';')[0]).join('; ');
}
