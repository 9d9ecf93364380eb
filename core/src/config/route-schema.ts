import { z } from 'zod';

export const description = z.string().exactOptional().describe('For readers.');

export const needs = z
  .record(z.string(), z.string())
  .exactOptional()
  .describe(
    "Texts by the name of a snippet or file. If an operator's copy of it lacks the text, a failure is only a note. With an empty text, a failure counts only where that snippet exists.",
  );

/** The fields of every assertion. */
export const common = { description, needs };

/** The value of an HTTP header. Line breaks are refused, because they would end the header. */
const headerText = z.string().regex(/^[^\r\n\0]*$/, 'a header is one line');
const headerName = z.string().regex(/^[!#$%&'*+.^_`|~\w-]+$/, 'expected the name of a header');

const request = z.strictObject({
  host: headerText.exactOptional().describe('The header Host. Without it the request has none.'),
  path: z
    .string()
    .regex(/^(?:\/[\x21-\x7e]*|\*)$/, 'expected a path that begins with "/", as it is sent')
    .describe('The path with its query, as it is sent.'),
  method: z
    .string()
    .regex(/^[A-Za-z]+$/, 'expected a method such as GET')
    .default('GET')
    .describe('The method.'),
  headers: z
    .record(headerName, z.union([headerText, z.array(headerText).min(1)]))
    .default({})
    .describe('Further headers: a text, or a list for a header that is sent several times.'),
  tls: z
    .union([
      z.literal(true),
      z.strictObject({
        sni: z
          .string()
          .regex(/^[\w.-]+$/, 'expected a host name')
          .refine((name) => !/^[\d.]+$/.test(name), 'an address is no server name')
          .exactOptional()
          .describe('The server name, if it is not the host.'),
      }),
    ])
    .exactOptional()
    .describe('`true`, or an object with `sni`, sends the request over TLS.'),
  bind: z
    .string()
    .min(1)
    .exactOptional()
    .describe(
      'Address of the listener, as `{% bind %}` of a template names it. Default: the listener for HTTP or for TLS.',
    ),
});

const expectation = z
  .strictObject({
    backend: z.string().min(1).exactOptional().describe('The backend that gets the request.'),
    redirect: z.string().min(1).exactOptional().describe('The header Location of the answer.'),
    status: z.int().min(100).max(599).exactOptional().describe('The status of the answer.'),
    served: z.boolean().exactOptional().describe('Whether the answer comes from a server.'),
    forwarded: z.string().min(1).exactOptional().describe('The path and query that the server gets.'),
    headers: z.record(headerName, headerText).exactOptional().describe('Headers of the answer.'),
  })
  .refine(
    (expect) => Object.keys(expect).length > 0,
    'expected a backend, a redirect or a status, or `served`, `forwarded` or `headers`',
  );

/** An assertion about the response of a real HAProxy. */
export const routes = z.strictObject({
  type: z.literal('routes'),
  ...common,
  request: request.describe('The request that is sent to a HAProxy with the rendered files.'),
  expect: expectation.describe('The expected answer. All given fields must match.'),
});
