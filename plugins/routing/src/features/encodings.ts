import { backendName } from '../backends/backend.ts';
import { callOf, serverName } from './callee.ts';
import type { Callee } from './model.ts';

// Forms in which Lua reads values that several features have.

/** For a feature whose value is a field of the route's map value. */
export const notInProgram = (): undefined => undefined;

export function setOf(statuses: readonly number[]): ReadonlySet<string> {
  return new Set(statuses.map(String).sort());
}

export function encodedCallee(callee: Callee): object {
  const call = callOf(callee);
  const external = call?.external && { external: { ...call.external, name: serverName(call) } };
  return { ...call, ...external, backend: call?.backend && backendName(call.backend) };
}

/** For a feature of which a route has only one value. */
export const enforcedWins = <T>(enforced: T): T => enforced;
