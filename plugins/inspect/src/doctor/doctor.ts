import { redactText, type Finding, type PodReading } from '@haptic/core/contract';
import { certificateRows } from '../certs.ts';
import { podRows } from '../pods.ts';
import type { Served } from '../served.ts';
import type { Subject } from '../subject.ts';
import { counted, listed } from '../wording.ts';
import { ofAdmission } from './admission.ts';
import { CHECK_SERVERS, SEVERITIES, type Diagnosis } from './diagnosis.ts';
import { ofEvent, ofQuarantined } from './objects.ts';
import { ofOverrides } from './overrides.ts';

const EXPIRY_DAYS = 14;
const READ_LOG = "read the controller's log";

/** What is wrong now. Errors come first; within a severity, problems of the installation come before those of one object. */
export async function doctor(subject: Subject): Promise<{ readonly problems: readonly Diagnosis[] }> {
  const { served, live, now, signal, quarantine = [], findings = [] } = subject;
  const [readings = [], checks] = await Promise.all([live?.read({ down: true }, signal), ofChecks(subject)]);
  const ofObjects = served && [
    ...ofAdmission(live, served.plan),
    ...ofOverrides(served.input.config),
    ...findings.map((finding) => ofFinding(served, finding)),
    ...quarantine.map((held) => ofQuarantined(served, held)),
    ...ofServers(served, readings),
    ...served.plan.events
      .filter(({ reason }) => reason !== 'CertificateExpired')
      .map((event) => ofEvent(served, event)),
    ...ofCertificates(served, now),
  ];
  const problems = [...ofController(subject), ...ofPods(subject, readings), ...checks, ...(ofObjects ?? [])];
  return {
    problems: problems.sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity)),
  };
}

function error(reason: string, subject: string, message: string, next: string): Diagnosis {
  return { severity: 'error', reason, subject, message: redactText(message), next };
}

function* ofController({ problem, served, live, gate, fileProblems }: Subject): Generator<Diagnosis> {
  if (problem !== undefined) {
    const effect = served ? 'the last good one stays' : 'nothing is served';
    yield error(
      'ConfigRefused',
      'configuration',
      `${effect}: ${problem.message}`,
      'correct the place that the message names; `haptic validate` checks a folder',
    );
  } else if (served === undefined && live !== undefined) {
    yield error(
      'NotServing',
      'controller',
      'it waits for its configuration and the watched objects',
      READ_LOG,
    );
  }
  if (live?.isLeader === false) {
    yield error(
      'NotLeader',
      'controller',
      'the controller that answers does not lead, so it deploys nothing',
      'find the leader: kubectl get leases',
    );
  }
  if (gate?.state === 'latched' && gate.reason === 'no-verdict') {
    yield error(
      'NoVerdict',
      'controller',
      'the check by HAProxy did not finish, so changes wait for it',
      READ_LOG,
    );
  }
  for (const { where, message } of fileProblems?.() ?? [])
    yield error('FileInvalid', where, message, 'correct the file');
}

/** Failed health checks of plugins. The check `agents` is left out, since `ofPods` reports each pod. */
async function ofChecks({ live }: Subject): Promise<readonly Diagnosis[]> {
  return ((await live?.health()) ?? []).flatMap(({ plugin, name, problem }) =>
    problem === undefined || name === 'agents'
      ? []
      : error('Unhealthy', `${plugin}: ${name}`, problem, READ_LOG),
  );
}

function* ofPods(subject: Subject, readings: readonly PodReading[]): Generator<Diagnosis> {
  if (subject.live === undefined || subject.served === undefined) return;
  if (readings.length === 0) {
    yield error(
      'NoPods',
      'HAProxy',
      'no HAProxy pod runs',
      'compare podSelector of the config with: kubectl get pods --show-labels',
    );
  }
  for (const { name, state, detail } of podRows(subject, readings)) {
    const log = `read its log: kubectl logs ${name} --all-containers`;
    if (state === 'silent') yield error('PodSilent', `Pod ${name}`, detail, log);
    if (state === 'rejected') yield error('PodRejected', `Pod ${name}`, detail, log);
    if (state === 'behind')
      yield { ...error('PodBehind', `Pod ${name}`, detail, `if this lasts, ${log}`), severity: 'warning' };
  }
}

function ofFinding(
  served: Served,
  { judge, severity, message, path, line, objects, provenance }: Finding,
): Diagnosis {
  const names = (objects ?? provenance?.objects ?? []).map((object) => served.describe(object));
  const next =
    path && line ? `find the template: haptic explain ${path}:${line}` : 'change what the message names';
  return { ...error('Finding', listed(names) || 'configuration', `${judge}: ${message}`, next), severity };
}

function* ofServers(served: Served, readings: readonly PodReading[]): Generator<Diagnosis> {
  const down = readings.flatMap((reading) => ('down' in reading ? reading.down : []));
  for (const [backend, failing] of Map.groupBy(down, (server) => server.backend)) {
    const { servers = [], spareFor } = served.plan.backends[backend] ?? {};
    const names = [...new Set(failing.map(({ server }) => server))];
    const [service] = served.plan.sections.find(({ name }) => name === backend)?.provenance.objects ?? [];
    yield {
      severity: names.length >= servers.length ? 'error' : 'warning',
      reason: 'ServersDown',
      subject: service ? served.describe(service) : `backend ${spareFor ?? backend}`,
      message: `HAProxy's checks fail for ${names.length} of ${counted(Math.max(servers.length, names.length), 'endpoint')}: ${listed(names)}`,
      next: CHECK_SERVERS,
    };
  }
}

function* ofCertificates(served: Served, now: number): Generator<Diagnosis> {
  const ending = certificateRows(served, now).filter(({ daysLeft }) => daysLeft < EXPIRY_DAYS);
  for (const [subject, rows] of Map.groupBy(
    ending.sort((a, b) => a.daysLeft - b.daysLeft),
    ({ secret, file }) => (secret ? served.describe(secret) : file),
  )) {
    const { daysLeft, expires } = rows[0]!;
    yield {
      severity: daysLeft < 0 ? 'error' : 'warning',
      reason: daysLeft < 0 ? 'CertificateExpired' : 'CertificateExpiring',
      subject,
      message: `the certificate of ${listed(rows.map(({ sni }) => sni))} ${daysLeft < 0 ? 'expired' : 'expires'} at ${expires}`,
      next: 'renew it; with cert-manager, see why it has not: kubectl get certificates -A',
    };
  }
}
