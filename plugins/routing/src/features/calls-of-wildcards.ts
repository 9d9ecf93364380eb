import { hostKey, type HostPattern } from '../model/host.ts';
import { callOf, type Call } from './callee.ts';
import type { Features } from './model.ts';
import { registeredFeatures } from './registry.ts';

/** Whether the request's host names the server of a call. On a route for many hosts, clients could then choose that server. */
export function goesToRequestHost({ external, hosts }: Call): boolean {
  return typeof external?.name === 'object' && hosts === undefined;
}

/** Valid features whose calls to the request's host go to the routes of the pattern instead, enforced features included. */
export function callingWithin(features: Features, pattern: HostPattern): Features {
  const { enforced, ...own } = features;
  const changed = registeredFeatures()
    .entriesOf(own)
    .flatMap(([{ name, calls }, value]) => {
      const callees = (calls?.(value) ?? [])
        .map(({ to }) => to)
        .filter((to) => goesToRequestHost(callOf(to)!));
      return callees.length === 0 ? [] : [[name, marked(value, callees, hostKey(pattern))] as const];
    });
  return {
    ...own,
    ...Object.fromEntries(changed),
    ...(enforced && { enforced: enforced.map((scope) => callingWithin(scope, pattern)) }),
  };
}

function marked(value: unknown, callees: readonly object[], hosts: string): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (callees.includes(value)) return { ...value, hosts };
  if (Array.isArray(value)) return value.map((item) => marked(item, callees, hosts));
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, marked(item, callees, hosts)]));
}
