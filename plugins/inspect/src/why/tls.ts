import { perObject } from '@haptic/collections';
import { filePath, type RenderPlan } from '@haptic/core/contract';
import { forwardedPath } from '@haptic/routing';
import { lineFor, readCertificate, wildcardOf } from '../certs.ts';
import { redirects, toHttps } from './https-redirect.ts';
import { hostEntry } from './tables.ts';
import { answer, type Ending, type Entry, type Trace } from './trace.ts';

const filesByPath = perObject(({ files }: RenderPlan) => new Map(files.map((file) => [file.path, file])));

export function handshake(trace: Trace, list: string): void {
  const { served, sni } = trace;
  const { lines = [] } = served.plan.crtLists[filePath('crt-list', list)] ?? {};
  const index = lineFor(lines, sni);
  const certificate = readCertificate(served, filesByPath(served.plan).get(lines[index]?.certificate ?? ''));
  if (certificate === undefined) return;
  trace.certificate = certificate;
  const { secret, serial, expires, names } = certificate;
  trace.isCertificateWrong = sni !== '' && !names.includes(sni) && !names.includes(wildcardOf(sni));
  if (trace.isQuiet) return;
  trace.steps.push({
    name: 'tls',
    text: `${sni || 'a client without a server name'} gets the certificate ${serial}, valid until ${expires.slice(0, 10)}`,
    object: secret && served.describe(secret),
    place: `${filePath('crt-list', list)}:${index + 1}`,
  });
  if (trace.isCertificateWrong)
    trace.hints.push(`clients refuse the certificate, which is not for ${sni}: name a Secret for this host`);
}

/** The answer 421 (Misdirected Request) if the SNI name and the Host header belong to different listeners; else undefined. */
export function misdirected(trace: Trace, portKey: string, host: Entry | undefined): Ending | undefined {
  if (!trace.isSecure || trace.sni === trace.host || host === undefined) return undefined;
  const named = hostEntry(trace, portKey, trace.sni);
  const [ofName, ofHost] = [named, host].map((entry) => entry?.value.split(/[|!]/)[0] ?? '-');
  if (ofName === ofHost) return undefined;
  trace.step('server name', `${trace.sni || 'none'} belongs to another listener than ${trace.host}`, named);
  return wrongConnection(trace);
}

function wrongConnection({ sni, host, hints }: Trace): Ending {
  hints.push(
    `open the connection for ${host}: curl --resolve instead of -H Host; a proxy in front must send the host as SNI`,
  );
  return answer(
    421,
    `the TLS connection was made for ${sni || 'no name'}, but ${host} needs a connection of its own`,
  );
}

/** The entry of a name in `tls-hosts.map`. A host that has routes does not inherit the entry of its wildcard. */
export function tlsEntry(trace: Trace, portKey: string, name: string): Entry | undefined {
  const own = trace.lookup('tls-hosts', name);
  if (trace.served.lookup('hosts', `${portKey}/${name}`) !== undefined) return own;
  return trace.lookup('tls-hosts', wildcardOf(name).replace('*', '~')) ?? own;
}

/** Simulates TLS passthrough and client certificate checks for the host. Returns HAProxy's response if they end the request. */
export function hostTls(trace: Trace, portKey: string): Ending | undefined {
  const { isSecure, host } = trace;
  const named = isSecure && trace.sni !== host ? tlsEntry(trace, portKey, trace.sni) : undefined;
  if (/^(?:required|optional|any|closed)\|/.test(named?.value ?? '')) {
    trace.step('host tls', `${trace.sni} checks client certificates`, named);
    return wrongConnection(trace);
  }
  const entry = tlsEntry(trace, portKey, host);
  const [mode = '', flags = '', subject, ...page] = entry?.value.split('|') ?? [];
  if (!['passthrough', 'required', 'optional', 'any', 'closed'].includes(mode)) return undefined;
  if (!isSecure && mode === 'passthrough' && subject === 'plain') return undefined;
  if (!isSecure && /^\/\.well-known\/acme-challenge\/[\w-]+$/.test(forwardedPath(trace.path)))
    return undefined;
  trace.step(
    'host tls',
    mode === 'passthrough'
      ? `TLS of ${host} is passed through`
      : `${host} checks client certificates: ${mode}`,
    entry,
  );
  if (isSecure && (mode === 'passthrough' || trace.sni !== host)) return wrongConnection(trace);
  if (['passthrough', 'required'].includes(mode) && redirects(trace, portKey)) return toHttps(trace);
  if (mode === 'closed')
    return answer(403, 'the authorities for client certificates are missing or invalid; see `haptic doctor`');
  if (mode !== 'required' && !subject) return undefined;
  if (isSecure && trace.request.clientCertificate) {
    trace.doubts.add('the client certificate is taken as valid');
    return undefined;
  }
  trace.hints.push('--client-certificate shows the way of a client that has one');
  if (mode !== 'required') return answer(403, 'the subject of a client certificate must match');
  const location = page.join('|');
  const text = 'a client certificate is required';
  return location === ''
    ? answer(flags.includes('x-ssl') ? 496 : 400, text)
    : { ...answer(flags.includes('see-other') ? 303 : 302, text), location };
}
