import type { RouteExpectation, RouteRequest } from '../contract/config.ts';
import { didYouMean } from '../contract/nearest.ts';
import type { ProbeAnswer } from '../contract/traffic-probe.ts';

/** Default ports of requests without `bind`. */
const USUAL = { plain: ':80', tls: ':443' } as const;

/** The index of the bind address to send a test request to, or an error message. */
export function chooseBind(
  addresses: readonly string[],
  { bind, tls }: RouteRequest,
): number | { readonly problem: string } {
  if (bind !== undefined) {
    const index = addresses.indexOf(bind);
    if (index !== -1) return index;
    return {
      problem: `HAProxy does not listen on "${bind}" but on ${addresses.join(', ')}${didYouMean(bind, addresses)}`,
    };
  }
  if (addresses.length === 1) return 0;
  const usual = tls === undefined ? USUAL.plain : USUAL.tls;
  const found = addresses.flatMap((address, index) => (address.endsWith(usual) ? [index] : []));
  if (found.length === 1) return found[0]!;
  // If several bind addresses have this port, prefer the IPv4 wildcard address.
  const usualOnes = found.filter((index) => [usual, `*${usual}`].includes(addresses[index]!));
  if (usualOnes.length === 1) return usualOnes[0]!;
  const some = found.length === 0 ? 'none of them ends' : `${found.length} of them end`;
  return {
    problem: `HAProxy listens on ${addresses.join(', ')}, and ${some} with "${usual}": say which with "bind"`,
  };
}

export function describeRequest({ method, host = '', path, tls }: RouteRequest): string {
  return `${method} ${tls === undefined ? 'http' : 'https'}://${host}${path}`;
}

function describeAnswer({ status, location, backends }: ProbeAnswer): string {
  const who = backends.length === 0 ? 'no backend' : `backend ${backends.join(' and ')}`;
  if (status === undefined) return `there was no answer, and ${who} took it`;
  return `${who} answered ${status}${location === undefined ? '' : `, Location: ${location}`}`;
}

/** The difference between an answer and the expectation; undefined without one. */
export function answerFailure(
  request: RouteRequest,
  expect: RouteExpectation,
  answer: ProbeAnswer,
  known: readonly string[],
): string | undefined {
  const missed: string[] = [];
  const { backend, redirect, status, served, forwarded, headers = {} } = expect;
  if (backend !== undefined && !answer.backends.includes(backend)) {
    const unknown = known.includes(backend) ? '' : `, which does not exist${didYouMean(backend, known)}`;
    missed.push(`backend ${backend}${unknown}`);
  }
  if (status !== undefined && answer.status !== status) missed.push(`status ${status}`);
  if (redirect !== undefined && answer.location !== redirect) missed.push(`Location: ${redirect}`);
  if (served !== undefined && served !== (answer.forwarded !== undefined))
    missed.push(served ? 'the answer of a server' : 'no answer of a server');
  if (forwarded !== undefined && answer.forwarded !== forwarded)
    missed.push(`that the server gets ${forwarded} (it got ${answer.forwarded ?? 'nothing'})`);
  for (const [name, value] of Object.entries(headers)) {
    const actual = answer.headers?.[name.toLowerCase()];
    if (actual !== value) missed.push(`${name}: ${value} (it is ${actual ?? 'missing'})`);
  }
  if (missed.length === 0) return undefined;
  return `${describeRequest(request)}: ${describeAnswer(answer)}; expected ${missed.join(' and ')}`;
}
