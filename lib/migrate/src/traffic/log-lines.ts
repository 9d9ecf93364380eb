import { open } from 'node:fs/promises';
import { pipeline, type Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { isJsonObject, Refused } from '@haptic/core/contract';
import { escapeRegex } from '@haptic/ingress';
import { textOf } from '../fields.ts';

/** The variables of nginx in one line of a log. */
export type Logged = Readonly<Record<string, string | undefined>>;

export const USUAL_LOG =
  '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent" $request_length $request_time [$proxy_upstream_name] [$proxy_alternative_upstream_name] $upstream_addr $upstream_response_length $upstream_response_time $upstream_status $req_id';

/** No line of a request is longer, and a file without line breaks must not fill the memory. */
const LONGEST_LINE = 65_536;

/** What people call the variables in JSON. It holds for the keys that the format of the installation does not have. */
const USUAL_KEYS: Readonly<Record<string, string>> = {
  vhost: 'host',
  http_host: 'host',
  server_name: 'host',
  method: 'request_method',
  requestMethod: 'request_method',
  path: 'uri',
  url: 'request_uri',
  requestUrl: 'request_uri',
  request_query: 'args',
  query_string: 'args',
  status_code: 'status',
  client_ip: 'remote_addr',
  remote_ip: 'remote_addr',
  remoteIp: 'remote_addr',
  proxy_protocol_addr: 'remote_addr',
  upstream_name: 'proxy_upstream_name',
  http_referrer: 'http_referer',
  referer: 'http_referer',
  referrer: 'http_referer',
  user_agent: 'http_user_agent',
  userAgent: 'http_user_agent',
};
const usualName = (key: string): string => (Object.hasOwn(USUAL_KEYS, key) ? USUAL_KEYS[key]! : key);

/** The lines of a file, some at a time. `-` is the standard input, and `.gz` is unpacked. @throws Refused */
export async function* linesOf(file: string, signal: AbortSignal): AsyncGenerator<string[]> {
  try {
    const bytes: Readable = file === '-' ? process.stdin : (await open(file)).createReadStream();
    // An error of either stream ends the loop below.
    const stream = file.endsWith('.gz') ? pipeline(bytes, createGunzip(), () => undefined) : bytes;
    let rest = '';
    for await (const chunk of stream) {
      signal.throwIfAborted();
      const lines = (rest + (chunk as Buffer).toString('latin1')).split('\n');
      rest = lines.pop()!.slice(0, LONGEST_LINE);
      yield lines;
    }
    yield [rest];
  } catch (error) {
    signal.throwIfAborted();
    throw new Refused([{ where: file, message: `--access-log: ${(error as Error).message}` }]);
  }
}

/** Reads lines in the format of the installation, in the default one, and in JSON. Text before a line, such as a time, is skipped. */
export function lineReader(format: string): (line: string) => Logged | undefined {
  const patterns = [...new Set([format, USUAL_LOG])].filter((one) => !one.startsWith('{')).map(patternOf);
  const named = format.matchAll(/"([^"]+)"\s*:\s*"?(?:\$host)?\$\{?(\w+)\}?"?\s*[,}]/g);
  const variables = new Map(named.map(([, key, variable]) => [key!, usualName(variable!)]));
  const read = (line: string): Logged | undefined => {
    const start = line.trimEnd().endsWith('}') ? line.indexOf('{') : -1;
    const fields = start === -1 ? undefined : fromJson(line.slice(start), variables);
    // The log files of Docker wrap each line.
    if (fields) return fields['log'] && !fields['status'] ? read(fields['log']) : fields;
    for (const pattern of patterns) {
      const found = pattern.exec(line)?.groups;
      if (found) return found;
    }
    return undefined;
  };
  return read;
}

function patternOf(format: string): RegExp {
  const parts = format.split(/\$\{?(\w+)\}?/);
  const seen = new Set<string>();
  const source = parts.map((part, index) => {
    if (index % 2 === 0) return escapeRegex(part);
    const next = parts[index + 1]![0] ?? ' ';
    const one = `[^${next.replace(/[\\\]^]/, '\\$&')}]*`;
    // Several tries are listed with commas, and internal redirects with colons.
    const value = part.startsWith('upstream_') && next === ' ' ? '[^ ]*(?:(?:(?<=,) | : )[^ ]+)*' : one;
    const name = usualName(part);
    return seen.has(name) || /^\d/.test(name) ? value : (seen.add(name), `(?<${name}>${value})`);
  });
  return new RegExp(`(?:^| )${source.join('')}`);
}

function fromJson(text: string, variables: ReadonlyMap<string, string>): Logged | undefined {
  const fields: Record<string, string> = Object.create(null);
  const take = (object: unknown): void => {
    if (!isJsonObject(object)) return;
    for (const key in object) {
      const value = object[key];
      if (typeof value === 'object') take(value);
      else fields[variables.get(key) ?? usualName(key)] ||= textOf(value);
    }
  };
  try {
    // Without log-format-escape-json, nginx writes escapes that JSON does not have.
    take(JSON.parse(text.includes('\\x') ? text.replaceAll(/(?<!\\)\\x/g, '\\u00') : text));
    return fields;
  } catch {
    return undefined;
  }
}
