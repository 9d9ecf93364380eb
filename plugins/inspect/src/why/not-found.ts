import { nearest, refOf } from '@haptic/core/contract';
import { matchText } from '../routes.ts';
import { listed } from '../wording.ts';
import { wildcardOf } from '../certs.ts';
import { hostsOf, routesOf } from './tables.ts';
import { atBackend } from './targets.ts';
import { answer, type Ending, type Trace } from './trace.ts';

/** The outcome of a request that no rule matches, with hints about likely mistakes. */
export function notFound(trace: Trace, portKey: string, tables: readonly string[]): Ending {
  const { host, path } = trace;
  const hasRules = tables.some((table) => routesOf(trace, table).length > 0);
  if (!trace.isQuiet) addHints(trace, portKey, tables);
  const fallback = trace.lookup('default-backend', portKey)
    ? undefined
    : trace.lookup('default-backend', '_404');
  if (fallback !== undefined) {
    trace.step('default', 'settings.defaultBackend gets requests without a rule', fallback);
    return atBackend(trace, fallback.value);
  }
  return answer(
    404,
    hasRules ? `no rule of ${host} matches ${path}` : `no rule is served for the host ${host}`,
  );
}

function addHints(trace: Trace, portKey: string, tables: readonly string[]): void {
  const rules = tables.flatMap((table) => routesOf(trace, table)).map(({ route }) => matchText(route));
  const isNamed = addObjectsOfHost(trace);
  if (rules.length > 0)
    trace.hints.push(
      `the rules are ${listed(rules, 8)}; a path without * is exact, and * continues only after a slash`,
    );
  else if (!isNamed) trace.hints.push(hostHint(trace, portKey));
}

/** Finds objects of any kind that name the host and have a warning, such as an Ingress of an unknown class. */
function addObjectsOfHost({ served, host, objects }: Trace): boolean {
  const names = [host, wildcardOf(host)].map((name) => JSON.stringify(name));
  const found = served.plan.events
    .flatMap(({ object }) => served.object(object) ?? [])
    .filter(({ spec = {} }) => names.some((name) => JSON.stringify(spec).includes(name)));
  objects.push(...found.map(refOf));
  return found.length > 0;
}

function hostHint({ served, host }: Trace, portKey: string): string {
  const keys = (served.map('hosts')?.entries ?? []).map(([key]) => key);
  const other = keys.find((key) => hostsOf(key) === host && !key.startsWith(`${portKey}/`));
  if (other !== undefined) return `another listener serves this host: --listener ${other.split('/')[0]}`;
  const near = nearest(
    host,
    keys.map(hostsOf).filter((name) => name !== host),
  );
  return `${near ? `did you mean ${near}? ` : ''}\`haptic routes\` lists the hosts; objects of another class, an unknown Gateway or an unwatched namespace are not served`;
}
