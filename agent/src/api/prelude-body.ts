import type { Readable } from 'node:stream';
import { errorCodes } from 'fastify';
import { LIMITS, preludeSchema, type Prelude } from '../protocol/index.ts';

const LINE_END = 10;

/**
 * Parses the two JSON lines of an apply request. Passes the first (the runtime operations) to `begin` as soon as it arrives, and returns
 * the second (the complete request).
 */
export async function readAfterPrelude(
  body: Readable,
  begin: (prelude: Prelude) => Promise<void>,
): Promise<unknown> {
  let chunks: Buffer[] = [];
  let size = 0;
  let hasBegun = false;
  // Do not destroy the stream on an early exit, so that an error response can still be sent.
  for await (const chunk of body.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    size += chunk.byteLength;
    if (size > LIMITS.body) throw new errorCodes.FST_ERR_CTP_BODY_TOO_LARGE();
    const end = hasBegun ? -1 : chunk.indexOf(LINE_END);
    if (end !== -1) {
      // Ignore an invalid first line: the second line repeats its fields, and errors are reported for that one.
      const prelude = preludeSchema.safeParse(parse([...chunks, chunk.subarray(0, end)]));
      if (prelude.success) await begin(prelude.data);
      [hasBegun, chunks] = [true, []];
    }
    chunks.push(chunk.subarray(end + 1));
  }
  return parse(chunks);
}

function parse(chunks: readonly Buffer[]): unknown {
  try {
    return JSON.parse(Buffer.concat(chunks).toString());
  } catch {
    // Do not pass on the JSON parser's error: it may quote a private key from the request.
    throw Object.assign(new Error('expected two lines of JSON: a prelude and an apply'), { statusCode: 400 });
  }
}
