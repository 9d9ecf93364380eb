import type { Route } from '@haptic/routing';
import type { Haproxy } from '../haproxy/versions.ts';
import { discovered } from './issuer.ts';
import { SESSION } from './random-features.ts';
import { issuer, made, shared } from './session-cookies.ts';
import { echoPort, featureSite, siteOptions, type Answer, type Question } from './site.ts';

/** Shows what rules leave for the backend, and whether the request has stayed in the fast tier or left it early. */
const SHOWS = `
http-after-response set-header x-limits %[var(txn.server_timeout)]/%[var(txn.tunnel_timeout)]/%[var(txn.rid)] if { be_name -m end _80 }
http-after-response set-header x-fast %[var(txn.is_late,0)] if { var(txn.fast) -m found }
`;

export async function start(
  haproxy: Haproxy,
  routes: readonly Route[],
  settings = {},
  templateSnippets = {},
) {
  const options = siteOptions(routes, { app: [await echoPort('app')], empty: [] });
  const shows = {
    'profile-shows': { template: SHOWS },
    'base-exit-passed': { template: 'http-request set-var(txn.is_late) int(1)\n' },
  };
  const config = { templateSnippets: { ...shows, ...templateSnippets } };
  const ofLogins = {
    contents: new Map([discovered(issuer)]),
    objects: { ...options.objects, certificates: [shared] },
  };
  return featureSite(haproxy, { ...options, ...ofLogins, config }, settings, {
    sharedSecret: 'haptic/https',
  });
}

export function withSession(name: string, asked: Question): Question {
  const { cookie, 'x-forwarded-proto': scheme = asked.tls ? 'https' : 'http' } = asked.headers!;
  if (cookie === undefined) return asked;
  const session = made({ site: `${scheme}://${name}.test` }, { refreshToken: undefined });
  return { ...asked, headers: { ...asked.headers, cookie: cookie.replace(SESSION, session) } };
}

export const isFast = ({ headers }: Answer): boolean => headers['x-fast'] !== undefined;
export const isEarly = ({ headers }: Answer): boolean => headers['x-fast'] === '0';

export function comparable({ status, headers, body, seen }: Answer): unknown {
  // A second may pass between the answers of the tiers.
  const waits = {
    ratelimit: String(headers['ratelimit']).split(';t=')[0],
    'retry-after': 'retry-after' in headers,
  };
  const own = { date: undefined, 'x-fast': undefined, ...waits };
  const got = seen && {
    ...seen,
    headers: { ...seen.headers, 'x-request-id': 'x-request-id' in seen.headers },
  };
  return { status, headers: { ...headers, ...own }, got: got ?? body };
}
