import type { JsonObject } from '@haptic/core/contract';
import { isNetwork } from '@haptic/routing';
import { annotationDefault } from './annotation-defaults.ts';
import { chartValue, invalid, setting, unneeded, type Carried } from './carried.ts';
import { commas, isTrue, table, type OldSettings, type Translator } from './old-settings.ts';

/** What haproxy-ingress and haproxytech do without any key. */
export function haproxyDefaults(controller: string): JsonObject {
  const defaults = { 'haproxy-haptic.org/request-headers': 'X-Real-IP: $remote_addr' };
  return {
    timeouts: { httpRequest: '5s', queue: '5s', httpKeepAlive: '1m' },
    ...(controller === 'haproxy-ingress' && { annotations: { defaults } }),
  };
}

const timeout =
  (name: string): Translator =>
  (value) =>
    /^\d{1,9}(?:ms|[smhd])$/.test(value)
      ? setting(`timeouts.${name}`, value)
      : invalid('a duration such as 50s');

/** The keys of both controllers that are no default of an annotation. */
const KEYS = table({
  'timeout-client': timeout('client'),
  'timeout-http-request': timeout('httpRequest'),
  'timeout-keep-alive timeout-http-keep-alive': timeout('httpKeepAlive'),
  'use-proxy-protocol': (value) =>
    isTrue(value) ? chartValue('service.proxyProtocol', ['0.0.0.0/0']) : unneeded('it is switched off'),
  'proxy-protocol': (value, old) =>
    commas(value).every(isNetwork)
      ? chartValue('service.proxyProtocol', commas(value))
      : (annotationDefault('proxy-protocol', value, old) ?? invalid('a list of networks')),
  'syslog-server syslog-endpoint': setting('accessLog', true, 'HAProxy logs to its standard output'),
  'nbthread cpu-map worker-max-reloads maxconn max-connections': unneeded(
    'it concerns that controller itself',
  ),
});

/** Keys that are not translated, each with advice for the operator. */
const BY_HAND: readonly (readonly [RegExp, string])[] = [
  [/forwarded|forwardfor|real-ip/, 'the networks of your proxies in settings.trustedProxies'],
  [/^ssl-|ocsp/, 'settings.ssl'],
  [/log/, 'settings.accessLog and settings.accessLogFormat'],
  [/timeout/, 'settings.timeouts'],
];

/** Translates one key of haproxy-ingress or haproxytech. Most keys are the default of the annotation with the same name. */
export function haproxyKey(key: string, value: string, old: OldSettings): Carried {
  // Lines of HAProxy cannot become defaults: those of an Ingress would replace them.
  const isSnippet = /-snippet$|^config-/.test(key);
  const carried =
    KEYS.get(key)?.(value, old, key) ?? (isSnippet ? undefined : annotationDefault(key, value, old));
  if (carried !== undefined) return carried;
  const need =
    BY_HAND.find(([keys]) => keys.test(key))?.[1] ?? 'a setting or a template snippet, if it still matters';
  const protects = isSnippet
    ? /\b(?:deny|reject|auth|tarpit|silent-drop|return|lua|del-header|filter)\b/.test(value)
    : /^client-(?:ca|strict-sni)/.test(key);
  return { kind: 'unsupported', message: `needs ${need}`, closes: protects };
}
