import { perObject } from '@haptic/collections';
import { coveringKeys, hostKey, type HostPattern } from '@haptic/routing';
import type { Port } from './gateway.ts';
import type { GatewayListener } from './listener.ts';

/** The hosts that both patterns match; undefined if there are none. */
export function intersection(a: HostPattern, b: HostPattern): HostPattern | undefined {
  if (coveringKeys(a).includes(hostKey(b))) return a;
  return coveringKeys(b).includes(hostKey(a)) ? b : undefined;
}

/** The most specific listener of a port for these hosts. No other listener gets their traffic. */
export function listenerFor({ listeners }: Port, host: HostPattern): GatewayListener | undefined {
  return listeners.get(coveringKeys(host).find((key) => listeners.has(key)) ?? '');
}

/** The listeners of a port whose hosts intersect with those of another one. */
export const overlapping = perObject(({ listeners }: Port): ReadonlySet<GatewayListener> => {
  const found = new Set<GatewayListener>();
  if (listeners.values().every(({ hostname }) => hostname.kind === 'exact')) return found;
  for (const listener of listeners.values()) {
    for (const key of coveringKeys(listener.hostname).slice(1)) {
      const wider = listeners.get(key);
      if (wider) found.add(wider).add(listener);
    }
  }
  return found;
});
