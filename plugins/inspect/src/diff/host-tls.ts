import { coveringTables, type Route } from '@haptic/routing';
import type { Served } from '../served.ts';

/** Returns a function that describes how the TLS settings of a route's host change, such as client certificates or passthrough. */
export function hostTlsChanges(before: Served, after: Served): (route: Route) => readonly string[] {
  const [old, next] = [entriesOf(before), entriesOf(after)];
  // Exclude the ports of Gateways, which have their own TLS settings.
  const ofSources = new Set(after.ports.map(({ portKey }) => portKey));
  return ({ host, listener }) => {
    const key = coveringTables('', host)[0]!.slice(1);
    const [from, to] = [old.get(key), next.get(key)];
    if (from === to || ofSources.has(listener.portKey)) return [];
    const [had, has] = [modeOf(from), modeOf(to)];
    return [had === has ? 'the TLS options of the host change' : `${had} → ${has}`];
  };
}

function entriesOf(served: Served): ReadonlyMap<string, string> {
  return new Map(served.map('tls-hosts')?.entries.map(([key, value]) => [key, value] as const));
}

const MODES: Readonly<Record<string, string>> = {
  passthrough: 'TLS passed through',
  required: 'client certificate required',
  optional: 'client certificate optional',
  any: 'any client certificate accepted',
  closed: 'all clients refused',
};

function modeOf(entry = ''): string {
  return MODES[entry.split('|')[0]!] ?? 'no client certificate';
}
