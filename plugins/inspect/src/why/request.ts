import { Refused, z } from '@haptic/core/contract';
import { readCurl, type Written } from './curl.ts';
import { shellWords } from './shell-words.ts';

const TOKEN = /^[!#$%&'*+.^_`|~\w-]{1,256}$/;
const name = z.string().regex(/^[\x21-\x7e]{0,261}$/, 'expected a host name');

/** A request as it arrives at HAProxy. */
export const requestSchema = z.object({
  scheme: z.enum(['http', 'https']),
  port: z.int().min(1).max(65_535),
  /** The server name of the TLS handshake; empty for none. */
  sni: name,
  /** The header Host. */
  host: name,
  method: z.string().regex(TOKEN, 'expected a method such as GET'),
  /** Path and query. */
  target: z.string().regex(/^\/[\x21-\x7e]{0,3999}$/, 'expected a path and query of at most 4000 characters'),
  headers: z
    .array(
      z.tuple([
        z.string().regex(TOKEN, 'expected the name of a header'),
        z.string().regex(/^[^\0\r\n]{0,16000}$/, 'expected one line'),
      ]),
    )
    .max(200),
  /** Selects a listener by the name that `haptic routes` shows, such as `i80`, if several match the scheme and port. */
  listener: name.optional(),
  /** Whether the client shows a valid certificate. */
  clientCertificate: z.boolean().optional(),
});
export type HttpRequest = z.output<typeof requestSchema>;

export interface RequestOptions extends Partial<Omit<Written, 'url'>> {
  readonly sni?: string | undefined;
  readonly listener?: string | undefined;
}

/** Reads a URL, or a curl command as one word or as several. The path stays as it is written. @throws Refused */
export function parseRequest(args: readonly string[], options: RequestOptions = {}): HttpRequest {
  const written = readWords(args);
  const [, scheme = 'http', authority = '', rest = ''] = /^(?:(\w+):\/\/)?([^/?#]*)([^#]*)/.exec(
    written.url,
  )!;
  const url = URL.parse(`${scheme}://${authority}`);
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new Refused('expected a URL such as https://shop.example/cart, or a curl command');
  const headers = [...written.headers, ...(options.headers ?? [])].map(readHeader);
  const isSecure = url.protocol === 'https:';
  const isAddress = /^[\d.]+$|^\[/.test(url.hostname);
  return {
    scheme: isSecure ? 'https' : 'http',
    port: Number(url.port || (isSecure ? 443 : 80)),
    sni: options.sni ?? (isAddress ? '' : url.hostname),
    host: headers.find(([header]) => header === 'host')?.[1] ?? url.host,
    method: options.method ?? written.method ?? 'GET',
    target: (rest.startsWith('/') ? rest : `/${rest}`)
      .toWellFormed()
      .replaceAll(/[^\x21-\x7e]/gu, encodeURIComponent),
    headers: headers.filter(([header]) => header !== 'host'),
    listener: options.listener,
    clientCertificate: options.clientCertificate ?? written.clientCertificate,
  };
}

function readWords(args: readonly string[]): Written {
  const first = (args[0] ?? '').trim().replace(/^\$ /, '');
  if (/^curl(?:\s|$)/.test(first)) return readCurl([...shellWords(first), ...args.slice(1)].slice(1));
  if (args.length > 1) throw new Refused(`expected one URL, found ${args.length} arguments`);
  return { url: first, headers: [] };
}

function readHeader(text: string): [string, string] {
  const [header = '', value] = text.split(/:(.*)/s);
  if (value === undefined || !TOKEN.test(header)) throw new Refused('expected each header as "Name: value"');
  return [header.toLowerCase(), value.trim()];
}
