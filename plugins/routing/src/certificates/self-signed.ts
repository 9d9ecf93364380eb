import { generateKeyPairSync, randomBytes, sign, type KeyObject } from 'node:crypto';

const YEAR = 365 * 86_400_000;

/** OIDs of ecdsa-with-SHA256 and commonName. */
const ECDSA_SHA256 = '2a8648ce3d040302';
const COMMON_NAME = '550403';

/** Tags of ASN.1 types. */
const INTEGER = 0x02;
const BIT_STRING = 0x03;
const OID = 0x06;
const UTF8_STRING = 0x0c;
const UTC_TIME = 0x17;
const SEQUENCE = 0x30;
const SET = 0x31;

/**
 * A self-signed certificate with its key, as PEM, for controllers without `settings.ssl.sharedSecret`. It is encoded here, because
 * renders are synchronous and the X.509 library is not.
 */
export function selfSignedCertificate(name: string, now: number): string {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  // A first byte of 1 keeps the serial number positive and free of leading zeros, as DER requires.
  const serial = Buffer.concat([Buffer.from([1]), randomBytes(15)]);
  const fields = { name, serial, from: now - YEAR / 365, until: now + 10 * YEAR };
  const pem = certificate(publicKey, fields, (content) => sign('sha256', content, privateKey));
  return pem + String(privateKey.export({ type: 'pkcs8', format: 'pem' }));
}

/** A public key in the form that HAProxy takes at run time. Nothing checks its signature or dates, and equal keys give equal texts. */
export function unsignedCertificate(publicKey: KeyObject): string {
  return certificate(publicKey, { name: 'key', serial: Buffer.from([1]), from: 0, until: 0 }, () =>
    Buffer.from([0]),
  );
}

function certificate(
  publicKey: KeyObject,
  { name, serial, from, until }: { name: string; serial: Buffer; from: number; until: number },
  signatureOf: (content: Buffer) => Buffer,
): string {
  const algorithm = der(SEQUENCE, der(OID, Buffer.from(ECDSA_SHA256, 'hex')));
  const commonName = [der(OID, Buffer.from(COMMON_NAME, 'hex')), der(UTF8_STRING, Buffer.from(name))];
  const subject = der(SEQUENCE, der(SET, der(SEQUENCE, ...commonName)));
  const content = der(
    SEQUENCE,
    der(INTEGER, serial),
    algorithm,
    subject,
    der(SEQUENCE, time(from), time(until)),
    subject,
    publicKey.export({ type: 'spki', format: 'der' }),
  );
  const signature = der(BIT_STRING, Buffer.from([0]), signatureOf(content));
  const lines = der(SEQUENCE, content, algorithm, signature)
    .toString('base64')
    .replace(/.{64}(?=.)/g, '$&\n');
  return `-----BEGIN CERTIFICATE-----\n${lines}\n-----END CERTIFICATE-----\n`;
}

function der(tag: number, ...contents: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(contents);
  const { length } = content;
  const size =
    length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

function time(milliseconds: number): Buffer {
  const digits = new Date(milliseconds).toISOString().replace(/\.\d+|[-:T]/g, '');
  return der(UTC_TIME, Buffer.from(digits.slice(2)));
}
