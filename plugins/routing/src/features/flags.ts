import type { Features } from './model.ts';

/** How much of a request body HAProxy can buffer before it forwards the request. */
const bufferBytes = 15 * 1024;

/** For each feature, the letters that switch on its frontend rules. The template library `features` has an ACL for each letter. */
const letters: { readonly [K in keyof Features]-?: string | ((value: NonNullable<Features[K]>) => string) } =
  {
    closed: '',
    plainOnly: (isOn) => (isOn ? 'H' : ''),
    sourceHeader: 'A',
    appRoot: 'A',
    maxBody: ({ bytes, declaredOnly }) =>
      declaredOnly || bytes === 0 ? '' : bytes < bufferBytes ? 'CM' : 'C',
    cors: 'AZ',
    rules: 'ARZ',
    redirect: 'A',
    httpsRedirect: ({ when }) => (when === 'always' ? 'ST' : 'S'),
    plainBackend: 'A',
    fallback: 'R',
    limits: 'L',
    waf: (mode) => (mode === 'deny' ? 'DW' : 'W'),
    wafApplication: 'A',
    deny: 'R',
    allow: 'R',
    externalAuth: ({ maxBody, cookies, protocol }) =>
      `${maxBody ? 'B' : ''}R${(cookies ?? protocol) ? 'Z' : ''}`,
    basicAuth: 'R',
    satisfy: '',
    proxyHeaders: (isOn) => (isOn ? 'P' : ''),
    rewrites: 'R',
    requestHeaders: 'R',
    mirrors: (mirrors) => (mirrors.some(({ body }) => body !== false) ? 'BR' : 'R'),
    bufferRequest: (isOn) => (isOn ? 'B' : ''),
    timeouts: '',
    backoff: 'BK',
    errorService: 'AE',
    errorPages: 'AE',
    locationRewrite: 'AZ',
    cookieDomain: 'AZ',
    cookiePath: 'AZ',
    responseHeaders: 'AZ',
    hsts: '',
    bandwidth: 'R',
    accessLog: (isOn) => (isOn ? '' : 'Q'),
    capture: 'A',
  };

const A = 'A'.charCodeAt(0);

/** The sorted letters that switch on the frontend rules for these features, e.g. `AZ` for CORS. Expects valid features. */
export function flagsOf(features: Features): string {
  let bits = 0;
  let name: keyof Features;
  for (name in features) {
    if (features[name] === undefined) continue;
    const own = letters[name];
    const text = typeof own === 'string' ? own : own(features[name] as never);
    for (let at = 0; at < text.length; at += 1) bits |= 1 << (text.charCodeAt(at) - A);
  }
  let flags = '';
  for (let code = A; bits > 0; bits >>= 1, code += 1) if (bits & 1) flags += String.fromCharCode(code);
  return flags;
}
