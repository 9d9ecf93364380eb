import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { perObject } from '@haptic/collections';
import { digest } from '../model/digest.ts';
import { featuresProblem } from '../features/registry.ts';
import { quoted } from '../model/quoted.ts';
import type { RouteWarning } from '../service.ts';
import { readAuthorities, readRevocations } from './authorities.ts';
import type { ClientCertificates, HostTls } from './host-tls.ts';

/** A PEM file named after its content. A change thus becomes a new crt-list line, which needs no reload. */
interface PemFile {
  readonly name: string;
  readonly pem: string;
}

/** Options of a line of the crt-list. */
export interface HandshakeOptions {
  /** Keywords that name no file, such as `alpn h2`. */
  readonly words: string;
  readonly ca?: PemFile | undefined;
  readonly crl?: PemFile | undefined;
}

export interface ClientCheck extends Pick<HandshakeOptions, 'ca' | 'crl'> {
  /** How client certificates are verified. `closed`: the CA bundle is unusable, so all clients are refused. */
  readonly verify: ClientCertificates['verify'] | 'closed';
  /** Options of the client certificate check, read by the snippet `ssl-client-check`. */
  readonly flags?: readonly string[];
  readonly subject?: string;
  readonly errorPage?: string;
  /** Error pages by the status that they replace, each as `<status>|<headers in base64>|<body in base64>`. */
  readonly pages?: readonly (readonly [string, string])[];
}

/** The valid subset of the TLS options that an object requests for its hosts. */
export interface CheckedHostTls {
  /** The host's crt-list options, such as `alpn` with the value `h2`. */
  readonly keywords: ReadonlyMap<string, string>;
  readonly clients: ClientCheck | undefined;
  readonly warnings: readonly RouteWarning[];
}

/** Security levels above 2 are left out: with them, HAProxy refuses common certificates and so the whole configuration. */
const CIPHER = /^(?:[!+-]?(?!TLS_)[A-Za-z\d][\w.+-]*|@STRENGTH|@SECLEVEL=[012])$/;
const SUITE = /^TLS_(?:AES_128_(?:GCM|CCM|CCM_8)_SHA256|AES_256_GCM_SHA384|CHACHA20_POLY1305_SHA256)$/;
/** Maximum size of an error page. It is stored in a map line, which must fit into HAProxy's buffer. */
const LONGEST_PAGE = 12_000;
const LONGEST_OPTION = 2000;

const isVersion = (text: string): boolean => /^TLSv1\.[0-3]$/.test(text);

const OPTIONS = [
  {
    field: 'ciphers',
    keyword: 'ciphers',
    example: 'ECDHE-RSA-AES128-GCM-SHA256:ECDHE+CHACHA20',
    isValid: (ciphers: string) => isListOf(CIPHER, ciphers) && openSslAccepts({ ciphers }),
  },
  {
    field: 'cipherSuites',
    keyword: 'ciphersuites',
    example: 'TLS_AES_256_GCM_SHA384',
    isValid: (text: string) => isListOf(SUITE, text),
  },
  { field: 'minVersion', keyword: 'ssl-min-ver', example: 'TLSv1.3', isValid: isVersion },
  { field: 'maxVersion', keyword: 'ssl-max-ver', example: 'TLSv1.2', isValid: isVersion },
  {
    field: 'alpn',
    keyword: 'alpn',
    example: 'h2,http/1.1',
    isValid: (text: string) => isListOf(/^[\w./-]{1,32}$/, text, ','),
  },
] as const;

type Handshake = { readonly [Field in (typeof OPTIONS)[number]['field']]?: string | undefined };

/** Why HAProxy would refuse one of these options, or undefined. */
export function handshakeProblem(wanted: Handshake): string | undefined {
  const wrong = OPTIONS.find(
    ({ field, isValid }) =>
      wanted[field] !== undefined && !(wanted[field].length <= LONGEST_OPTION && isValid(wanted[field])),
  );
  return wrong && `${wrong.field}: expected a value such as "${wrong.example}"`;
}

/** Valid options as words of a crt-list. @param minVersion That of the `bind`. */
export function handshakeWords(wanted: Handshake, minVersion: string): string {
  const keywords = OPTIONS.flatMap(({ field, keyword }) =>
    wanted[field] === undefined ? [] : [[keyword, wanted[field]] as const],
  );
  return wordsOf(new Map(keywords), minVersion);
}

/** Formats crt-list options. If the TLS version range is empty, which HAProxy would refuse, the minimum version wins. */
export function wordsOf(keywords: ReadonlyMap<string, string>, minVersion: string): string {
  const least = keywords.get('ssl-min-ver') ?? minVersion;
  return [...keywords]
    .map(([keyword, value]) => `${keyword} ${keyword === 'ssl-max-ver' && value < least ? least : value}`)
    .join(' ');
}

type Warn = (reason: string, message: string) => void;

/** Validates a host's TLS options and drops those that HAProxy would refuse. Cached per object. */
export const checkHostTls: (wanted: HostTls) => CheckedHostTls = perObject(check);

function check(wanted: HostTls): CheckedHostTls {
  const warnings: RouteWarning[] = [];
  const warn: Warn = (reason, message) => warnings.push({ object: wanted.object, reason, message });
  const keywords = new Map<string, string>();
  for (const { field, keyword, example, isValid } of OPTIONS) {
    const value = wanted[field];
    if (value === undefined) continue;
    if (value.length <= LONGEST_OPTION && isValid(value)) keywords.set(keyword, value);
    else
      warn('TlsOptionInvalid', `${field} ${quoted(value)} is ignored: expected a value such as "${example}"`);
  }
  const clients = wanted.clientCertificates && clientCheck(wanted.clientCertificates, warn);
  return { keywords, clients, warnings };
}

function clientCheck(wanted: ClientCertificates, warn: Warn): ClientCheck {
  const { ca, crl = '', verify, subject = '', errorPage = '' } = wanted;
  const closed = (why: string): ClientCheck => {
    warn('ClientCaInvalid', `its hosts answer 403, because client certificates cannot be checked: ${why}`);
    return { verify: 'closed' };
  };
  const authorities = readAuthorities(ca);
  if ('problem' in authorities) return closed(`"ca.crt": ${authorities.problem}`);
  const lists = readRevocations(crl);
  if (crl !== '' && lists === undefined) {
    return closed('"ca.crl": expected revocation lists as PEM text');
  }
  if (subject.length > LONGEST_OPTION)
    return closed(`the pattern of subjects is longer than ${LONGEST_OPTION} characters`);
  const isUrl = /^(?:(?:https?:\/)?\/[!-~]{0,2000})?$/.test(errorPage);
  if (!isUrl) warn('TlsOptionInvalid', `the error page ${quoted(errorPage)} is ignored: expected a URL`);
  return {
    verify,
    flags: flagsOf(wanted),
    subject,
    errorPage: isUrl ? errorPage : '',
    ca: pemFile(authorities.pem),
    crl: lists === undefined ? undefined : pemFile(lists),
    pages: pagesOf(wanted, warn),
  };
}

function pagesOf({ pages = {} }: ClientCertificates, warn: Warn): NonNullable<ClientCheck['pages']> {
  return Object.entries(pages).flatMap(([replaced, page]) => {
    const { status = replaced, headers = [], body } = page;
    const lines = headers.map((edit) =>
      'value' in edit && typeof edit.value === 'string' ? `${edit.name.toLowerCase()}:${edit.value}\n` : '',
    );
    const value = [
      status,
      ...[lines.join(''), body].map((text) => Buffer.from(text).toString('base64')),
    ].join('|');
    const problem =
      value.length > LONGEST_PAGE
        ? 'it is longer than 9 kB'
        : featuresProblem({ errorPages: { [replaced]: page } });
    if (problem === undefined) return [[replaced, value] as const];
    warn('TlsOptionInvalid', `the page for ${replaced} is ignored: ${problem}`);
    return [];
  });
}

function flagsOf({ forward, errorStatus, xSslHeaders: headers }: ClientCertificates): readonly string[] {
  return [
    forward && 'forward',
    errorStatus === 303 && 'see-other',
    headers && 'x-ssl',
    headers?.certificate && 'x-der',
    headers?.lowerCase && 'lower',
    headers?.sha2Bits && `sha${headers.sha2Bits}`,
  ].filter((flag) => typeof flag === 'string');
}

function pemFile(pem: string): PemFile {
  return { name: `clients-${digest(pem)}`, pem };
}

function isListOf(item: RegExp, text: string, separator = ':'): boolean {
  return text.split(separator).every((part) => item.test(part));
}

function openSslAccepts(options: SecureContextOptions): boolean {
  try {
    createSecureContext(options);
    return true;
  } catch {
    return false;
  }
}
