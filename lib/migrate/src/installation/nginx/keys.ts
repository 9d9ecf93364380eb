import type { JsonObject } from '@haptic/core/contract';
import { nested } from '../../fields.ts';
import { annotationDefault } from '../annotation-defaults.ts';
import {
  became,
  combined,
  differs,
  lost,
  setting,
  unneeded,
  unsupported,
  weakened,
  type Carried,
} from '../carried.ts';
import { commas, table, type OldSettings, type Translator } from '../old-settings.ts';
import { ADDRESS_KEYS } from './addresses.ts';
import { errorPages } from './error-pages.ts';
import { either, ignoredValue, implied, matching, SAME, seconds, under, OFF } from './forms.ts';
import { TENANT_KEYS } from './limits-of-tenants.ts';
import { accessLog, LOG_KEYS, tracing } from './logs.ts';
import { blocksBy, features, hidesHeaders } from './rules.ts';
import { headersFrom, snippet } from './snippets.ts';
import { hsts, TLS_KEYS } from './tls.ts';

const COMPRESSED =
  'application/atom+xml application/javascript application/json application/rss+xml application/xhtml+xml application/xml font/opentype image/svg+xml image/x-icon text/css text/javascript text/plain';

const asDefault: Translator = (value, old, key) => {
  const carried = annotationDefault(key.replace(/^global-/, ''), value, old)!;
  const isNumber = /-(?:timeout|tries|number)$|^limit-rate/.test(key);
  return isNumber && !/^[+-]?\d+$/.test(value) ? ignoredValue('a number without a unit') : carried;
};

const compression: Translator = (_, old, key) => {
  const listed = [old.isOn('use-gzip') && 'gzip-types', old.isOn('enable-brotli') && 'brotli-types']
    .flatMap((name) => (name ? old.text(name, COMPRESSED).split(/\s+/) : []))
    .flatMap((type) => (type === '*' ? ['text/', 'application/'] : type));
  const types = [...new Set(['text/html', ...listed.filter((type) => /^[\w.+-]+\/[\w.+-]*$/.test(type))])];
  return setting('compressTypes', types, key.includes('brotli') ? 'HAProxy compresses with gzip' : undefined);
};

const redirectCode: Translator = (value) => ({
  ...became('the status of redirects'),
  settings: combined([
    nested('ssl.redirect.code', Number(value)),
    ...['https-redirect-code', 'redirect-from-code'].map((name) => implied(name, value).settings),
  ]),
});

const BUFFERS = became('settings.limits.headerBytes, where that is too small');

const OTHER_KEYS = table({
  // Defaults of annotations
  [`proxy-body-size proxy-read-timeout proxy-send-timeout proxy-buffers-number proxy-busy-buffers-size proxy-buffering
    proxy-cookie-path proxy-cookie-domain proxy-next-upstream proxy-next-upstream-timeout proxy-next-upstream-tries proxy-redirect-from
    proxy-redirect-to proxy-request-buffering proxy-http-version proxy-max-temp-file-size client-body-buffer-size ssl-redirect
    force-ssl-redirect preserve-trailing-slash use-port-in-redirects relative-redirects load-balance service-upstream limit-rate
    limit-rate-after whitelist-source-range denylist-source-range enable-modsecurity global-auth-url global-auth-method global-auth-signin
    global-auth-signin-redirect-param global-auth-response-headers global-auth-request-redirect global-auth-snippet global-auth-cache-key
    global-auth-cache-duration global-auth-always-set-cookie`]: asDefault,
  'enable-owasp-modsecurity-crs': under('enable-modsecurity', (value, old) =>
    asDefault(value, old, 'enable-owasp-core-rules'),
  ),
  'modsecurity-snippet': under('enable-modsecurity', asDefault),
  'app-root upstream-hash-by upstream-hash-by-subset upstream-hash-by-subset-size': unneeded(
    'ingress-nginx reads it only as an annotation',
  ),
  'no-auth-locations': (value) => implied('auth-open-rules', commas(value).join(', ')),
  'no-tls-redirect-locations': (value) =>
    commas(value).every((path) => path.startsWith('/.well-known/acme-challenge'))
      ? SAME
      : unsupported(
          'only ACME challenges are exempt; give other paths an Ingress with ssl-redirect: "false"',
        ),
  'http-redirect-code': matching(/^30[1278]$/, '301, 302, 307 or 308', redirectCode),
  'limit-req-status-code limit-conn-status-code': matching(/^[45]\d\d$/, 'a status', (value, old) => {
    const status = old.text('limit-req-status-code', value);
    return {
      ...became(
        'a default of haproxy-haptic.org/limit-status',
        status === value ? undefined : `all limits answer ${status}`,
      ),
      settings: { annotations: { defaults: { 'haproxy-haptic.org/limit-status': status } } },
    };
  }),
  'limit-conn-zone-variable': (value) =>
    /^\$(?:binary_)?remote_addr$/.test(value) ? SAME : differs('limits count by the address of the client'),

  // Refusals, headers and snippets
  'block-cidrs': (value) => features('enforced', { deny: commas(value) }),
  'block-user-agents': blocksBy('user-agent'),
  'block-referers': blocksBy('referer'),
  'hide-headers': (value) => hidesHeaders(commas(value)),
  'server-tokens allow-backend-server-header': either(
    differs('clients get the header Server of the pods'),
    (_, old) =>
      old.isOn('server-tokens') || old.isOn('allow-backend-server-header') ? OFF : hidesHeaders(['Server']),
  ),
  'add-headers': headersFrom((name, value) => `more_set_headers ${JSON.stringify(`${name}: ${value}`)};`),
  'proxy-set-headers': headersFrom((name, value) => `proxy_set_header ${name} ${JSON.stringify(value)};`),
  'proxy-add-original-uri-header': either((_, old) =>
    snippet('proxy_set_header X-Original-URI $request_uri;', old, 'location-snippet'),
  ),
  'enable-underscores-in-headers': either(setting('features.keepUnderscores', true), SAME),
  'ignore-invalid-headers': either(
    SAME,
    setting('features.keepUnderscores', true, 'names with other signs are still removed'),
  ),
  'generate-request-id': either(SAME, differs('pods always get an X-Request-ID')),
  'http-snippet server-snippet location-snippet': snippet,
  'main-snippet': (value) =>
    /^(?:\s*(?:(?:env|load_module|worker_\w+|pcre_jit|timer_resolution|thread_pool|error_log)\s[^;]*;|#.*))*\s*$/.test(
      value,
    )
      ? unneeded('it concerns the processes of nginx')
      : unsupported('it needs a template snippet'),
  'stream-snippet': (value) =>
    (/\bdeny\s/.test(value) ? weakened : unsupported)(
      'it needs a TCPRoute, a UDPRoute or a template snippet',
    ),
  plugins: lost('plugins in Lua do not run, and may refuse requests'),
  'custom-http-errors': errorPages,
  'disable-proxy-intercept-errors': became('a part of the translation of custom-http-errors'),
  'default-type': (value) =>
    value === 'text/html' ? SAME : differs('fixed answers have the type that their snippet names'),

  // Time-outs, sizes and compression
  'client-header-timeout': seconds('timeouts.httpRequest'),
  'client-body-timeout': seconds('timeouts.client'),
  'keep-alive': (value, old, key) =>
    value === '0'
      ? differs('HAProxy keeps connections of clients open')
      : seconds('timeouts.httpKeepAlive')(value, old, key),
  'proxy-connect-timeout': seconds('timeouts.connect'),
  'proxy-stream-timeout': matching(/^[1-9]\d{0,5}[smhd]$/, 'a duration such as 600s', (value) =>
    setting('timeouts.tunnel', value, 'it also holds for WebSockets of routes without a time-out'),
  ),
  'proxy-buffer-size large-client-header-buffers client-header-buffer-size http2-max-field-size http2-max-header-size grpc-buffer-size-kb':
    BUFFERS,
  'retry-non-idempotent': either(
    {
      ...became('a default of haproxy-haptic.org/retry-non-idempotent'),
      settings: implied('retry-non-idempotent', 'true').settings!,
    },
    SAME,
  ),
  'use-gzip enable-brotli': either(compression),
  'gzip-types': under('use-gzip', compression),
  'brotli-types': under('enable-brotli', compression),
  'gzip-level gzip-min-length gzip-disable brotli-level brotli-min-length': unneeded(
    'HAProxy has one way to compress',
  ),

  // The processes and connections of nginx
  [`worker-processes worker-cpu-affinity worker-shutdown-timeout max-worker-connections max-worker-open-files enable-multi-accept reuse-port
    enable-aio-write enable-serial-reloads map-hash-bucket-size server-name-hash-max-size server-name-hash-bucket-size
    proxy-headers-hash-max-size proxy-headers-hash-bucket-size variables-hash-bucket-size variables-hash-max-size lua-shared-dicts
    debug-connections error-log-path error-log-level access-log-params nginx-status-ipv4-whitelist nginx-status-ipv6-whitelist
    geoip2-autoreload-in-minutes disable-ipv6 disable-ipv6-dns forwarded-for-proxy-protocol-header`]:
    unneeded('it concerns nginx itself'),
  [`keep-alive-requests http2-max-requests http2-max-concurrent-streams upstream-keepalive-connections upstream-keepalive-time
    upstream-keepalive-timeout upstream-keepalive-requests proxy-protocol-header-timeout proxy-stream-next-upstream
    proxy-stream-next-upstream-timeout proxy-stream-next-upstream-tries proxy-stream-responses`]: unneeded(
    'HAProxy manages connections itself',
  ),
  'bind-address': weakened(
    'HAProxy listens on all addresses of its pod; set settings.listeners and settings.ssl.listeners',
  ),
});

/** The keys of the ConfigMap of ingress-nginx 1.15, and those of earlier releases. Any other key has no effect there. */
export const NGINX_KEYS: ReadonlyMap<string, Translator> = new Map(
  [OTHER_KEYS, ADDRESS_KEYS, LOG_KEYS, TENANT_KEYS, TLS_KEYS].flatMap((keys) => [...keys]),
);

/** What ingress-nginx does without any key. */
export function nginxDefaults(old: OldSettings): JsonObject {
  return combined([
    { timeouts: { connect: '5s', client: '60s', httpRequest: '60s', httpKeepAlive: '75s' } },
    hsts('', old, '').settings,
    accessLog('', old, '').settings,
  ]);
}

export function nginxKey(key: string, value: string, old: OldSettings): Carried {
  const translate = NGINX_KEYS.get(key);
  if (translate === undefined) {
    if (/^(?:opentracing|jaeger|zipkin|datadog)-/.test(key))
      return tracing('enable-opentracing')(value, old, key);
    return unneeded('ingress-nginx has no such key, so it has no effect today');
  }
  // An empty list of paths is a choice; any other empty value leaves the default.
  return value === '' && key !== 'no-auth-locations' ? unneeded('it is empty') : translate(value, old, key);
}
