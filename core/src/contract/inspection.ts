import type { Fixtures, MergedConfig, Position } from './config.ts';
import type { Proposal, ReviewCollector } from './controller.ts';
import type { DeployPlan, PlanInput } from './deploy-plan.ts';
import type { Problem } from './errors.ts';
import type { KubeObject, ObjectRef } from './object.ts';
import type { RenderInput } from './render-input.ts';
import type { Rendered } from './render-plan.ts';
import { serviceKey, type ServiceKey } from './service-key.ts';

export type ConfigVariant = Partial<Pick<MergedConfig, 'settings' | 'templateSnippets'>>;

/** Provided by the core: renders and plans that are neither validated nor deployed. */
export interface Previews {
  /** Renders an input with changed objects. @throws Refused, Cancelled */
  render(
    base: RenderInput,
    changes: readonly Proposal[],
    signal: AbortSignal,
  ): Promise<{ readonly input: RenderInput; readonly rendered: Rendered }>;
  /** Returns `input` with the same `view` object that plugins got in its render, so that results cached for that view are found. */
  asRendered(input: RenderInput): RenderInput;
  /** An input with other settings or snippets, and exactly these objects. Its render shares no cache with that of `base`. @throws Refused */
  variant?(base: RenderInput, changes: ConfigVariant, objects: Fixtures): RenderInput;
  plan(input: PlanInput): DeployPlan;
}
export const PREVIEWS: ServiceKey<Previews> = serviceKey('previews');

/** What to read from a running HAProxy worker. */
export interface WorkerQuery {
  /** `map` is the path of the map's file. */
  readonly lookups?: readonly { readonly map: string; readonly key: string }[];
  readonly backends?: readonly string[];
  /** Paths of certificate files. */
  readonly certificates?: readonly string[];
  /** Lists the servers of all backends that fail their checks. */
  readonly down?: boolean;
}

/** State and counters of a server. The counters begin at each reload. */
export interface ServerReading {
  readonly backend: string;
  readonly server: string;
  /** The status as HAProxy reports it: `UP`, `DOWN`, `DRAIN`, `MAINT`, `no check`. */
  readonly status: string;
  readonly requests: number;
  readonly active: number;
  /** Failed connections, and responses with a status from 500. */
  readonly errors: number;
}

export interface WorkerReading {
  /** The value for each lookup; null where no entry matches. */
  readonly values: readonly (string | null)[];
  readonly servers: readonly ServerReading[];
  /** The serial number of each certificate; null where the worker lacks it. */
  readonly serials: readonly (string | null)[];
  readonly down: readonly { readonly backend: string; readonly server: string }[];
}

export type PodReading = { readonly pod: string } & (WorkerReading | { readonly problem: string });

/** What one pod has counted for one route and Service. All counts are cumulative. */
export interface RouteCounts {
  /** The same for equal labels, on all pods. */
  readonly id: string;
  /** The route's object. All labels are empty for requests without a route. */
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly host: string;
  readonly path: string;
  readonly service: string;
  /** Requests by the class of their status, from 1xx to 5xx. */
  readonly statuses: readonly number[];
  /** Requests and connections that no pod answered, by reason. */
  readonly reasons: Readonly<Record<string, number>>;
  /** The part of these requests with a status from 500. Agents before 0.6 do not tell it. */
  readonly errorReasons?: Readonly<Record<string, number>> | undefined;
  /** Requests in each bucket of `boundsMs`, and those above the last bound. */
  readonly durations: readonly number[];
  readonly sentBytes: number;
  readonly connections: number;
}

export interface TrafficReading {
  /** Changes when the counts start at 0. */
  readonly instance: string;
  readonly countingMs: number;
  /** Limits the next reading to the routes whose counts have changed. */
  readonly cursor: string;
  /** Requests that are in no count. */
  readonly lost: number;
  readonly boundsMs: readonly number[];
  readonly routes: readonly RouteCounts[];
}

export type PodTraffic = { readonly pod: string } & (TrafficReading | { readonly problem: string });

export type PodAnswer = { readonly pod: string } & (
  { readonly body: unknown } | { readonly problem: string }
);

/** Reads from the workers of all HAProxy pods, and changes nothing. Provided by the plugin that talks to the agents. */
export interface Workers {
  read(query: WorkerQuery, signal: AbortSignal): Promise<readonly PodReading[]>;
  /** @param cursors The last `cursor` of each pod. A pod without one reports all its routes. */
  traffic?(cursors: ReadonlyMap<string, string>, signal: AbortSignal): Promise<readonly PodTraffic[]>;
  /** Posts JSON to a path of each agent, such as `/v1/shapes`. An agent that takes longer than `limitMs` has a problem. */
  post?(path: string, body: object, limitMs: number, signal: AbortSignal): Promise<readonly PodAnswer[]>;
}
export const WORKERS: ServiceKey<Workers> = serviceKey('workers');

/** The limits of the admission webhook. Provided by its plugin. */
export interface AdmissionLimits {
  /** A request without a verdict is denied after this time. */
  readonly deadlineMs: number;
  readonly skipsUnchangedCertificates: boolean;
}
export const ADMISSION_LIMITS: ServiceKey<AdmissionLimits> = serviceKey('admission-limits');

export interface ProposedDeletion {
  /** The live state, which still has the object. */
  readonly served: RenderInput;
  /** The watches that have it; at least one. */
  readonly watches: readonly string[];
  /** As the API server has stored it, which may be newer than in `served`. */
  readonly object: KubeObject;
  /** The client asks for a grace period of 0, as `kubectl delete --force` does. */
  readonly isForced: boolean;
  /** Resolves with the answer: whether the deletion was admitted. Absent for a dry run. */
  readonly admitted?: Promise<boolean> | undefined;
  /** After this time the deletion is admitted. */
  readonly deadlineMs: number;
}

/** API servers send deletions to the webhook only while a plugin provides this. Validators and the hook `review` never get them. */
export interface DeletionReview {
  /** The names of the watches whose deletions are reviewed. */
  watches(config: MergedConfig): readonly string[];
  /** A finding that is an error denies the deletion. An exception admits it. */
  review(deletion: ProposedDeletion, findings: ReviewCollector, signal: AbortSignal): Promise<void>;
}
export const DELETION_REVIEW: ServiceKey<DeletionReview> = serviceKey('deletion-review');

/** Provided by a source that reads objects from files. */
export interface ObjectFiles {
  /** The position of a field, or of its nearest existing parent. */
  locate(object: ObjectRef, field: readonly (string | number)[]): Position | undefined;
  /** Files and objects that cannot be read. */
  problems(): readonly Problem[];
}
export const OBJECT_FILES: ServiceKey<ObjectFiles> = serviceKey('object-files');

/** Pages on the controller's port that only clients on the loopback interface can read. */
export interface LocalPages {
  /** Answers all requests below `/NAME/`. Returns the URL of that folder. */
  add(name: string, answer: (request: Request) => Promise<Response>): string;
}
export const LOCAL_PAGES: ServiceKey<LocalPages> = serviceKey('local-pages');
