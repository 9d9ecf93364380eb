import { filePath } from '@haptic/core/contract';
import { forwardedPath } from '@haptic/routing';
import { lineFor, readCertificate, wildcardOf } from '../certs.ts';
import { settingsAt } from './listener.ts';
import { hostEntry } from './tables.ts';
import { answer, type Ending, type Entry, type Trace } from './trace.ts';

export function handshake(trace: Trace, list: string): void {
  const { served, sni } = trace;
  const { lines = [] } = served.plan.crtLists[filePath('crt-list', list)] ?? {};
  const index = lineFor(lines, sni);
  const certificate = readCertificate(
    served,
    served.plan.files.find(({ path }) => path === lines[index]?.certificate),
  );
  if (certificate === undefined) return;
  trace.certificate = certificate;
  const { secret, serial, expires, names } = certificate;
  trace.steps.push({
    name: 'tls',
    text: `${sni || 'a client without a server name'} gets the certificate ${serial}, valid until ${expires.slice(0, 10)}`,
    object: secret && served.describe(secret),
    place: `${filePath('crt-list', list)}:${index + 1}`,
  });
  if (sni !== '' && !names.includes(sni) && !names.includes(wildcardOf(sni))) {
    trace.hints.push(`clients refuse the certificate, which is not for ${sni}: name a Secret for this host`);
  }
}

/** 421 where the connection was made for a name with other TLS settings than those of the request's host. */
export function misdirected(trace: Trace, portKey: string, host: Entry | undefined): Ending | undefined {
  if (!trace.isSecure || trace.sni === trace.host) return undefined;
  const named = hostEntry(trace, portKey, trace.sni);
  const [ofName, ofHost] = [named, host].map((entry) => entry?.value.split(/[|!]/)[0] ?? '-');
  if (ofName === ofHost) return undefined;
  trace.step('server name', `${trace.sni || 'none'}: other TLS settings than those of ${trace.host}`, named);
  trace.hints.push(
    `open the connection for ${trace.host}: curl --resolve instead of -H Host; a proxy in front must send the host as SNI`,
  );
  return answer(
    421,
    `the TLS connection was made for ${trace.sni || 'no name'}, but the request is for ${trace.host}`,
  );
}

export function httpsRedirect(trace: Trace): Ending | undefined {
  const { served, host, query } = trace;
  const path = forwardedPath(trace.path);
  if (trace.isSecure || path.startsWith('/.well-known/acme-challenge/')) return undefined;
  const entry = trace.lookup('secure-hosts', host) ?? trace.lookup('secure-hosts', wildcardOf(host));
  if (entry?.value !== 'yes') return undefined;
  const { code, port } = settingsAt(served, 'ssl', 'redirect');
  const location = `https://${host}${port === 443 ? '' : `:${Number(port)}`}${path}${query && `?${query}`}`;
  trace.step('https', `${host} has a certificate (settings.ssl.redirect)`, entry);
  return { ...answer(Number(code), `redirects to ${location}`), location };
}
