import { perObject } from '@haptic/collections';
import { forwardedPath, type HttpsRedirect } from '@haptic/routing';
import { wildcardOf } from '../certs.ts';
import type { Served } from '../served.ts';
import { listenersOf, settingsAt } from './listener.ts';
import { serverPath } from './readings.ts';
import { answer, type Ending, type Trace } from './trace.ts';

/** The HTTPS redirect that applies to a request: the route's own, or else the one from the settings. */
export function httpsRedirect(trace: Trace, portKey: string, own?: HttpsRedirect): Ending | undefined {
  const { host } = trace;
  if (trace.isSecure || trace.isProxiedTls) return undefined;
  const isChallenge = (): boolean => forwardedPath(trace.path).startsWith('/.well-known/acme-challenge/');
  if (own?.when === 'always') return isChallenge() ? undefined : toHttps(trace, own);
  if (!(own ? own.when === 'certificate' && isPaired(trace, portKey) : redirects(trace, portKey)))
    return undefined;
  const entry = trace.lookup('secure-hosts', host) ?? trace.lookup('secure-hosts', wildcardOf(host));
  if (entry?.value !== 'yes' || isChallenge()) return undefined;
  trace.step('https', `${host} has a certificate`, entry);
  return toHttps(trace, own);
}

/** Whether the settings redirect requests of this listener. */
export function redirects(trace: Trace, portKey: string): boolean {
  return (
    !trace.isSecure &&
    !trace.isProxiedTls &&
    Boolean(settingsAt(trace.served, 'ssl', 'redirect')['enabled']) &&
    isPaired(trace, portKey)
  );
}

/**
 * Whether `settings.ssl.redirect` applies to the HTTP listener `portKey`. It applies to those with a TLS counterpart, such as `i80` with
 * `i80-tls`; if there is no such pair, to all HTTP listeners of the settings.
 */
function isPaired({ served }: Trace, portKey: string): boolean {
  return pairedListeners(served).includes(portKey);
}

const pairedListeners = perObject((served: Served) => {
  const [plain = [], secure = []] = [false, true].map((tls) =>
    listenersOf(served, tls).map((listener) => listener.portKey),
  );
  return plain.some((key) => secure.includes(key)) ? secure : plain;
});

export function toHttps(trace: Trace, own?: HttpsRedirect): Ending {
  const { served, request, host, query } = trace;
  const { code, port: usual = 443 } = settingsAt(served, 'ssl', 'redirect');
  const port =
    own?.port === 'request'
      ? /:(\d+)$/.exec(request.host)?.[1]
      : (own?.port ?? (usual !== 443 && Number(usual)));
  const uri = `${serverPath(trace)}${query && `?${query}`}`;
  const location = `https://${host}${port ? `:${port}` : ''}${own?.dropSlash ? uri.replace(/\/$/, '') : uri}`;
  if (trace.header('x-forwarded-proto') === 'https')
    trace.doubts.add(
      'a proxy of settings.trustedProxies that says X-Forwarded-Proto: https is not redirected',
    );
  return { ...answer(own ? (own.status ?? 308) : Number(code), `redirects to ${location}`), location };
}
