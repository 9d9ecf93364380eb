import type { JsonObject } from '@haptic/core/contract';
import { isNetwork, logFormat } from '@haptic/routing';
import { listAt, nested, textAt } from '../fields.ts';
import { USUAL_LOG } from '../traffic/log-lines.ts';
import { annotationDefault } from './annotation-defaults.ts';
import {
  became,
  chartValue,
  combined,
  differs,
  invalid,
  lost,
  setting,
  unneeded,
  unsupported,
  type Carried,
} from './carried.ts';
import { findNamed } from './installation.ts';
import { blocksBy, features, headersFrom, hidesHeaders, snippet } from './nginx-rules.ts';
import { TRACING_KEYS, tracingOf } from './nginx-tracing.ts';
import { commas, isBoolean, isTrue, table, type OldSettings, type Translator } from './old-settings.ts';

const COMPRESSED =
  'application/atom+xml application/javascript application/json application/rss+xml application/xhtml+xml application/xml font/opentype image/svg+xml image/x-icon text/css text/javascript text/plain';
export const SNIPPETS = ['configuration', 'server', 'auth', 'modsecurity', 'stream'].map(
  (name) => `nginx.ingress.kubernetes.io/${name}-snippet`,
);

const SAME: Carried = { kind: 'exact', message: 'HAPTIC does the same' };
const OFF = unneeded('it is switched off');

/** A switch. */
const either =
  (on: Translator | Carried, off: Translator | Carried = OFF): Translator =>
  (value, old, key) => {
    if (!isBoolean(value)) return invalid('true or false');
    const chosen = isTrue(value) ? on : off;
    return typeof chosen === 'function' ? chosen(value, old, key) : chosen;
  };

/** A key that has an effect only while one of these switches is on. */
const under =
  (switches: string, translate: Translator): Translator =>
  (value, old, key) =>
    switches.split(' ').some((name) => old.isOn(name))
      ? translate(value, old, key)
      : unneeded(`it has no effect without ${switches.replaceAll(' ', ' or ')}`);

const matching =
  (pattern: RegExp, expected: string, translate: Translator): Translator =>
  (value, old, key) =>
    pattern.test(value) ? translate(value, old, key) : invalid(expected);

const seconds = (path: string, difference?: string): Translator =>
  matching(/^[1-9]\d{0,5}$/, 'seconds without a unit', (value) => setting(path, `${value}s`, difference));

const implied = (name: string, value: string): Carried =>
  setting(`annotations.dialects.ingress-nginx.implies.${name}`, value);

const asDefault: Translator = (value, old, key) =>
  annotationDefault(key.replace(/^global-/, ''), value, old)!;

const hsts: Translator = (_, old) => {
  const age = old.text('hsts-max-age', '31536000');
  if (!/^\d+$/.test(age)) return invalid('seconds in hsts-max-age');
  const parts = [
    `max-age=${age}`,
    old.isOn('hsts-include-subdomains', true) && 'includeSubDomains',
    old.isOn('hsts-preload') && 'preload',
  ];
  return setting('ssl.hsts', old.isOn('hsts', true) ? parts.filter(Boolean).join('; ') : '');
};

/** The networks that may name the client, by the PROXY protocol or by a header. */
const clientAddress: Translator = (_, old) => {
  const networks = commas(old.text('proxy-real-ip-cidr', '0.0.0.0/0'));
  if (!networks.every(isNetwork)) return lost('proxy-real-ip-cidr is no list of networks');
  const [forwards, sendsProxy] = [old.isOn('use-forwarded-headers'), old.isOn('use-proxy-protocol')];
  const byHeader = forwards || !sendsProxy;
  const doubt = networks.includes('0.0.0.0/0')
    ? 'as today, every client can name any address; narrow proxy-real-ip-cidr to your proxies'
    : forwards
      ? 'X-Forwarded-Proto and -Host count only from these networks'
      : undefined;
  const parts = [
    ...(sendsProxy ? [chartValue('service.proxyProtocol', networks)] : []),
    ...(byHeader ? [setting('trustedProxies', networks)] : []),
  ];
  return {
    ...became(
      [sendsProxy && 'service.proxyProtocol', byHeader && 'settings.trustedProxies']
        .filter(Boolean)
        .join(' and '),
      doubt,
    ),
    values: combined(parts.map(({ values }) => values)),
    settings: combined([
      ...parts.map(({ settings }) => settings),
      byHeader && !forwards ? nested('features.forwardedHost', false) : {},
    ]),
  };
};

const accessLog: Translator = (_, old) => {
  if (old.isOn('disable-access-log') || old.isOn('disable-http-access-log'))
    return setting('accessLog', false);
  const written = old.text('log-format-upstream', USUAL_LOG).replaceAll(/\s*\n\s*/g, ' ');
  const { unknown } = logFormat(written);
  const format = written.replaceAll(/\$\{?(\w+)\}?/g, (all, name: string) =>
    unknown.includes(name) ? '-' : all,
  );
  return {
    ...became(
      'settings.accessLogFormat',
      unknown.length > 0 ? `"-" stands for $${unknown.join(', $')}` : undefined,
    ),
    settings: { accessLog: true, accessLogFormat: format },
  };
};

const compression: Translator = (_, old, key) => {
  const listed = [old.isOn('use-gzip') && 'gzip-types', old.isOn('enable-brotli') && 'brotli-types']
    .flatMap((name) => (name ? old.text(name, COMPRESSED).split(/\s+/) : []))
    .flatMap((type) => (type === '*' ? ['text/', 'application/'] : type));
  const types = [...new Set(['text/html', ...listed.filter((type) => /^[\w.+-]+\/[\w.+-]*$/.test(type))])];
  return setting('compressTypes', types, key.includes('brotli') ? 'HAProxy compresses with gzip' : undefined);
};

const tlsVersions: Translator = (value) => {
  const named = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'].filter((version) =>
    value.split(/\s+/).includes(version),
  );
  if (named.length === 0) return invalid('versions such as TLSv1.2');
  const lowest = named[0] === 'TLSv1' ? 'TLSv1.0' : named[0]!;
  const difference =
    lowest < 'TLSv1.2'
      ? 'versions below 1.2 also need older ciphers and @SECLEVEL=0 in settings.ssl.ciphers'
      : named.includes('TLSv1.3')
        ? undefined
        : 'TLS 1.3 is offered, too';
  return setting('ssl.minVersion', lowest, difference);
};

/** The Service of `--default-backend-service`, with its first port. */
export function defaultBackendOf(
  old: OldSettings,
): { namespace: string; service: string; port: number } | undefined {
  const reference = old.flag('default-backend-service');
  const [, namespace, service] = /^([a-z\d-]+)\/([a-z\d-]+)$/.exec(reference) ?? [];
  const port = Number(
    textAt(listAt(findNamed(old.inventory, 'Service', reference), 'spec.ports')[0], 'port') || 80,
  );
  return namespace && service ? { namespace, service, port } : undefined;
}

const errorPages: Translator = (value, old) => {
  const statuses = commas(value)
    .map(Number)
    .filter((status) => status >= 400 && status < 600);
  const backend = defaultBackendOf(old);
  if (backend === undefined) {
    return old.installation.workload
      ? differs(
          'without a default backend, ingress-nginx replaces these answers by its stock page; HAPTIC passes them on',
        )
      : {
          kind: 'missing',
          message: 'it needs the flag --default-backend-service, and the flags were not read',
        };
  }
  const errorService = {
    backend,
    statuses,
    ...(old.isOn('disable-proxy-intercept-errors') && { ownOnly: true }),
  };
  return features(
    'defaults',
    { errorService },
    'the Service gets no X-Namespace, X-Ingress-Name and X-Service-Name',
  );
};

const redirectCode: Translator = (value) => ({
  ...became('the status of redirects'),
  settings: combined([
    nested('ssl.redirect.code', Number(value)),
    ...['https-redirect-code', 'redirect-from-code'].map((name) => implied(name, value).settings),
  ]),
});

const BUFFERS = became('settings.limits.headerBytes, where that is too small');
const TRACES = 'HAPTIC exports spans by OpenTelemetry only; see settings.tracing';
const tracing = (switches: string): Translator => under(switches, () => unsupported(TRACES));

/** The keys of the ConfigMap of ingress-nginx 1.15, and those of earlier releases. Any other key has no effect there. */
export const NGINX_KEYS = table({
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

  // What Ingresses may do
  'allow-snippet-annotations': either(
    became('translations of snippets'),
    setting('annotations.refused', SNIPPETS),
  ),
  'allow-cross-namespace-resources': (value) => setting('annotations.crossNamespace', isTrue(value)),
  'annotations-risk-level': (value) =>
    /^(?:high|critical)$/i.test(value)
      ? unneeded('no annotation becomes text of the configuration')
      : differs(
          'HAPTIC has no levels; list annotations that Ingresses must not use in settings.annotations.refused',
        ),
  'annotation-value-word-blocklist strict-validate-path-type global-allowed-response-headers enable-snippet-directives':
    unneeded('no annotation becomes text of the configuration'),

  // The client's address
  'use-forwarded-headers enable-real-ip use-proxy-protocol': either(clientAddress),
  'proxy-real-ip-cidr': under('use-forwarded-headers enable-real-ip use-proxy-protocol', clientAddress),
  'forwarded-for-header': under(
    'use-forwarded-headers enable-real-ip',
    matching(/^[\w-]+$/, 'the name of a header', (value) =>
      /^(?:x-forwarded-for|proxy_protocol)$/i.test(value) ? SAME : setting('clientAddressHeader', value),
    ),
  ),
  'compute-full-forwarded-for': under(
    'use-forwarded-headers',
    either(
      differs('pods get the client in X-Forwarded-For, and the whole list in X-Original-Forwarded-For'),
      SAME,
    ),
  ),
  'forwarded-host-header': (value) =>
    /^x-forwarded-host$/i.test(value) ? SAME : unsupported('HAPTIC reads X-Forwarded-Host'),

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
  'proxy-add-original-uri-header': either(() =>
    snippet('proxy_set_header X-Original-URI $request_uri;', 'location'),
  ),
  'enable-underscores-in-headers': either(setting('features.keepUnderscores', true), SAME),
  'ignore-invalid-headers': either(
    SAME,
    setting('features.keepUnderscores', true, 'names with other signs are still removed'),
  ),
  'generate-request-id': either(SAME, differs('pods always get an X-Request-ID')),
  'http-snippet server-snippet': (value) => snippet(value, 'server'),
  'location-snippet': (value) => snippet(value, 'location'),
  'main-snippet': (value) =>
    /^(?:\s*(?:(?:env|load_module|worker_\w+|pcre_jit|timer_resolution|thread_pool)\s[^;]*;|#.*))*\s*$/.test(
      value,
    )
      ? unneeded('it concerns the processes of nginx')
      : unsupported('it needs a template snippet'),
  'stream-snippet': unsupported('it needs a TCPRoute, a UDPRoute or a template snippet'),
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

  // TLS
  'hsts hsts-max-age hsts-include-subdomains hsts-preload': hsts,
  'ssl-protocols': tlsVersions,
  'ssl-ciphers': matching(/^[\w:+!@=.-]+$/, 'a list of ciphers', (value) =>
    setting('ssl.ciphers', value, 'the order of the client decides'),
  ),
  'ssl-ecdh-curve': matching(/^[\w:-]+$/, 'a list of curves', (value) =>
    value === 'auto' ? SAME : setting('ssl.curves', value),
  ),
  'ssl-session-tickets': (value) => setting('ssl.tickets', isTrue(value)),
  'enable-ocsp': (value) => setting('ssl.ocsp', isTrue(value) ? 'all' : 'none'),
  'use-http2': either(SAME, setting('ssl.alpn', 'http/1.1')),
  'ssl-reject-handshake': either(
    differs('unknown server names get the default certificate, and then 404'),
    SAME,
  ),
  'ssl-early-data': either(
    differs('HAProxy takes no early data, so resumed sessions need one round trip'),
    SAME,
  ),
  'ssl-dh-param': unneeded('HAProxy brings its own parameters'),
  'ssl-session-cache ssl-session-cache-size ssl-session-timeout ssl-session-ticket-key ssl-buffer-size':
    unneeded('HAPTIC manages sessions and their keys itself'),
  'proxy-ssl-location-only': unneeded('TLS to pods is always set for each Ingress'),

  // Logs and traces
  'log-format-upstream disable-access-log disable-http-access-log': accessLog,
  'log-format-escape-json log-format-escape-none': became('the escapes of JSON, which every format has'),
  'access-log-path http-access-log-path': (value) =>
    /^\/(?:dev\/stdout|var\/log\/nginx\/access\.log)$/.test(value)
      ? SAME
      : differs('HAProxy logs to its standard output'),
  'skip-access-log-urls': differs('these requests are logged; enable-access-log: "false" exempts an Ingress'),
  'log-format-stream disable-stream-access-log stream-access-log-path': differs(
    "TCP ports log in HAProxy's format",
  ),
  'enable-access-log-for-default-backend': either(SAME, differs('requests without a rule are logged')),
  'enable-auth-access-log': either(differs('questions to auth services are not logged'), SAME),
  'enable-syslog': either(unsupported('add "log HOST:PORT local0 info" in a snippet global-log')),
  'syslog-host syslog-port': under('enable-syslog', () => unsupported('see enable-syslog')),
  'enable-opentracing': either(unsupported(TRACES)),
  'enable-opentelemetry': either((_, old) => tracingOf(old)),
  ...Object.fromEntries(
    Object.entries(TRACING_KEYS).map(([keys, translate]) => [keys, under('enable-opentelemetry', translate)]),
  ),
  'use-geoip use-geoip2': either(differs('HAPTIC has no variables $geoip…; each use of one is reported')),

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
  'bind-address': lost(
    'HAProxy listens on all addresses of its pod; set settings.listeners and settings.ssl.listeners',
  ),
});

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
