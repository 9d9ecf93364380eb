import {
  describeRef,
  OPERATION_NAMES,
  type DeployMode,
  type PlannedEvent,
  type PluginContext,
  type Pod,
  type Previews,
} from '@haptic/core/contract';
import { certificateRows } from '../certs.ts';
import type { Diagnosis } from '../doctor/diagnosis.ts';
import { ofEvent } from '../doctor/objects.ts';
import { PROMISE_PROBLEMS, type TrafficImpact } from '../extensions.ts';
import type { Served } from '../served.ts';
import { reasonText } from './reasons.ts';
import { routeChanges, type RouteChange } from './route-changes.ts';
import { changeOf, fileChanges, type FileChange } from './text.ts';

export interface DiffOptions {
  readonly before: Served;
  readonly after: Served;
  readonly previews: Pick<Previews, 'plan'>;
  /** The pods to plan for. If empty, one pod with the render's HAProxy version is assumed. */
  readonly pods: readonly Pod[];
  /** Adds the text diff of each file. */
  readonly text: boolean;
}

export interface DiffReport {
  readonly routes: readonly RouteChange[];
  readonly certificates: readonly {
    readonly change: FileChange['change'];
    readonly sni: string;
    readonly detail: string;
  }[];
  readonly newProblems: readonly Diagnosis[];
  readonly solvedProblems: readonly Diagnosis[];
  readonly pods: readonly {
    readonly pod: string;
    readonly mode: DeployMode;
    readonly reasons: readonly { readonly code: string; readonly text: string }[];
  }[];
  readonly files: readonly FileChange[];
  /** Absent without a sample of the touched hosts. */
  readonly traffic?: TrafficImpact;
}

/** Compares two renders, and reports whether pods would apply the change at run time or by a reload. */
export function diff(options: DiffOptions): DiffReport {
  const { before, after, text } = options;
  const files = fileChanges(before, after, text);
  const hasTlsChanges = files.some(({ path }) => /^(?:certs|crt-lists)\//.test(path));
  return {
    routes: routeChanges(before, after),
    certificates: hasTlsChanges ? certificateChanges(before, after) : [],
    newProblems: problemsOnlyOf(after, before),
    solvedProblems: problemsOnlyOf(before, after),
    pods: podPlans(options),
    files,
  };
}

/** The same, with the promises that the change would break among the new problems. */
export async function diffWithPromises(
  services: Pick<PluginContext, 'tryUse'>,
  options: DiffOptions,
  signal: AbortSignal,
): Promise<DiffReport> {
  const broken =
    (await services.tryUse(PROMISE_PROBLEMS)?.ofChange(options.before, options.after, signal)) ?? [];
  const report = diff(options);
  return { ...report, newProblems: [...report.newProblems, ...broken] };
}

function podPlans({ before, after, previews, pods }: DiffOptions): DiffReport['pods'] {
  const { haproxyVersion } = after.input.fleet;
  const answering = pods.filter((pod) => pod.haproxyVersion !== undefined);
  const any: Pod = {
    name: `HAProxy ${haproxyVersion.split('.', 2).join('.')}`,
    haproxyVersion,
    ops: OPERATION_NAMES,
  };
  return (answering.length > 0 ? answering : [any]).map((pod) => {
    const { mode, reasons } = previews.plan({ next: after.plan, pod: { ...pod, baseline: before.plan } });
    return { pod: pod.name, mode, reasons: reasons.map((code) => ({ code, text: reasonText(code) })) };
  });
}

function problemsOnlyOf(served: Served, other: Served): readonly Diagnosis[] {
  const keyOf = ({ object, reason, message }: PlannedEvent): string =>
    `${describeRef(object)} ${reason} ${message}`;
  const known = new Set(other.plan.events.map(keyOf));
  return served.plan.events
    .filter((event) => !known.has(keyOf(event)))
    .map((event) => ofEvent(served, event));
}

function certificateChanges(before: Served, after: Served): DiffReport['certificates'] {
  const [old, next] = [certificatesBySni(before), certificatesBySni(after)];
  return [...new Set([...old.keys(), ...next.keys()])].sort().flatMap((sni) => {
    const [from, to] = [old.get(sni), next.get(sni)];
    return from === to
      ? []
      : { change: changeOf(from, to), sni, detail: [from, to].filter(Boolean).join(' → ') };
  });
}

function certificatesBySni(served: Served): ReadonlyMap<string, string> {
  const bySni = Map.groupBy(certificateRows(served, 0), ({ sni }) => sni);
  return new Map(
    Array.from(bySni, ([sni, rows]) => {
      const texts = rows.map(
        ({ secret, file, serial, expires }) =>
          `${secret ? describeRef(secret) : file} serial ${serial} until ${expires.slice(0, 10)}`,
      );
      return [sni, [...new Set(texts)].join(', ')];
    }),
  );
}
