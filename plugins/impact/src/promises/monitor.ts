import { type KubeObject, type PluginContext, type RenderedInput } from '@haptic/core/contract';
import { TimeLimit } from '@haptic/core/tools';
import { servedOf, type Served } from '@haptic/inspect/why';
import { touchedHosts } from '../touched-hosts.ts';
import type { Result } from './answers.ts';
import { isSameWay } from './breaches.ts';
import { waysOf, type Checker } from './checker.ts';
import { rulesKey } from './own-rules.ts';
import { countedRequests, type Promised } from './promised.ts';
import type { Walked } from './walk.ts';

const LONGEST_CHECK_MS = 60_000;
/** Undecided requests are tried again after this time. */
const RETRY_MS = 60_000;
/** Rules of the operator may change with objects that touch no route. All requests are then checked again, at most this often. */
const OWN_RULES_MS = 60_000;

interface Known {
  readonly walked: Walked | undefined;
  readonly result: Result;
}

/** Follows the accepted renders, and knows which requests hold. It checks those of changed hosts and of changed promises. */
export class Monitor {
  readonly #context: PluginContext;
  readonly #checker: Checker;
  #known: ReadonlyMap<Promised, Known> = new Map();
  #last: { readonly served: Served; readonly objects: readonly KubeObject[] } | undefined;
  #retryAt = Infinity;
  /** The last check of all requests. */
  #whole: { readonly at: number; readonly rules?: string | undefined } = { at: 0 };

  constructor(context: PluginContext, checker: Checker) {
    this.#context = context;
    this.#checker = checker;
  }

  /** Undefined for a request beyond the limit of its host. */
  resultOf(promised: Promised): Result | undefined {
    return this.#known.get(promised)?.result;
  }

  /** @returns Whether a result or a promise has changed. */
  async update(render: RenderedInput, objects: readonly KubeObject[], signal: AbortSignal): Promise<boolean> {
    const { clock } = this.#context;
    const last = this.#last;
    const retries = clock.now() >= this.#retryAt;
    const isOutdated =
      last !== undefined &&
      rulesKey(last.served) !== this.#whole.rules &&
      clock.now() >= this.#whole.at + OWN_RULES_MS;
    if (last?.served.rendered === render.rendered && last.objects === objects && !retries && !isOutdated)
      return false;
    const served = servedOf(this.#context, render);
    const touched = last && touchedHosts(last.served, served);
    const isWhole = isOutdated || last?.served.input.config !== served.input.config;
    const isRetried = (promised: Promised): boolean =>
      retries && this.resultOf(promised)?.state === 'Undecided';
    const isDue = (promised: Promised): boolean =>
      isWhole || !this.#known.has(promised) || isRetried(promised);
    const requests = countedRequests(objects);
    const ways = await waysOf(
      served,
      requests.filter((promised) => isDue(promised) || touched!.has(promised.host)),
    );
    const changed = new Map(
      ways
        .entries()
        .filter(
          ([promised, walked]) => isDue(promised) || !isSameWay(this.#known.get(promised)!.walked, walked),
        ),
    );
    using limit = new TimeLimit(LONGEST_CHECK_MS, signal);
    const results = await this.#checker.check(served, changed, { signal: limit.signal, queue: 'status' });
    signal.throwIfAborted();
    const knownOf = (promised: Promised): Known =>
      results.has(promised)
        ? { walked: ways.get(promised), result: results.get(promised)! }
        : this.#known.get(promised)!;
    this.#known = new Map(requests.map((promised) => [promised, knownOf(promised)]));
    this.#last = { served, objects };
    if (isWhole) this.#whole = { at: clock.now(), rules: rulesKey(served) };
    if (retries) this.#retryAt = Infinity;
    if (results.values().some(({ state }) => state === 'Undecided'))
      this.#retryAt = Math.min(this.#retryAt, clock.now() + RETRY_MS);
    return results.size > 0 || isWhole || last?.objects !== objects;
  }
}
