import { describeRef, filePath } from '@haptic/core/contract';
import { coveringTables, type SourcePort, type StreamRoute } from '@haptic/routing';
import type { RouteRow } from './route-row.ts';
import type { Served } from './served.ts';

/** Rows for layer 4 routes and TLS passthrough hosts. Their path column shows the protocol. */
export function streamRows(served: Served): readonly RouteRow[] {
  return [
    ...served.ports.flatMap((port) => port.streams.map((stream) => streamRow(served, port, stream))),
    ...passedThrough(served),
  ];
}

const PLAIN = { conditions: [], features: [], rule: 0 };

export function streamRow(
  served: Served,
  port: SourcePort,
  { host, object, targets }: StreamRoute,
): RouteRow {
  const total = targets.reduce((sum, { weight }) => sum + weight, 0);
  return {
    ...PLAIN,
    listener: port.portKey,
    host: coveringTables('', host)[0]!.slice(1),
    path: `(${port.transport} ${port.numbers[0]})`,
    object: describeRef(object),
    targets: targets
      .filter(({ weight }) => weight > 0)
      .map(({ weight, backend, name }) => ({
        to: backend ? `${backend.namespace}/${backend.service}:${backend.port}` : 'closed',
        percent: Math.round((1000 * weight) / total) / 10,
        ...(name && served.readiness(name)),
      })),
  };
}

function passedThrough(served: Served): readonly RouteRow[] {
  return (served.map('tls-hosts')?.entries ?? []).flatMap(([host, value], index) => {
    const [mode, name = ''] = value.split('|');
    if (mode !== 'passthrough') return [];
    const [, namespace, service, port] = /^([^_]+)_([^_]+)_(\d+)/.exec(name) ?? [];
    const target =
      port === undefined
        ? { to: 'closed' }
        : { to: `${namespace}/${service}:${port}`, ...served.readiness(name) };
    const objects = served.rendered.locate(filePath('map', 'tls-hosts'), index + 1)?.objects ?? [];
    return {
      ...PLAIN,
      listener: 'tls',
      host: host.replace('~', '*'),
      path: '(tls passthrough)',
      object: objects.map(describeRef).join(', '),
      targets: [{ ...target, percent: 100 }],
    };
  });
}
