import { z } from 'zod';

/** Maximum length of each list in a query, and of the list of failing servers in the response. */
export const MOST_READINGS = 500;

const word = z.string().regex(/^[^\0-\x1f\x7f]{1,8000}$/);
const words = z.array(word).max(MOST_READINGS).default([]);

/** The body of `POST /v1/read`: a `WorkerQuery`. */
export const readQuerySchema = z.strictObject({
  lookups: z
    .array(z.strictObject({ map: word, key: word }))
    .max(MOST_READINGS)
    .default([]),
  backends: words,
  certificates: words,
  down: z.boolean().default(false),
});

const server = z.object({ backend: word, server: word });

/** The response to `POST /v1/read`: a `WorkerReading`. */
export const readAnswerSchema = z.object({
  values: z.array(z.string().nullable()).max(MOST_READINGS),
  servers: z.array(
    server.extend({ status: word, requests: z.number(), active: z.number(), errors: z.number() }),
  ),
  serials: z.array(word.nullable()).max(MOST_READINGS),
  down: z.array(server).max(MOST_READINGS),
});
