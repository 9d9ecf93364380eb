/** Thrown for a directive that has no translation. The message says what it would need. */
export class Untranslatable extends Error {
  /** Whether the directive may be an access check, so that the routes must not be served without it. */
  readonly closes: boolean;

  constructor(message: string, closes = true) {
    super(message);
    this.closes = closes;
  }
}

type Table = readonly (readonly [names: RegExp, sentence: string])[];

const UNNEEDED: Table = [
  [
    /^(proxy_(buffer(ing|s|_size)|busy_buffers_size|max_temp_file_size)|client_body_buffer_size|chunked_transfer_encoding)$/,
    'HAProxy streams bodies',
  ],
  [/^(proxy|grpc)_send_timeout$/, 'the time-out for reading holds for sending too'],
  [/^proxy_http_version$/, 'HAProxy speaks HTTP/1.1 with pods'],
  [/^proxy_(cache_bypass|no_cache)$/, 'HAPTIC caches no responses'],
  [/^(server_tokens|proxy_pass_header)$/, 'HAProxy adds no Server header and hides none'],
  [
    /^(tcp_nodelay|tcp_nopush|sendfile|log_not_found|rewrite_log|\w+_hash_(max|bucket)_size)$/,
    'it tunes nginx itself',
  ],
];

/** Untranslatable directives that are safe to drop, because none of them restricts access. */
const HARMLESS: Table = [
  [
    /^(subs?_filter\w*|charset)$/,
    'a filter of response bodies; change the application, or give it its base path',
  ],
  [/^proxy_(cache\w*|ignore_headers)$/, 'a cache: a CDN, or a "cache" section in a template snippet'],
  [/^(gzip|brotli)\w*$/, 'the annotation haproxy-haptic.org/compress'],
  [
    /^(error_page|proxy_intercept_errors)$/,
    'the annotations custom-http-errors and default-backend, or settings.errorPages',
  ],
  [/^(large_client_header_buffers|client_header_buffer_size|http2_max_\w+)$/, 'settings.limits.headerBytes'],
  [/^(keepalive\w*|send_timeout|client_(body|header)_timeout)$/, 'settings.timeouts'],
  [/^(error_log|opentracing\w*|opentelemetry\w*)$/, 'settings.accessLog, whose JSON form has the trace id'],
  [/^(underscores_in_headers|ignore_invalid_headers)$/, 'haproxy-haptic.org/proxy-headers: "false"'],
  [/^(mirror\w*)$/, 'the annotation mirror-target'],
  [/^(satisfy|proxy_next_upstream\w*)$/, 'the annotation of the same name'],
];

const CLOSING: Table = [
  [
    /_by_lua|^(lua|js|perl)_/,
    'its code as an auth service (auth-url), or as Lua for HAProxy in a template library',
  ],
  [/^auth_basic/, 'the annotations auth-type and auth-secret'],
  [/^auth_request/, 'the annotations auth-url and auth-response-headers'],
  [/^limit_(req|conn)/, 'the annotations limit-rps and limit-connections'],
  [/^modsecurity/, 'the agent of a web application firewall in settings.features.waf'],
  [/^(proxy|grpc)_ssl_/, 'the annotations proxy-ssl-secret, proxy-ssl-verify and proxy-ssl-name'],
  [/^ssl_/, 'settings.ssl, or the annotation auth-tls-secret for client certificates'],
  [
    /_pass$|^resolver$/,
    'a path of the Ingress that leads to a Service, of type ExternalName if it is outside',
  ],
  [/^(root|alias|try_files|index|autoindex)$/, 'a pod that serves the files'],
  [/^include$/, 'the lines of the file in its place'],
];

const lookUp = (table: Table, name: string): string | undefined =>
  table.find(([names]) => names.test(name))?.[1];

/** Why a directive is not needed with HAProxy. */
export function whyUnneeded(name: string): string | undefined {
  return lookUp(UNNEEDED, name);
}

/** The error for an untranslatable directive. Unless the directive is known to be harmless, the routes answer 503. */
export function needOf(name: string): Untranslatable {
  const harmless = lookUp(HARMLESS, name);
  const need =
    harmless ?? lookUp(CLOSING, name) ?? 'a template snippet with HAProxy directives of the same effect';
  return new Untranslatable(`needs ${need}`, harmless === undefined);
}
