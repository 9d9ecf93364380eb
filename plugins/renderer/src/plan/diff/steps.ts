import {
  IN_PLACE_OPS,
  MOST_OPERATIONS,
  isSupportedBy,
  type Operation,
  type OperationName,
  type Pod,
} from '@haptic/core/contract';

/**
 * Order of operations on a worker: an object exists before anything refers to it, and stays until nothing refers to it. `-gone` phases
 * delete. Maps refer to each other in the order host, path, list, leaf: the values of one are keys of the next.
 */
const PHASES = [
  'tls',
  'crt-lines',
  'backends',
  'servers',
  'server-settings',
  'servers-gone',
  'map-leaf',
  'map-list',
  'map-path',
  'map-host',
  'map-host-gone',
  'map-path-gone',
  'map-list-gone',
  'map-leaf-gone',
  'backends-gone',
  'crt-lines-gone',
  'tls-gone',
] as const;
export type Phase = (typeof PHASES)[number];

interface Step {
  readonly phase: number;
  /** Order within the phase. Equal values keep the order in which they were added. */
  readonly rank: number;
  readonly reason: string;
  readonly op: Operation;
  /** True for an operation that is sent only along with a reload, to take effect while that reload is delayed. */
  readonly stopgap: boolean;
}

const phaseNumbers: Readonly<Record<string, number>> = Object.fromEntries(
  PHASES.map((phase, index) => [phase, index]),
);

/** Number of reasons that are listed; further ones are counted. */
const LISTED_REASONS = 64;

function bounded(reasons: ReadonlySet<string>): readonly string[] {
  const more = reasons.size - LISTED_REASONS;
  return more > 0 ? [...[...reasons].slice(0, LISTED_REASONS), `more:${more}`] : [...reasons];
}

/** Collects the changes for one pod and decides between runtime operations and a reload. */
export class Steps {
  readonly #pod: Pod;
  readonly #known: ReadonlySet<string>;
  readonly #steps: Step[] = [];
  readonly #reload = new Set<string>();
  readonly #notes = new Set<string>();

  constructor(pod: Pod) {
    this.#pod = pod;
    this.#known = new Set(pod.ops);
  }

  /** Whether the pod's HAProxy version supports the operation. Support by the agent is checked separately. */
  supports(op: OperationName): boolean {
    const { haproxyVersion } = this.#pod;
    return haproxyVersion !== undefined && isSupportedBy(haproxyVersion, op);
  }

  /** Records a change that needs a reload. */
  reload(reason: string): void {
    this.#reload.add(reason);
  }

  /** Records a change that only updates files and needs neither an operation nor a reload. */
  note(reason: string): void {
    this.#notes.add(reason);
  }

  /** Records a runtime API operation. */
  run(phase: Phase, reason: string, op: Operation, rank = 0): void {
    this.#steps.push({ phase: phaseNumbers[phase]!, rank, reason, op, stopgap: false });
  }

  /** An endpoint change to apply at once, because the reload that contains it may be delayed. */
  stopgap(phase: Phase, op: Operation, rank = 0): void {
    this.#steps.push({ phase: phaseNumbers[phase]!, rank, reason: '', op, stopgap: true });
  }

  get isEmpty(): boolean {
    return this.#steps.length + this.#reload.size + this.#notes.size === 0;
  }

  result():
    | {
        readonly mode: 'reload';
        readonly reasons: readonly string[];
        readonly inPlaceOps: readonly Operation[];
      }
    | {
        readonly mode: 'runtime' | 'file_only';
        readonly reasons: readonly string[];
        readonly ops: readonly Operation[];
      } {
    const steps = this.#steps.sort((a, b) => a.phase - b.phase || a.rank - b.rank);
    const planned = steps.filter(({ stopgap }) => !stopgap);
    this.#requireKnown(planned);
    if (planned.length > MOST_OPERATIONS) this.reload(`too_many_ops:${planned.length}`);
    if (this.#reload.size > 0) {
      const ops = steps.map(({ op }) => op).filter((op) => IN_PLACE_OPS.has(op.op) && this.#known.has(op.op));
      return { mode: 'reload', reasons: bounded(this.#reload), inPlaceOps: ops.slice(0, MOST_OPERATIONS) };
    }
    const reasons = bounded(new Set([...planned.map(({ reason }) => reason), ...this.#notes]));
    return {
      mode: planned.length > 0 ? 'runtime' : 'file_only',
      reasons,
      ops: planned.map(({ op }) => op),
    };
  }

  #requireKnown(steps: readonly Step[]): void {
    const missing = new Set<string>();
    for (const { op, reason } of steps) {
      const isKnown = this.#known.has(op.op);
      if (isKnown && this.supports(op.op)) continue;
      this.reload(reason);
      // Report the operation as missing in the agent only if HAProxy itself would support it.
      if (!isKnown && this.supports(op.op)) missing.add(op.op);
    }
    for (const op of missing) this.reload(`op_missing:${op}`);
  }
}
