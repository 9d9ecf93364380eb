import type { PodReading } from '@haptic/core/contract';
import { SEVERITIES, type Diagnosis } from '../doctor/diagnosis.ts';
import { ofInstallation } from '../doctor/installation.ts';
import { ofEvent, ofQuarantined } from '../doctor/objects.ts';
import { ofCertificates, ofServers, unreportedFault } from '../doctor/routes.ts';
import { ofTraffic } from '../doctor/traffic.ts';
import type { Served } from '../served.ts';
import type { Subject } from '../subject.ts';
import type { TrafficHistory } from '../traffic/history.ts';
import { Affected, type Trouble } from './affected.ts';
import type { Entry } from './entries.ts';

/** `broken`: clients get errors. `warned`: it is not served as written, or some requests fail. */
export const STATES = ['broken', 'warned', 'good'] as const;
export type State = (typeof STATES)[number];

export interface RouteStatus {
  readonly entry: Entry;
  readonly state: State;
  /** The worst first. */
  readonly problems: readonly Diagnosis[];
}

/** The state of everything at one moment. The page, `doctor` and `top` show parts of it, so they never disagree. */
export interface Survey {
  /** Errors come first; within a severity, problems of the installation come before those of one object. */
  readonly troubles: readonly Trouble[];
  /** The problems of the controller, its configuration and its pods. */
  readonly ofInstallation: readonly Diagnosis[];
  readonly routes: readonly RouteStatus[];
  readonly readings: readonly PodReading[];
  /** Undefined if no pod counts requests. */
  readonly traffic: TrafficHistory | undefined;
  /** The pods whose requests are not counted. */
  readonly uncounted: TrafficHistory['pods'];
}

const bySeverity = (a: Diagnosis, b: Diagnosis): number =>
  SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity);

/** @param backends Backends whose servers are read, too. */
export async function survey(subject: Subject, backends: readonly string[] = []): Promise<Survey> {
  const { served, live, signal } = subject;
  const [readings = [], history, health = []] = await Promise.all([
    live?.read({ down: true, backends }, signal),
    live?.traffic(),
    live?.health(),
  ]);
  const traffic = history?.hasCounts ? history : undefined;
  const general = ofInstallation(subject, readings, health).toSorted(bySeverity);
  const { troubles = [], routes = [] } = served ? ofRoutes({ ...subject, served }, readings, traffic) : {};
  const ofNoRoute = [...general, ...(live?.promises?.now() ?? [])];
  return {
    troubles: [...ofNoRoute.map((diagnosis) => ({ diagnosis, entries: [] })), ...troubles].sort((a, b) =>
      bySeverity(a.diagnosis, b.diagnosis),
    ),
    ofInstallation: general,
    routes,
    readings,
    traffic,
    uncounted: history?.pods.filter(({ problem }) => problem !== undefined) ?? [],
  };
}

function ofRoutes(
  { served, now, quarantine = [] }: Subject & { readonly served: Served },
  readings: readonly PodReading[],
  traffic: TrafficHistory | undefined,
) {
  const affected = new Affected(served, now);
  const troubles: Trouble[] = [
    ...quarantine.map((held) => ({
      diagnosis: ofQuarantined(served, held),
      entries: affected.ofObject(held.object),
      spares: () => held.instead === 'accepted',
    })),
    ...ofServers(served, readings, affected),
    ...served.plan.events
      .filter(({ reason }) => reason !== 'CertificateExpired')
      .map((event) => affected.ofEvent(event, ofEvent(served, event))),
    ...ofCertificates(served, now, affected),
  ];
  const byEntry = Map.groupBy(
    troubles.flatMap((trouble) => trouble.entries.map((entry) => ({ entry, trouble }))),
    ({ entry }) => entry,
  );
  const routes = affected.all.map((entry): RouteStatus => {
    const own = byEntry.get(entry)?.map(({ trouble }) => trouble) ?? [];
    const isFatal = ({ diagnosis, spares }: Trouble): boolean =>
      diagnosis.severity === 'error' && !spares?.(entry);
    const checks = [
      () => unreportedFault(served, entry, now),
      () => traffic && ofTraffic(entry, traffic, served.isOfFolders),
    ];
    for (const check of checks) {
      // A known cause needs no second report of its effect.
      const diagnosis = own.some(isFatal) ? undefined : check();
      if (diagnosis === undefined) continue;
      own.unshift({ diagnosis, entries: [entry] });
      troubles.push(own[0]!);
    }
    const problems = own.map(({ diagnosis }) => diagnosis).sort(bySeverity);
    const isWarned = problems.some(({ severity }) => severity !== 'note');
    return { entry, problems, state: own.some(isFatal) ? 'broken' : isWarned ? 'warned' : 'good' };
  });
  return { troubles, routes };
}
