import { describeRef, type PodReading } from '@haptic/core/contract';
import { certificateRows, EXPIRY_DAYS, verdictOn } from '../certs.ts';
import type { Served } from '../served.ts';
import type { Affected, Trouble } from '../status/affected.ts';
import { isDeadEnd, type Entry } from '../status/entries.ts';
import { counted, listed } from '../wording.ts';
import { CHECK_SERVERS, type Diagnosis } from './diagnosis.ts';

export function* ofServers(
  served: Served,
  readings: readonly PodReading[],
  affected: Affected,
): Generator<Trouble> {
  for (const [backend, names] of downServers(readings)) {
    const { servers = [], spareFor } = served.plan.backends[backend] ?? {};
    const entries = affected.of(`backend ${backend}`);
    const [, namespace, name] = /^([^_]+)_([^_]+)_/.exec(spareFor ?? backend) ?? [];
    const service = { apiVersion: 'v1', kind: 'Service', namespace: namespace ?? '', name: name ?? '' };
    const ready = Math.max(servers.filter(({ state }) => state === 'ready').length, names.size);
    const diagnosis: Diagnosis = {
      severity: names.size >= ready ? 'error' : 'warning',
      reason: 'ServersDown',
      subject: served.object(service) ? served.describe(service) : `backend ${spareFor ?? backend}`,
      message: `HAProxy's checks fail for ${names.size} of ${counted(ready, 'endpoint')}: ${listed([...names])}`,
      next: CHECK_SERVERS,
    };
    yield {
      diagnosis,
      entries,
      spares: ({ targets }) => targets.every((one) => one.backend !== backend || one.hasFallback),
    };
  }
}

/** The servers of each backend that fail their checks on some pod. */
export function downServers(readings: readonly PodReading[]): ReadonlyMap<string, ReadonlySet<string>> {
  const down = readings.flatMap((reading) => ('down' in reading ? reading.down : []));
  return new Map(
    Array.from(
      Map.groupBy(down, ({ backend }) => backend),
      ([backend, failing]) => [backend, new Set(failing.map(({ server }) => server))],
    ),
  );
}

export function* ofCertificates(served: Served, now: number, affected: Affected): Generator<Trouble> {
  const ending = certificateRows(served, now).filter(({ daysLeft }) => daysLeft < EXPIRY_DAYS);
  for (const [subject, rows] of Map.groupBy(
    ending.sort((a, b) => a.daysLeft - b.daysLeft),
    ({ secret, file }) => (secret ? served.describe(secret) : file),
  )) {
    const { daysLeft, expires } = rows[0]!;
    const diagnosis: Diagnosis = {
      severity: daysLeft < 0 ? 'error' : 'warning',
      reason: daysLeft < 0 ? 'CertificateExpired' : 'CertificateExpiring',
      subject,
      message: `the certificate of ${listed(rows.map(({ sni }) => sni))} ${daysLeft < 0 ? 'expired' : 'expires'} at ${expires}`,
      next: served.isOfFolders
        ? 'put a new certificate into the Secret'
        : 'renew it; with cert-manager, see why it has not: kubectl get certificates -A',
    };
    const files = [...new Set(rows.map(({ file }) => file))];
    yield { diagnosis, entries: files.flatMap((file) => affected.of(`certificate ${file}`)) };
  }
}

/** A fault of a route for which no object has an Event, such as a rule without backends. */
export function unreportedFault(served: Served, entry: Entry, now: number): Diagnosis | undefined {
  const { targets, tls, host, routes, object } = entry;
  const subject = routes[0] ? served.describe(routes[0].origin.object) : object;
  const dead = targets.find((target) => isDeadEnd(target) || (target.ready === 0 && !target.hasFallback));
  if (dead !== undefined) {
    const effect =
      dead.to === 'closed' ? 'closes connections' : `answers ${dead.ready === 0 ? 503 : dead.to}`;
    return {
      severity: 'error',
      reason: 'RouteWithoutBackend',
      subject,
      message: `the route ${effect}, because ${dead.ready === 0 ? `${dead.to} has no ready endpoint` : 'it has no backend that it may use'}`,
      next: 'give the rule a Service with ready endpoints and a weight above 0, or remove the rule',
    };
  }
  if (typeof tls !== 'object' || tls.secret === undefined || verdictOn(tls, host, now) !== 'wrong name')
    return undefined;
  return {
    // The certificate may be right for all names of a wildcard that are in use.
    severity: host.startsWith('*') ? 'warning' : 'error',
    reason: 'CertificateNotForHost',
    subject,
    message: `clients of ${host} get the certificate of ${describeRef(tls.secret)}, which is for ${listed(tls.names) || 'no name'}`,
    next: `name a Secret with a certificate for ${host}, or issue this one for it too`,
  };
}
