import { isIP } from 'node:net';
import type { Logged } from './log-lines.ts';

/** A request of the log. What the format lacks is undefined. */
export interface LoggedRequest {
  readonly method: string;
  readonly path: string;
  /** Whether the path is `$uri`, which nginx has decoded and may have rewritten. */
  readonly isDerived: boolean;
  readonly query: string | undefined;
  readonly host: string | undefined;
  readonly scheme: string | undefined;
  readonly client: string | undefined;
  readonly status: number;
  /** `namespace-service-port` of the location; empty if there was none. */
  readonly upstream: string | undefined;
  /** Whether a pod was asked. */
  readonly wasForwarded: boolean | undefined;
  /** Whether nginx went on to another location, such as that of an error page. */
  readonly wasRedirected: boolean;
  readonly header: (name: string) => string | undefined;
}

const plain = (value: string | undefined): string | undefined => (value === '-' ? '' : value);
const percent = (text: string): string =>
  `%${text.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;

const escaped = (path: string): string =>
  /[^!-[\]-~]/.test(path) ? path.replaceAll('\\x', '%').replaceAll(/[^!-~]/g, percent) : path;

/** Undefined if the line has no method, path and status. */
export function requestOf(fields: Logged): LoggedRequest | undefined {
  const [first, written] = fields['request']?.split(' ', 2) ?? [];
  const method = fields['request_method'] ?? first ?? 'GET';
  const sent = written ?? fields['request_uri'];
  const [, authority, target = ''] = /^(?:https?:\/\/)?([^/]*)(.*)$/s.exec(sent ?? fields['uri'] ?? '')!;
  const status = Number(fields['status']);
  if (target === '' || !/^[A-Z-]{1,20}$/.test(method) || !(status >= 100 && status < 600)) return undefined;
  const mark = target.indexOf('?');
  const [path, query] =
    mark === -1
      ? [target, plain(fields['args']) ?? (sent && '')]
      : [target.slice(0, mark), target.slice(mark + 1)];
  const answers = plain(fields['upstream_status'] ?? fields['upstream_addr']);
  const client = fields['remote_addr'] ?? '';
  return {
    method,
    path: escaped(sent === undefined ? path.replaceAll('%', '%25') : path),
    isDerived: sent === undefined,
    query,
    host: (plain(fields['host']) || authority || undefined)?.toLowerCase().replace(/\.?(?::\d+)?$/, ''),
    scheme: plain(fields['scheme']) || undefined,
    client: isIP(client) === 0 ? undefined : client,
    status,
    upstream: plain(fields['proxy_upstream_name']),
    wasForwarded: answers === undefined ? undefined : answers !== '',
    wasRedirected: answers?.includes(' : ') === true,
    header: (name) => plain(fields[`http_${name.replaceAll('-', '_')}`]),
  };
}
