import { Refused } from '@haptic/core/contract';
import { textAt } from '../fields.ts';
import type { Difference, Traffic, Verdict } from '../report.ts';
import type { Trial } from '../trial.ts';
import { lineReader, linesOf, USUAL_LOG } from './log-lines.ts';
import { requestOf, type LoggedRequest } from './logged-request.ts';
import { nginxPath, OldLocations, type Location } from './old-locations.ts';
import { Patterns } from './patterns.ts';
import { Predictor, type Prediction } from './prediction.ts';

type Result = Difference | 'same' | 'unknown';

/** How many hosts are tried for a line that names only a Service. */
const MOST_HOSTS = 8;
const DEFAULT_BACKEND = 'upstream-default-backend';
const ORDER: readonly Verdict[] = ['blocked', 'incomplete', 'differs'];

/** Streams a log of ingress-nginx past the routes of the trial. Groups come from rules and statuses, so they are few. @throws Refused */
export async function compareTraffic(
  file: string,
  format: string,
  { all, rehearsal }: Trial,
  { signal, progress }: { readonly signal: AbortSignal; readonly progress: (text: string) => void },
): Promise<Traffic> {
  const served = rehearsal.served();
  const patterns = new Patterns();
  const comparison = new Comparison(
    new OldLocations(all, patterns),
    new Predictor(served, patterns),
    textAt(served.input.config.settings, 'defaultBackend') !== '',
  );
  const read = lineReader(format || USUAL_LOG);
  const counts = { requests: 0, same: 0, unknown: 0, otherLines: 0 };
  const groups = new Map<string, Difference & { requests: number; example: string }>();
  progress(`reading ${file}`);
  for await (const lines of linesOf(file, signal)) {
    for (const line of lines) {
      const fields = read(line);
      const request = fields && requestOf(fields);
      if (request === undefined) {
        counts.otherLines += Number(line.trim() !== '');
        continue;
      }
      counts.requests += 1;
      const result = comparison.of(request);
      if (typeof result === 'string') {
        counts[result] += 1;
        continue;
      }
      const key = Object.values(result).join('\n');
      const group = groups.get(key) ?? { ...result, requests: 0, example: exampleOf(request) };
      groups.set(key, group);
      group.requests += 1;
    }
  }
  if (counts.requests === 0)
    throw new Refused([
      {
        where: file,
        message: 'has no request in the default format of ingress-nginx, in that of its ConfigMap or in JSON',
      },
    ]);
  const sorted = [...groups.values()].toSorted(
    (a, b) => ORDER.indexOf(a.verdict) - ORDER.indexOf(b.verdict) || b.requests - a.requests,
  );
  return {
    ...counts,
    groups: sorted.map((group) => ({ ...group, share: group.requests / counts.requests })),
  };
}

/** Leaves out parameters of segments, such as `;jsessionid=…`. The copy frees the piece of the file that the path is a part of. */
function exampleOf({ method, path }: LoggedRequest): string {
  return Buffer.from(`${method} ${path.replaceAll(/([;&#]|%3f)[^/]+/gi, '$1…').slice(0, 120)}`).toString();
}

class Comparison {
  readonly #old: OldLocations;
  readonly #predictor: Predictor;
  readonly #hasDefaultBackend: boolean;

  constructor(old: OldLocations, predictor: Predictor, hasDefaultBackend: boolean) {
    [this.#old, this.#predictor, this.#hasDefaultBackend] = [old, predictor, hasDefaultBackend];
  }

  of(request: LoggedRequest): Result {
    const { host, upstream, status } = request;
    // The client was at fault or has left, or the line names the error page instead of the Service.
    if (
      request.wasRedirected ||
      (request.wasForwarded !== true && (status === 400 || status === 408 || status === 499))
    )
      return 'unknown';
    const path = nginxPath(request.path);
    const isFor = (location: Location): boolean => this.#old.matches(location, path);
    if (host !== undefined) {
      const locations = this.#old.ofHost(host);
      if (request.isDerived && locations.some((one) => one.rewriteTarget ?? one.hasOwnRewrite))
        return 'unknown';
      const named = upstream === undefined ? locations : locations.filter((one) => one.upstream === upstream);
      return this.#judge(
        request,
        host,
        named.find(isFor) ?? (upstream ? (named[0] ?? this.#old.ofUpstream(upstream)[0]) : undefined),
      );
    }
    // The default format has no host. The Service tells which hosts it can have been, and the referer which is likely.
    const possible = this.#old
      .ofUpstream(upstream ?? '')
      .filter((one) => this.#old.ofHost(one.host).find(isFor) === one);
    const referer = possible.length > 1 && /\/\/([^/:]+)/.exec(request.header('referer') ?? '')?.[1];
    const likely = possible.filter((one) => one.host === referer);
    let result: Result = 'unknown';
    for (const location of (likely.length > 0 ? likely : possible).slice(0, MOST_HOSTS)) {
      const own = this.#judge(request, location.host.replace('*', 'any') || 'any.invalid', location);
      if (typeof own === 'string') return own;
      if (result === 'unknown') result = own;
    }
    return result;
  }

  #judge(request: LoggedRequest, host: string, location: Location | undefined): Result {
    const { status, wasForwarded, upstream } = request;
    const here = this.#predictor.predict(request, host);
    if (here === undefined) return 'unknown';
    const differ = (
      kind: Difference['kind'],
      before: string,
      after: string,
      isOpened = false,
    ): Difference => ({
      kind,
      verdict: isOpened ? 'blocked' : status >= 400 ? 'differs' : 'incomplete',
      host: location?.host ?? here.host ?? '',
      before,
      after,
    });
    const after = here.services?.join(' or ') ?? String(here.status);
    if (
      upstream === DEFAULT_BACKEND ||
      (upstream === undefined && location === undefined && status === 404)
    ) {
      if (here.host === undefined) return 'same';
      return upstream && (status === 404 || this.#hasDefaultBackend)
        ? differ('service', 'no rule', after)
        : 'unknown';
    }
    const mayBeHttps = (status === 308 || status === 301) && here.needsHttps && request.scheme !== 'https';
    if (wasForwarded !== true && (here.status === status || mayBeHttps)) return 'same';
    if (wasForwarded === false) {
      // Limits, time-outs and missing pods are not in the rules.
      if (here.mayAnswer || status >= 500 || status === 413 || status === 429) return 'unknown';
      return differ(
        'status',
        String(status),
        after,
        (status === 401 || status === 403) && here.services !== undefined,
      );
    }
    if (here.services === undefined) return differ('status', location?.service ?? String(status), after);
    if (location === undefined) return 'unknown';
    if (!here.services.includes(location.service)) return differ('service', location.service, after);
    if (this.#keepsPath(request, location, here)) return 'same';
    const [old, own] = [location.rewriteTarget, here.isRewritten];
    return differ(
      'path',
      `${location.path} ${old === undefined ? 'as sent' : `to ${old}`}`,
      own ? 'another path' : 'the path without dot segments',
    );
  }

  #keepsPath({ path, isDerived }: LoggedRequest, location: Location, here: Prediction): boolean {
    const old = this.#old.rewritten(location, path);
    if (old === undefined || here.path === undefined || old === here.path || isDerived) return true;
    // Only an escaped slash tells a rewritten path from its decoded form.
    return location.rewriteTarget !== undefined && !/%2f/i.test(here.path) && nginxPath(here.path) === old;
  }
}
