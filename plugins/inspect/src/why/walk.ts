import { canonicalPath, prepareRoute } from '@haptic/routing';
import { targetsOf } from '../routes.ts';
import { connection } from './connection.ts';
import { httpsRedirect } from './https-redirect.ts';
import { entranceOf } from './listener.ts';
import { notFound } from './not-found.ts';
import { ambiguousPath } from './readings.ts';
import { findRoute, hostEntry, hostsOf } from './tables.ts';
import { endingOf } from './targets.ts';
import { hostTls, misdirected } from './tls.ts';
import { answer, type Ending, type Trace } from './trace.ts';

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
  if (/[a-z]/.test(request.method)) return [answer(405, 'a method in lower case is not served')];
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
  const early =
    (context.includes('!') ? ambiguousPath(trace, tables, path) : undefined) ??
    misdirected(trace, portKey, host);
  if (early !== undefined) return [early];

  const route = findRoute(trace, tables, path);
  if (route === undefined) return [httpsRedirect(trace, portKey) ?? notFound(trace, portKey, tables)];
  trace.route = route;
  trace.objects.push(route.origin.object);
  const prepared = prepareRoute(route);
  if ('id' in prepared && trace.served.lookup('rewrites', prepared.id))
    trace.doubts.add('if the rewritten path belongs to another rule, the guards of that rule apply, too');
  return targetsOf(route).map((target) => endingOf(trace, route, target));
}
