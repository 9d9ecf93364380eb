import type { JsonObject, KubeObject } from '@haptic/core/contract';
import type { Route } from '@haptic/routing';
import type { Candidate } from '../../candidates.ts';
import type { Row } from '../../cases/run-cases.ts';
import type { Inventory } from '../../inventory.ts';
import { ingressObjects } from '../../rehearse.ts';
import { judged, nameOf, remark, type IngressReport, type Item } from '../../report.ts';
import { describeSeen, differenceOf, type Difference } from './differences.ts';
import { sendAll, startPod, type Seen } from './exchange.ts';
import { samplesOf, type Sample } from './samples.ts';
import { whileServing, type ServeOptions } from './serve.ts';
import { listsFor } from './sources.ts';
import { standInsFor } from './stand-ins.ts';

export interface Comparison {
  readonly candidates: readonly Candidate[];
  /** The routes of each Ingress, also those that get no traffic. */
  readonly routes: ReadonlyMap<string, readonly Route[]>;
  readonly inventory: Inventory;
  readonly settings: JsonObject;
  /** The objects of Gateway API. */
  readonly objects: readonly KubeObject[];
  readonly reports: readonly IngressReport[];
}

interface Finding {
  readonly row: Row;
  readonly item?: Item;
}

/** Sends the same requests through the Ingresses and through the objects of Gateway API, and adds the differences to the reports. */
export async function compareAnswers(
  { candidates, routes, inventory, settings, objects, reports }: Comparison,
  options: ServeOptions,
): Promise<{ readonly ingresses: readonly IngressReport[]; readonly requests: readonly Row[] }> {
  using pod = await startPod();
  const all = [...routes.values()].flat();
  const standIns = await standInsFor(candidates, all, inventory);
  const samples = samplesOf(routes);
  const answers = (api: 'ingress' | 'gateway', own: readonly KubeObject[]) =>
    whileServing(
      { api, objects: [...standIns, ...own], settings, pod, contents: listsFor(all) },
      options,
      (ports) => sendAll(samples, ports, options.signal),
    );
  const before = await answers('ingress', ingressObjects(candidates));
  // The objects as they are written: without undefined fields.
  const after = await answers('gateway', JSON.parse(JSON.stringify(objects)) as KubeObject[]);
  const shares = sharingServices(all);
  const isSecured = securedHosts(objects);
  const findings = samples.map((sample) => {
    const [old, now] = [before.get(sample)!, after.get(sample)!];
    return findingOf(sample, old, now, differenceOf(sample, old, now, shares), isSecured);
  });
  const byIngress = Map.groupBy(findings, ({ row }) => row.id);
  const ingresses = reports.map((report) => {
    const items = (byIngress.get(nameOf(report)) ?? []).flatMap(({ item }) => item ?? []);
    const examples = [...Map.groupBy(items, ({ name }) => name).values()].flatMap((same) =>
      same.slice(0, MOST_EXAMPLES),
    );
    return { ...report, ...judged([...report.items, ...examples]) };
  });
  return { ingresses, requests: findings.map(({ row }) => row) };
}

const MOST_EXAMPLES = 2;

function findingOf(
  sample: Sample,
  before: Seen,
  after: Seen,
  difference: Difference | undefined,
  isSecured: (host: string) => boolean,
): Finding {
  const { ingress: id, tls, method, host, path } = sample;
  const request = `${method} ${tls ? 'https' : 'http'}://${host}${path}${sample.remark ? ` (${sample.remark})` : ''}`;
  const row = { id, request, expected: describeSeen(before), answer: describeSeen(after) };
  if (difference === undefined) return { row: { ...row, outcome: 'same', notes: [] } };
  const { kind, details } = difference;
  const differing: Row = { ...row, outcome: kind === 'opened' ? 'failed' : 'ours', notes: details };
  if (tls && !isSecured(host))
    return {
      row: differing,
      item: remark('https', 'differs', `in Gateway API: ${host} has no certificate, so https is not served`),
    };
  if (kind === 'details')
    return { row: differing, item: remark('headers', 'differs', `${request}: ${details.join(', ')}`) };
  const message = `${request} got ${row.expected}, and gets ${row.answer}`;
  return { row: differing, item: remark(kind === 'opened' ? 'guard' : 'answer', 'incomplete', message) };
}

function sharingServices(routes: readonly Route[]): (one: string, other: string) => boolean {
  const pairs = new Set(
    routes.flatMap(({ targets }) => {
      const names = targets.flatMap(({ to, weight }) =>
        to.kind === 'backend' && weight > 0
          ? `${to.backend.namespace}/${to.backend.service}:${to.backend.port}`
          : [],
      );
      return names.flatMap((one) => names.map((other) => `${one} ${other}`));
    }),
  );
  return (one, other) => pairs.has(`${one} ${other}`);
}

/** Whether a host has a listener on the port 443. */
function securedHosts(objects: readonly KubeObject[]): (host: string) => boolean {
  const listeners = objects.flatMap(
    ({ spec }) => (spec as { listeners?: { hostname?: string }[] } | undefined)?.listeners ?? [],
  );
  const names = new Set(listeners.map(({ hostname }) => hostname));
  return (host) => names.has(host) || names.has(host.replace(/^[^.]+/, '*'));
}
