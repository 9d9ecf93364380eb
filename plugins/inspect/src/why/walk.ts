import { canonicalPath, forwardedPath } from '@haptic/routing';
import { targetsOf } from '../routes.ts';
import { connection } from './connection.ts';
import { httpsRedirect } from './https-redirect.ts';
import { entranceOf } from './listener.ts';
import { notFound } from './not-found.ts';
import { findRoute, hostEntry, hostsOf } from './tables.ts';
import { endingOf } from './targets.ts';
import { hostTls, misdirected } from './tls.ts';
import { answer, type Ending, type Trace } from './trace.ts';

/** Mirrors the base library's ACL `ambiguous`: paths that servers may interpret differently. */
const AMBIGUOUS = /[;\\]|%(?:00|2[DEF]|3\d|4[1-9A-F]|5[\dACF]|6[1-9A-F]|7[\dAE])|%(?![\dA-F]{2})/;

/** Simulates the shipped frontend rules on the rendered maps. Tests compare the result with a real HAProxy. */
export function walk(trace: Trace): readonly Ending[] {
  const { request } = trace;
  const entrance = entranceOf(trace);
  if (entrance === undefined) return [{ percent: 100, text: `no listener speaks ${request.scheme}` }];
  const { portKey, source } = entrance;
  trace.step('listener', entrance.text, undefined, source && trace.served.describe(source.object));
  const whole = connection(trace, entrance);
  if (whole !== undefined) return whole;
  if (request.method === 'CONNECT') return [answer(405, 'CONNECT is not served')];
  const path = canonicalPath(trace.path);
  if (path !== trace.path) trace.step('normalise', `${trace.path} is matched as ${path}`);

  // If any route has features, the frontend applies the HTTPS redirect after routing instead of before it.
  const waits = trace.served.lookup('secure-hosts', '/features') !== undefined;
  const refusal =
    (waits ? undefined : httpsRedirect(trace, portKey)) ?? (source ? undefined : hostTls(trace, portKey));
  if (refusal !== undefined) return [refusal];
  return routed(trace, portKey, path);
}

function routed(trace: Trace, portKey: string, path: string): readonly Ending[] {
  const host = hostEntry(trace, portKey, trace.host);
  const [context = '', ...tables] = host?.value.split('|') ?? [];
  trace.step(
    'host',
    tables.length > 0
      ? `the rules of ${tables.map(hostsOf).join(', then of ')}`
      : `no rules for ${trace.host}`,
    host,
  );
  if (context.includes('!') && AMBIGUOUS.test(forwardedPath(trace.path))) {
    return [
      answer(
        400,
        'the host has access rules, so it refuses paths with ";", "\\" or escapes that servers read differently',
      ),
    ];
  }
  const early = misdirected(trace, portKey, host);
  if (early !== undefined) return [early];

  const route = findRoute(trace, tables, path);
  if (route === undefined) return [httpsRedirect(trace, portKey) ?? notFound(trace, portKey, tables)];
  trace.objects.push(route.origin.object);
  return targetsOf(route).map((target) => endingOf(trace, route, target));
}
