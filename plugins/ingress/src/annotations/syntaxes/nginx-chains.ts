import { dataOf } from '../context.ts';
import { Translated, type Syntax } from './syntax.ts';

// HAProxy has no limit for the length of certificate chains. OpenSSL still enforces the one that a CA states.

/** The extension basicConstraints of a CA with a pathLenConstraint, as DER in hexadecimal digits. */
const PATH_LENGTH = /0603551d13(?:0101ff)?040830060101ff0201(..)/;

/** The most intermediate certificates that these CAs allow. */
function longestPath(pem: string): number {
  const lengths = Array.from(pem.matchAll(/-BEGIN CERTIFICATE-+([^-]+)/g), ([, base64]) => {
    const [, length] = PATH_LENGTH.exec(Buffer.from(base64!, 'base64').toString('hex')) ?? [];
    return length === undefined ? Infinity : Number.parseInt(length, 16);
  });
  return lengths.length === 0 ? Infinity : lengths.reduce((a, b) => Math.max(a, b));
}

/** @param verifies Whether the value of the annotation `mode` makes nginx check the chain. */
function depth(secretName: string, mode: string, verifies: (mode?: string) => boolean): Syntax {
  return ({ parsed }, sibling, context) => {
    const most = Number(parsed) || 1;
    const secret = context.permitted('Secret', sibling(secretName) ?? '');
    if (!verifies(sibling(mode)) || longestPath((secret && dataOf(secret).get('ca.crt')) ?? '') <= most)
      return new Translated({}, { kind: 'exact', message: '', closes: false });
    const message = `HAProxy accepts chains with more intermediate CAs than ${most}; use a CA with pathlen:${most}, or remove the annotation if no such chain exists`;
    return new Translated({}, { kind: 'differs', message, closes: false, weakens: true });
  };
}

export const chainSyntaxes: Readonly<Record<string, Syntax>> = {
  'nginx-client-depth': depth(
    'auth-tls-secret',
    'auth-tls-verify-client',
    (mode) => mode !== 'off' && mode !== 'optional_no_ca',
  ),
  'nginx-server-depth': depth('proxy-ssl-secret', 'proxy-ssl-verify', (mode) => mode === 'on'),
};
