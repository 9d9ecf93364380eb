import { perObject } from '@haptic/collections';
import {
  describeRef,
  refOf,
  type KubeObject,
  type MetricDefinition,
  type PluginContext,
} from '@haptic/core/contract';
import { PUBLICATIONS } from '@haptic/publish';
import type { Result } from './answers.ts';
import { readPromise, type Promised } from './promised.ts';

const LOST: MetricDefinition = {
  name: 'haptic_promise_lost_requests',
  help: 'Requests of a promise that have held under this leader, and do not hold now. Only such promises have it.',
  labels: ['namespace', 'name'],
};

/** The same after an edit of the promise's other requests. */
const idOf = perObject(({ request, expect }: Promised): string => JSON.stringify([request, expect]));

interface Known {
  readonly labels: { readonly namespace: string; readonly name: string };
  /** For each request that has held: whether it is lost now. */
  readonly requests: ReadonlyMap<string, boolean>;
}

const lostOf = (known: Known | undefined): number =>
  [...(known?.requests.values() ?? [])].filter(Boolean).length;

/** Reports requests that stop holding, by an Event, the log and a metric. A request that has never held is no loss. */
export class Losses {
  readonly #context: Pick<PluginContext, 'log' | 'meter' | 'tryUse'>;
  #known: ReadonlyMap<string, Known> = new Map();

  constructor(context: Pick<PluginContext, 'log' | 'meter' | 'tryUse'>) {
    this.#context = context;
  }

  update(objects: readonly KubeObject[], resultOf: (promised: Promised) => Result | undefined): void {
    const { meter } = this.#context;
    const known = new Map<string, Known>();
    for (const object of objects) {
      const { namespace = '', name } = object.metadata;
      const key = `${namespace}/${name}`;
      const now = {
        labels: { namespace, name },
        requests: this.#follow(object, this.#known.get(key), resultOf),
      };
      known.set(key, now);
      if (lostOf(now) > 0) meter.gauge(LOST, lostOf(now), now.labels);
    }
    for (const [key, former] of this.#known)
      if (lostOf(former) > 0 && lostOf(known.get(key)) === 0) meter.remove(LOST, former.labels);
    this.#known = known;
  }

  #follow(
    object: KubeObject,
    former: Known | undefined,
    resultOf: (promised: Promised) => Result | undefined,
  ): Known['requests'] {
    const requests = new Map<string, boolean>();
    const news: string[] = [];
    for (const promised of readPromise(object).requests) {
      const [id, result] = [idOf(promised), resultOf(promised)];
      const wasLost = former?.requests.get(id);
      if (result?.state === 'Holds') requests.set(id, false);
      else if (wasLost === undefined || result === undefined) continue;
      else if (result.state === 'Undecided') requests.set(id, wasLost);
      else {
        requests.set(id, true);
        if (wasLost) continue;
        news.push(`${promised.text.slice(0, 300)} does not hold any more: ${result.message}`);
        const fields = { promise: describeRef(refOf(object)), host: promised.host, reason: result.state };
        this.#context.log.warn(fields, 'a promise does not hold any more');
      }
    }
    if (news.length > 0) {
      const note = news[0] + (news.length > 1 ? `; and ${news.length - 1} more` : '');
      this.#context.tryUse(PUBLICATIONS)?.record?.({
        regarding: refOf(object),
        type: 'Warning',
        reason: 'PromiseBroken',
        action: 'Check',
        note,
      });
    }
    return requests;
  }
}
