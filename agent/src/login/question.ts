import type { IncomingMessage } from 'node:http';
import { z } from 'zod';

/** A route's login, as the controller has written it into a secret map. */
const loginSchema = z.object({
  /** The start of the names of its cookies. */
  name: z.string(),
  /** That of its Secret. */
  namespace: z.string().default(''),
  /** In base64. The first one signs, all verify. */
  keys: z.array(z.string()).min(1),
  /** Members of the issuer's discovery document. */
  server: z.looseObject({ issuer: z.string() }),
  clientId: z.string(),
  clientSecret: z.string(),
  scope: z.string(),
  /** Seconds from the sign-in to the end of a session. */
  lifetime: z.number(),
  allowHosts: z.array(z.string()),
  allowAddresses: z.array(z.string()),
});
export type Login = z.output<typeof loginSchema>;

const headersSchema = z.object({
  'login-client': z
    .string()
    .transform((text) => loginSchema.parse(JSON.parse(Buffer.from(text, 'base64url').toString()))),
  'login-site': z.string(),
  'login-base': z.string(),
  'login-path': z.string(),
  'login-uri': z.string(),
  'login-navigates': z.enum(['true', 'false']),
  cookie: z.string().default(''),
});

/** What HAProxy asks about a request. It has all that the answer needs, so any pod can answer and the agent keeps no state. */
export interface Question {
  readonly login: Login;
  /** The scheme and the routed host. Cookies are valid only there. */
  readonly site: string;
  /** The same as the browser writes it, with a port. */
  readonly base: string;
  /** The start of the paths `callback` and `sign_out`. */
  readonly path: string;
  readonly uri: string;
  /** Whether a browser asks for a page, and so can follow to the issuer. */
  readonly navigates: boolean;
  readonly cookie: string;
}

export interface Answer {
  readonly status: number;
  readonly location?: string;
  readonly cookies?: readonly string[];
  readonly text?: string;
}

export function questionOf({ headers }: IncomingMessage): Question {
  const read = headersSchema.parse(headers);
  return {
    login: read['login-client'],
    site: read['login-site'],
    base: read['login-base'],
    path: read['login-path'],
    uri: read['login-uri'],
    navigates: read['login-navigates'] === 'true',
    cookie: read.cookie,
  };
}
