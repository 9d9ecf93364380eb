import { coveringTables, type SourcePort } from '@haptic/routing';
import type { RouteRow } from '../route-row.ts';
import { streamRow, streamRows } from '../streams.ts';
import type { Entrance } from './listener.ts';
import { handshake, tlsEntry } from './tls.ts';
import type { Ending, Trace } from './trace.ts';

const STREAMS = 'gateway-streams';

const closed = (text: string): readonly Ending[] => [{ percent: 100, text }];

/** Traces the steps before HTTP, such as the TLS handshake. Undefined if HAProxy goes on to read a request. */
export function connection(
  trace: Trace,
  { portKey, source, crtList }: Entrance,
): readonly Ending[] | undefined {
  const row = source ? streamOf(trace, source) : passedThrough(trace, portKey);
  if (row !== undefined)
    return row.targets.length === 0
      ? closed('the route has no backend')
      : row.targets.map(({ to, percent, backend, ready }) =>
          backend === undefined || ready === 0
            ? { percent, text: `the route has no ready endpoint (${to})` }
            : { percent, backend, service: to, text: `the whole connection goes to Service ${to}` },
        );
  if (
    source !== undefined &&
    source.transport !== 'http' &&
    (crtList === undefined || isDropped(trace, portKey))
  )
    return closed('no route of this port takes the connection');
  if (crtList !== undefined) handshake(trace, crtList);
  if (source?.needsClientCertificate)
    trace.doubts.add('the handshake fails without a valid client certificate');
  return undefined;
}

/** Whether a port that routes by SNI closes the connection because no listener matches the server name. */
function isDropped({ served, sni }: Trace, portKey: string): boolean {
  if (!served.map(STREAMS)?.entries.some(([key]) => key.startsWith(`${portKey}/`))) return false;
  const [next = '-'] = coveringTables(portKey, { kind: 'exact', name: sni }).flatMap(
    (key) => served.lookup(STREAMS, key)?.value ?? [],
  );
  return !next.includes('-https=');
}

function streamOf(trace: Trace, port: SourcePort): RouteRow | undefined {
  const { served, sni } = trace;
  for (const key of coveringTables(port.portKey, { kind: 'exact', name: sni })) {
    const stream = port.streams.find(({ host }) => coveringTables(port.portKey, host)[0] === key);
    if (stream !== undefined) {
      const row = streamRow(served, port, stream);
      trace.objects.push(stream.object);
      trace.step(
        'rule',
        `${row.host} ${row.path}`,
        trace.lookup(STREAMS, key),
        served.describe(stream.object),
      );
      return row;
    }
    if (served.lookup(STREAMS, key) !== undefined) break;
  }
  return undefined;
}

function passedThrough(trace: Trace, portKey: string): RouteRow | undefined {
  const entry = trace.isSecure ? tlsEntry(trace, portKey, trace.sni) : undefined;
  if (!entry?.value.startsWith('passthrough|')) return undefined;
  trace.step('tls', `connections for ${trace.sni} are passed through without being decrypted`, entry);
  return streamRows(trace.served).findLast(({ host }) => host === entry.key.replace('~', '*'));
}
