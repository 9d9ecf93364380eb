import type { RenderPlan } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import type { StoredPlan } from '@haptic/agent/protocol';
import { readStoredPlan } from './plan-schema.ts';

/** Maximum number of cached plans; the oldest is evicted first. */
const MOST = 8;
/** How many agents may send a complete plan at the same time. */
const READERS = 4;

/** The plans of all pods. Pods with the same plan share one object. */
export class KnownPlans {
  readonly #sent = new Map<string, RenderPlan>();
  /** Plans that other controllers deployed, read back from agents. Keyed by plan id and chunk digests. */
  readonly #read = new Map<string, WeakRef<RenderPlan>>();
  readonly #waiting: (() => void)[] = [];
  #readers = 0;

  sent(plan: RenderPlan): void {
    this.#sent.delete(plan.id);
    keep(this.#sent, plan.id, plan);
  }

  byId(id: string): RenderPlan | undefined {
    return this.#sent.get(id);
  }

  /** Reads a plan that an agent stores; undefined when it is damaged or has another id. */
  read(stored: StoredPlan, id: string): RenderPlan | undefined {
    // Cache the plan only if its chunks match their digests. Otherwise one agent could falsify the cached plan of other pods.
    const key = hasTrueDigests(stored) ? `${id} ${stored.chunks.join()}` : undefined;
    const known = key === undefined ? undefined : this.#read.get(key)?.deref();
    if (known !== undefined) return known;
    const plan = readStoredPlan(stored, id);
    if (plan !== undefined && key !== undefined) keep(this.#read, key, new WeakRef(plan));
    return plan;
  }

  /** Limits the number of complete plans in transfer: a new leader requests the plans of all pods. */
  async reading<T>(work: () => Promise<T>): Promise<T> {
    if (this.#readers >= READERS) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    else this.#readers += 1;
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#readers -= 1;
      else next();
    }
  }
}

function keep<T>(map: Map<string, T>, key: string, value: T): void {
  map.set(key, value);
  for (const oldest of [...map.keys()].slice(0, -MOST)) map.delete(oldest);
}

function hasTrueDigests({ chunks, data }: StoredPlan): boolean {
  return chunks.every((digest) => {
    const text = data[digest];
    return text !== undefined && sha256(Buffer.from(text, 'base64')) === digest;
  });
}
