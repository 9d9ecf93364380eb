import { compareText, ListInput, NONE, orEqual, type List } from '@haptic/collections';
import type { PreparedRoute } from '../match/prepared-route.ts';
import { describeRoute } from '../match/shadow.ts';
import type { RouteWarning } from '../service.ts';
import type { Fetch, Problem } from './discovery.ts';
import type { Features } from './model.ts';

/** How many issuers and URLs the routes of a namespace can make the controller fetch. */
const MOST_OF_NAMESPACE = 32;

/** A value of a feature on a route. Values with the same `id` need the same data. */
export interface Use<Value> {
  readonly route: PreparedRoute;
  readonly id: string;
  readonly value: Value;
}

/** The values of a feature on all targets of a route, enforced ones included. */
export function usesOf<Value>(
  route: PreparedRoute,
  valueOf: (features: Features) => Value | undefined,
  idOf: (value: Value) => string,
): readonly Use<Value>[] {
  const uses: Use<Value>[] = [];
  for (const own of route.features?.compiled ?? NONE) {
    for (const { features } of own ? [own, ...own.enforced] : NONE) {
      const value = valueOf(features);
      if (value !== undefined && !uses.some(({ id }) => id === idOf(value)))
        uses.push({ route, id: idOf(value), value });
    }
  }
  return uses;
}

/** A problem may have a result that stands in for the usual one. */
export type Failure<Result> = Problem & { readonly instead?: NoInfer<Result> };

type Reader<Value, Result> = (value: Value, fetch: Fetch) => Result | Problem | Failure<Result>;

const namespaceOf = ({ route }: Use<unknown>): string => route.route.origin.object.namespace;

/** What guards need from URLs. A source that is missing or broken closes only its own routes, with a warning. */
export class FetchedSources<Value, Result extends object> {
  readonly warnings: List<RouteWarning>;
  readonly #wanted: List<Use<Value>>;
  readonly #sourceOf: (use: Use<Value>) => string;
  readonly #readerOf: () => Reader<Value, Result>;
  readonly #noun: string;
  readonly #problems = new ListInput<Problem & { readonly id: string }>();
  #known: readonly (Problem & { readonly id: string })[] = NONE;
  #readers = new Map<string, Reader<Value, Result>>();

  /**
   * @param sourceOf What a use fetches. Several clients may have one issuer.
   * @param readerOf The reader of a source lives as long as routes use it, so it can remember what it has parsed.
   */
  constructor(
    uses: List<Use<Value>>,
    sourceOf: (use: Use<Value>) => string,
    readerOf: () => Reader<Value, Result>,
    { reason, noun } = { reason: 'IssuerUnavailable', noun: 'issuers' },
  ) {
    this.#noun = noun;
    this.#sourceOf = sourceOf;
    this.#readerOf = readerOf;
    this.#wanted = uses
      .unique((use) => `${namespaceOf(use)} ${use.id}`)
      .toSorted((a, b) => compareText(a.id, b.id));
    const problems = this.#problems.groupBy(({ id }) => id);
    this.warnings = uses.flatMap(({ id, route: { route } }) =>
      problems.get(id).map(({ problem }) => ({
        object: route.origin.object,
        reason,
        message: `${describeRoute(route)} answers 503: ${problem}`,
      })),
    );
  }

  /** Each render must call it, since only the URLs that a render asks for are kept up to date. */
  read(fetch: Fetch): readonly Result[] {
    const wanted = this.#wanted.toArray();
    const readers = new Map<string, Reader<Value, Result>>();
    for (const uses of Map.groupBy(wanted, namespaceOf).values()) {
      const bySource = Map.groupBy(uses, this.#sourceOf).values();
      for (const { id } of bySource.take(MOST_OF_NAMESPACE).toArray().flat())
        readers.set(id, this.#readers.get(id) ?? this.#readerOf());
    }
    this.#readers = readers;
    const [results, problems] = [[] as Result[], [] as (Problem & { readonly id: string })[]];
    for (const [id, value] of new Map(wanted.map((use) => [use.id, use.value]))) {
      const result: Result | Failure<Result> = readers.get(id)?.(value, fetch) ?? {
        problem: `its namespace has more than ${MOST_OF_NAMESPACE} ${this.#noun}`,
      };
      if ('problem' in result) {
        problems.push({ id, problem: result.problem });
        if (result.instead) results.push(result.instead);
      } else results.push(result);
    }
    this.#problems.set((this.#known = orEqual(problems, this.#known)));
    return results;
  }
}
