import { differs, invalid, setting, unneeded } from '../carried.ts';
import { isTrue, table, type Translator } from '../old-settings.ts';
import { either, matching, SAME } from './forms.ts';

export const hsts: Translator = (_, old) => {
  const age = old.text('hsts-max-age', '31536000');
  if (!/^\d+$/.test(age)) return invalid('seconds in hsts-max-age');
  const parts = [
    `max-age=${age}`,
    old.isOn('hsts-include-subdomains', true) && 'includeSubDomains',
    old.isOn('hsts-preload') && 'preload',
  ];
  return setting('ssl.hsts', old.isOn('hsts', true) ? parts.filter(Boolean).join('; ') : '');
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

export const TLS_KEYS = table({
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
});
