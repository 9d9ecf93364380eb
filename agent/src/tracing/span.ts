import { unescape } from 'node:querystring';
import type { RouteLabels } from '../traffic/labels-file.ts';
import { NONE, type TrafficRecord } from '../traffic/record.ts';
import { methodIndex, METHODS } from '../traffic/methods.ts';

/** A message of OTLP in its JSON form. */
export type Message = {
  readonly [field: string]: string | number | Message | readonly Message[] | undefined;
};

const SERVER = 2;
const ERROR = 2;
/** The snippet "base-trace-decision" of the library "base" writes these fields. */
const SPAN =
  /^([\da-f]{32}),([\da-f]{16}),([\da-f]{16})?,(\d{1,17}),([^,]*),([01]),([^,]*),([^,]*),([^,]*),([^,]*)$/;

/** Leaves out the attributes without a value. */
export function attributes(values: Readonly<Record<string, string | number | undefined>>): Message[] {
  const list: Message[] = [];
  for (const key in values) {
    const value = values[key];
    if (value === undefined || value === '') continue;
    list.push({ key, value: typeof value === 'number' ? { intValue: value } : { stringValue: value } });
  }
  return list;
}

/** The span of a sampled request, by the semantic conventions for HTTP servers. Undefined if the record is damaged. */
export function spanOf(record: TrafficRecord, route: RouteLabels | undefined): Message | undefined {
  const found = SPAN.exec(record.span);
  if (found === null) return undefined;
  const [, traceId, spanId, parentSpanId, startUs, client, isTls, version, host, path, userAgent] = found;
  const { status, reason } = record;
  const method = METHODS[methodIndex(record.method)]!;
  const isKnown = method !== 'other';
  return {
    traceId,
    spanId,
    parentSpanId,
    name: `${isKnown ? method : 'HTTP'} ${route?.path ?? ''}`.trim(),
    kind: SERVER,
    startTimeUnixNano: `${startUs}000`,
    endTimeUnixNano: `${Number(startUs) + (record.total > 0 ? Math.round(record.total) : 0) * 1000}000`,
    attributes: attributes({
      'http.request.method': isKnown ? method : '_OTHER',
      'http.request.method_original': isKnown ? undefined : record.method,
      'http.route': route?.path,
      'http.response.status_code': reason === 'client-closed' ? undefined : status,
      'http.request.size': Math.round(record.received),
      'http.response.size': Math.round(record.sent),
      'url.scheme': isTls === '1' ? 'https' : 'http',
      'url.path': unescape(path!),
      'server.address': unescape(host!),
      'client.address': client,
      'network.protocol.version': version!.replace(/^([23])\.0$/, '$1'),
      'user_agent.original': unescape(userAgent!),
      'error.type': status >= 500 ? `${status}` : undefined,
      'rpc.grpc.status_code': record.grpcStatus === NONE ? undefined : Math.trunc(+record.grpcStatus) || 0,
      'haptic.route.kind': route?.kind,
      'haptic.route.namespace': route?.namespace,
      'haptic.route.name': route?.name,
      'haptic.route.service': route?.service,
      'haptic.reason': reason,
    }),
    status: status >= 500 ? { code: ERROR } : undefined,
  };
}
