import * as fc from 'fast-check';
import type { Conversation, Exchange, Fields, Message } from './exchange.ts';

const joined = (piece: fc.Arbitrary<string>, maxLength: number) =>
  fc.array(piece, { maxLength }).map((all) => all.join(''));

const escape = fc
  .tuple(fc.integer({ min: 1, max: 255 }), fc.boolean())
  .map(([code, isUpper]) => [`%${code.toString(16).padStart(2, '0')}`, isUpper] as const)
  .map(([text, isUpper]) => (isUpper ? text.toUpperCase() : text));
const piece = fc.oneof(
  escape,
  fc.constantFrom(...'aZ0-_~!$&\'()*+,;=:@[]{}|^`"<>\\'.split('')),
  fc.constantFrom('.', '%2e', '%2F', '%2f', '%7e', '%41', '%25', '%252F', '%c3%a9', '%20', 'shop'),
);
const segment = fc.oneof(
  { weight: 9, arbitrary: joined(piece, 4) },
  fc.constantFrom('.', '..', '%2e', '.%2E', '%2e%2e', '...'),
);
const query = joined(
  fc.oneof(piece, fc.constantFrom('?', '/', '/../', '//', '%', '%zz', '%00', '&a=', '+')),
  12,
);
// The leading segments keep ".." below the root.
const target = fc
  .tuple(fc.array(segment, { maxLength: 4 }), fc.option(query, { freq: 3 }))
  .map(([segments, text]) => `/a/b/c/d/e/f/${segments.join('/')}${text === null ? '' : `?${text}`}`);

const value = fc.oneof(
  {
    weight: 8,
    arbitrary: joined(fc.constantFrom(...'aZ0 ,;="\\%/:\t\xe9'.split('')), 12).map((text) => text.trim()),
  },
  fc.integer({ min: 3000, max: 8000 }).map((length) => 'Ab'.repeat(length / 2)),
);

function fields(names: readonly string[], single: readonly string[]): fc.Arbitrary<Fields> {
  const field = (from: readonly string[]) => fc.tuple(fc.constantFrom(...from), value);
  return fc
    .tuple(
      fc.array(field(names), { maxLength: 6 }),
      fc.uniqueArray(field(single), { maxLength: 3, selector: ([name]) => name }),
    )
    .map((lists) => lists.flat())
    .filter((all) => all.filter(([, text]) => text.length > 100).length <= 3);
}

const requestFields = fields(
  [
    'accept',
    'X-Trace',
    'x-trace',
    'via',
    'cache-control',
    'x_under',
    'x.dot',
    'x-haptic-backend',
    'x-forwarded-for',
  ],
  [
    'authorization',
    'referer',
    'user-agent',
    'proxy',
    'x-real-ip',
    'x-request-id',
    'x-forwarded-proto',
    'x-forwarded-host',
    'x-original-forwarded-for',
  ],
);
const responseFields = fields(
  ['set-cookie', 'X-Trace', 'link', 'vary', 'x_under'],
  ['etag', 'content-language', 'content-disposition'],
);

/** Lengths around the limit, if there is one. */
function length(limit: number): fc.Arbitrary<number> {
  return fc.oneof(
    fc.integer({ min: 1, max: 300 }),
    fc.integer({ min: 1, max: 70_000 }),
    fc.constantFrom(limit || 1, limit + 1),
  );
}

function message(headers: fc.Arbitrary<Fields>, limit: number): fc.Arbitrary<Message> {
  return fc.record({
    headers,
    parts: fc.array(length(limit), { maxLength: 3 }),
    declaresLength: fc.boolean(),
  });
}

const protocol = fc.constantFrom('HTTP/1.1', 'HTTP/2');

export function exchanges(host: string, limit: number): fc.Arbitrary<Exchange> {
  return fc.record({
    protocol,
    host: fc.constant(host),
    method: fc.constantFrom('GET', 'POST', 'PUT', 'DELETE', 'PATCH', 'OPTIONS', 'PROPFIND'),
    target,
    request: message(requestFields, limit),
    response: fc
      .tuple(message(responseFields, 0), fc.constantFrom(200, 201, 302, 404, 418, 500, 503))
      .map(([response, status]) => ({ ...response, status })),
  });
}

export function conversations(host: string, limit: number): fc.Arbitrary<Conversation> {
  const messages = fc.array(fc.oneof(fc.integer({ min: 1, max: 300 }), length(limit)), {
    minLength: 1,
    maxLength: 6,
  });
  return fc.record({
    protocol: fc.constant('HTTP/2'),
    host: fc.constant(host),
    type: fc.constant('application/grpc'),
    // If a refused first message arrives in parts, the server's answer races with the 413.
    messages: messages.filter(([first]) => first! <= Math.max(limit || Infinity, 10_000)),
  });
}
