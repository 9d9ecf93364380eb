import { perObject } from '@haptic/collections';
import {
  describeRef,
  refOf,
  type KubeObject,
  type MetricDefinition,
  type PluginContext,
} from '@haptic/core/contract';
import type { Diagnosis } from '@haptic/inspect';
import { PUBLICATIONS } from '@haptic/publish';
import type { Result } from './answers.ts';
import { brokenPromise } from './problems.ts';
import { readPromise, type Promised } from './promised.ts';
import type { WrittenResults } from './status.ts';

const LOST: MetricDefinition = {
  name: 'haptic_promise_lost_requests',
  help: 'Requests of a promise that have held, and do not hold now. Only such promises have it.',
  labels: ['namespace', 'name'],
};

/** The same after an edit of the promise's other requests. */
const idOf = perObject(({ request, expect }: Promised): string => JSON.stringify([request, expect]));

interface Known {
  readonly object: KubeObject;
  /** For each request that has held: why it is lost, or null while it holds. */
  readonly requests: ReadonlyMap<string, string | null>;
}

/** Logs have more readers than the promise has, so they get no query. */
const lossText = ({ text }: Promised, why: string): string =>
  `${text.split('?')[0]!.slice(0, 300)}: ${why.replaceAll(/\?\S*/g, '')}`;

const lostOf = (known: Known | undefined): readonly string[] =>
  [...(known?.requests.values() ?? [])].filter((text) => text !== null);
const labelsOf = ({ object: { metadata } }: Known) => ({
  namespace: metadata.namespace ?? '',
  name: metadata.name,
});

/** Reports requests that stop holding, by an Event, the log and a metric. A request that has never held is no loss. */
export class Losses {
  readonly #context: Pick<PluginContext, 'log' | 'meter' | 'tryUse'>;
  #known: ReadonlyMap<string, Known> = new Map();

  constructor(context: Pick<PluginContext, 'log' | 'meter' | 'tryUse'>) {
    this.#context = context;
  }

  get problems(): readonly Diagnosis[] {
    return [...this.#known.values()]
      .filter((known) => lostOf(known).length > 0)
      .map((known) =>
        brokenPromise(known.object, lostOf(known), '`haptic why --at now URL` names the change'),
      );
  }

  /** The positions of the lost requests of a promise. */
  positionsIn(object: KubeObject): readonly number[] {
    const known = this.#known.get(describeRef(refOf(object)));
    return readPromise(object).requests.flatMap((one, index) =>
      known?.requests.get(idOf(one)) ? index : [],
    );
  }

  /** Goes on from what the former leader has written. */
  resume(written: WrittenResults): void {
    const entry = (one: Promised) =>
      [idOf(one), written.get(one) === 'lost' ? lossText(one, 'it has stopped holding') : null] as const;
    this.#known = new Map(
      Array.from(
        Map.groupBy(written.keys(), ({ object }) => object),
        ([object, own]) => [describeRef(refOf(object)), { object, requests: new Map(own.map(entry)) }],
      ),
    );
  }

  update(objects: readonly KubeObject[], resultOf: (promised: Promised) => Result | undefined): void {
    const { meter } = this.#context;
    const known = new Map<string, Known>();
    for (const object of objects) {
      const key = describeRef(refOf(object));
      const now = { object, requests: this.#follow(object, this.#known.get(key), resultOf) };
      known.set(key, now);
      if (lostOf(now).length > 0) meter.gauge(LOST, lostOf(now).length, labelsOf(now));
    }
    for (const [key, former] of this.#known)
      if (lostOf(former).length > 0 && lostOf(known.get(key)).length === 0)
        meter.remove(LOST, labelsOf(former));
    this.#known = known;
  }

  #follow(
    object: KubeObject,
    former: Known | undefined,
    resultOf: (promised: Promised) => Result | undefined,
  ): Known['requests'] {
    const requests = new Map<string, string | null>();
    const news: string[] = [];
    for (const promised of readPromise(object).requests) {
      const [id, result] = [idOf(promised), resultOf(promised)];
      const before = former?.requests.get(id);
      if (result?.state === 'Holds') requests.set(id, null);
      else if (before === undefined || result === undefined) continue;
      else if (result.state === 'Undecided') requests.set(id, before);
      else {
        const text = lossText(promised, result.message);
        requests.set(id, text);
        if (before !== null) continue;
        news.push(text);
        const promise = describeRef(refOf(object));
        const fields = { promise, host: promised.host, reason: result.state, problem: `${promise}: ${text}` };
        this.#context.log.warn(fields, 'a promise does not hold any more');
      }
    }
    if (news.length > 0) {
      const note = `it does not hold any more: ${news[0]}${news.length > 1 ? `; and ${news.length - 1} more` : ''}`;
      const regarding = refOf(object);
      this.#context
        .tryUse(PUBLICATIONS)
        ?.record?.({ regarding, type: 'Warning', reason: 'PromiseBroken', action: 'Check', note });
    }
    return requests;
  }
}
