import type { Input, List } from '@haptic/collections';
import { coveringKeys, hostKey, type Shadowed } from '@haptic/routing';
import { compareAge, namespaceOf } from '../api/common.ts';
import type { Stream } from './stream-rule.ts';

/** The key of a stream in gateway-streams.map. */
export function streamKey({ portKey, listener, host }: Stream): string {
  return `${portKey}${listener.terminatesTls ? '-tls' : ''}/${hostKey(host)}`;
}

const byAge = (a: Stream, b: Stream): number => compareAge(a.object, b.object);
const depth = ({ declared }: Stream): number => coveringKeys(declared).length;

/**
 * The TCP, TLS and UDP routes that get traffic, and the reports of the others. A namespace keeps its oldest ones up to the budget; HTTP
 * routes are counted separately. Of those for one port and host, the one with the most specific hostname wins, then the oldest.
 */
export function streamWinners(
  all: List<Stream>,
  budget: Input<number>,
): { readonly winners: List<Stream>; readonly shadowed: List<Shadowed> } {
  const beyond = all
    .when(() => budget.value < Infinity)
    .groupBy(({ object }) => namespaceOf(object))
    .flatMap((streams) => (streams.length > budget.value ? streams.toSorted(byAge).slice(budget.value) : []));
  const refused = beyond.groupBy((stream) => stream);
  const contests = all
    .filter((stream) => budget.value === Infinity || !refused.has(stream))
    .groupBy((stream) => `${stream.listener.transport} ${streamKey(stream)}`)
    .map((rivals) => rivals.toSorted((a, b) => depth(b) - depth(a) || byAge(a, b)));
  return {
    winners: contests.map(([first]) => first),
    shadowed: beyond.map((stream) => beyondBudget(stream, budget.value)).concat(contests.flatMap(losers)),
  };
}

function beyondBudget({ origin }: Stream, limit: number): Shadowed {
  const message = `the namespace may have ${limit} routes for connections (controller.budgets.routes), and older ones use them`;
  return { origin, reason: 'BudgetExceeded', message };
}

function losers([winner, ...others]: readonly Stream[]): readonly Shadowed[] {
  const { kind, namespace, name } = winner!.origin.object;
  return others
    .filter(({ object }) => object !== winner!.object)
    .map(({ origin, listener }) => ({
      origin,
      reason: 'RouteShadowed',
      by: winner!.origin,
      message: `${kind} ${namespace}/${name} takes precedence on the listener ${listener.name}`,
    }));
}
