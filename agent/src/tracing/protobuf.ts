import type { Message } from './span.ts';

type Kind = 'text' | 'hex' | 'varint' | 'fixed64' | 'message';

/** The fields of OTLP's ExportTraceServiceRequest that spans use. Only `attributes` has two numbers: 1 in a resource, 9 in a span. */
const FIELDS: Readonly<Record<string, readonly [number, Kind]>> = {
  resourceSpans: [1, 'message'],
  resource: [1, 'message'],
  scopeSpans: [2, 'message'],
  scope: [1, 'message'],
  spans: [2, 'message'],
  traceId: [1, 'hex'],
  spanId: [2, 'hex'],
  parentSpanId: [4, 'hex'],
  name: [5, 'text'],
  kind: [6, 'varint'],
  startTimeUnixNano: [7, 'fixed64'],
  endTimeUnixNano: [8, 'fixed64'],
  attributes: [9, 'message'],
  status: [15, 'message'],
  code: [3, 'varint'],
  key: [1, 'text'],
  value: [2, 'message'],
  stringValue: [1, 'text'],
  intValue: [3, 'varint'],
};
/** Fields with another number in these messages. */
const FIRST_FIELD: Readonly<Record<string, string>> = { resource: 'attributes', scope: 'name' };

/** The bytes of a message as a text with one character for each: joining texts needs no buffer for each nested message. */
export function protobuf(message: Message, parent = ''): string {
  let bytes = '';
  for (const name in message) {
    const value = message[name];
    if (value === undefined) continue;
    const field = FIELDS[name]!;
    const number = FIRST_FIELD[parent] === name ? 1 : field[0];
    if (!Array.isArray(value)) bytes += encoded(number, field[1], value as string | number | Message, name);
    else for (const item of value as readonly Message[]) bytes += encoded(number, field[1], item, name);
  }
  return bytes;
}

function encoded(number: number, kind: Kind, value: string | number | Message, name: string): string {
  if (kind === 'message') return delimited(number, protobuf(value as Message, name));
  if (kind === 'varint') return varint(number << 3) + varint(Math.max(0, value as number));
  const text = value as string;
  if (kind === 'text')
    return delimited(number, /^[ -~]*$/.test(text) ? text : Buffer.from(text).toString('latin1'));
  if (kind === 'hex') return delimited(number, Buffer.from(text, 'hex').toString('latin1'));
  const eight = Buffer.allocUnsafe(8);
  eight.writeBigUInt64LE(BigInt.asUintN(64, BigInt(text)));
  return varint((number << 3) | 1) + eight.toString('latin1');
}

export function delimited(number: number, bytes: string): string {
  return varint((number << 3) | 2) + varint(bytes.length) + bytes;
}

function varint(value: number): string {
  if (value < 128) return String.fromCharCode(value);
  return String.fromCharCode(128 + (value % 128)) + varint(Math.floor(value / 128));
}
