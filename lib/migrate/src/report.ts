import type { Outcome, OutcomeKind, Spelling } from '@haptic/ingress';
import type { Row } from './cases/run-cases.ts';

/** The possible ratings of how well an Ingress migrates, from best to worst. */
export const MEANINGS = {
  equal: 'clients and pods see the same',
  differs: 'carried over, with differences',
  incomplete: 'served, but something is left out',
  blocked: 'not served, or less protected, until it is changed',
} as const;
export type Verdict = keyof typeof MEANINGS;
export const VERDICTS = Object.keys(MEANINGS) as Verdict[];

/** How well one annotation, setting or rule migrates. */
export interface Item extends Pick<Outcome, 'name' | 'value' | 'kind' | 'message' | 'spelling' | 'lines'> {
  readonly feature: string;
  readonly verdict: Verdict;
}

export interface Named {
  readonly namespace: string;
  readonly name: string;
}

/** An Ingress, or the ConfigMap of a controller. */
export interface ObjectReport extends Named {
  readonly controller: string;
  readonly verdict: Verdict;
  readonly items: readonly Item[];
}

export interface IngressReport extends ObjectReport {
  /** The equivalent HAPTIC annotations, by Service name. They include the defaults of the ingress controller being replaced. */
  readonly spellings: Readonly<Record<string, Spelling>>;
}

/** An object of the old installation other than its ConfigMaps. */
export interface PartReport extends ObjectReport {
  /** `Controller` for what follows from several objects. */
  readonly kind: string;
}

/** A file, or a part of one, that is left out. */
export interface Unread {
  readonly file: string;
  readonly reason: string;
  /** Whether it may have an Ingress or settings of the controller. The report is then incomplete. */
  readonly matters: boolean;
}

/** Requests that HAPTIC would treat differently in the same way. It has no query and no value of a header. */
export interface Difference {
  readonly kind: 'service' | 'path' | 'status';
  /** `blocked` if the request was refused and would be served, `differs` if it failed anyway. */
  readonly verdict: Exclude<Verdict, 'equal'>;
  /** The host of the rule, not of the request; empty without a rule. */
  readonly host: string;
  readonly before: string;
  readonly after: string;
}

export interface Group extends Difference {
  readonly requests: number;
  /** Its part of all requests, from 0 to 1. */
  readonly share: number;
  /** Method and path of its first request. */
  readonly example: string;
}

/** How HAPTIC would answer the requests of a log. */
export interface Traffic {
  readonly requests: number;
  readonly same: number;
  /** Requests for which the log lacks something, such as the host, or the password that was refused. */
  readonly unknown: number;
  /** Lines that are no request, such as those of the error log. */
  readonly otherLines: number;
  /** The gravest first, then the largest. */
  readonly groups: readonly Group[];
}

export type Counts = Readonly<Record<Verdict, number>>;

export interface Report {
  readonly to: 'ingress' | 'gateway';
  readonly summary: Counts;
  readonly ingresses: readonly IngressReport[];
  /** How many Ingresses have each verdict for a feature. */
  readonly features: readonly (Counts & { readonly feature: string })[];
  readonly configMaps: readonly ObjectReport[];
  /** Workloads with their flags, and Services. */
  readonly installation: readonly PartReport[];
  readonly unread: readonly Unread[];
  readonly skipped: readonly (Named & { readonly reason: string })[];
  readonly requests: readonly Row[];
  /** Suggested Helm values for the next step of the migration. */
  readonly values: object;
  /** Further values for the time when the old controller has given up its classes, addresses and ports. */
  readonly takeover: object;
  /** With an access log: how HAPTIC would answer its requests. */
  readonly traffic?: Traffic;
  /** Why the values answer every request 503, if they do. */
  readonly closed?: string;
  /** What the report could not check. */
  readonly notes: readonly string[];
}

const BY_KIND: Readonly<Record<OutcomeKind, Verdict>> = {
  exact: 'equal',
  unneeded: 'equal',
  inactive: 'equal',
  differs: 'differs',
  unsupported: 'incomplete',
  invalid: 'incomplete',
  missing: 'incomplete',
  unknown: 'incomplete',
};

export function verdictOf(outcome: Pick<Outcome, 'kind' | 'closes' | 'weakens' | 'ignoredThere'>): Verdict {
  if (outcome.closes || outcome.weakens) return 'blocked';
  return outcome.ignoredThere ? 'equal' : BY_KIND[outcome.kind];
}

/** Creates a report item about something other than an annotation. */
export function remark(name: string, verdict: Exclude<Verdict, 'equal'>, message: string): Item {
  return {
    name,
    value: '',
    feature: name,
    kind: verdict === 'differs' ? verdict : 'unsupported',
    verdict,
    message,
    spelling: {},
  };
}

type Judged = { readonly verdict: Verdict };

export function gravestFirst<T extends Judged>(all: readonly T[]): T[] {
  return all.toSorted((a, b) => VERDICTS.indexOf(b.verdict) - VERDICTS.indexOf(a.verdict));
}

/** The items without repetitions, and the gravest of their verdicts. */
export function judged(all: readonly Item[]): Pick<ObjectReport, 'items' | 'verdict'> {
  const items = gravestFirst([
    ...new Map(all.map((item) => [JSON.stringify([item.name, item.value, item.message]), item])).values(),
  ]);
  return { verdict: items[0]?.verdict ?? 'equal', items };
}

export function countsOf(all: readonly Judged[]): Counts {
  const counts = { equal: 0, differs: 0, incomplete: 0, blocked: 0 };
  for (const { verdict } of all) counts[verdict] += 1;
  return counts;
}

export function byFeature(ingresses: readonly IngressReport[]): Report['features'] {
  const grouped = (items: readonly Item[]) => [...Map.groupBy(items, ({ feature }) => feature)];
  const gravest = ingresses.flatMap(({ items }) => grouped(items).map(([, [first]]) => first!));
  return grouped(gravest)
    .map(([feature, items]) => ({ feature, ...countsOf(items) }))
    .toSorted(
      (a, b) =>
        b.blocked - a.blocked || b.incomplete - a.incomplete || b.differs - a.differs || b.equal - a.equal,
    );
}

export function nameOf({ namespace = '', name }: Partial<Named>): string {
  return `${namespace}/${name}`;
}

/** The reports on all objects of the old installation. */
export function partsOf({ configMaps, installation }: Report): PartReport[] {
  return gravestFirst([...configMaps.map((one) => ({ ...one, kind: 'ConfigMap' })), ...installation]);
}

/** The verdicts that decide on the exit code. */
export function verdictsOf(report: Report): Verdict[] {
  const { ingresses, unread, traffic } = report;
  return [
    ...[...ingresses, ...partsOf(report), ...(traffic?.groups ?? [])].map(({ verdict }) => verdict),
    ...unread.filter(({ matters }) => matters).map(() => 'incomplete' as const),
  ];
}
