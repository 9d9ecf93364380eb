import type { ObjectRef } from '@haptic/core/contract';
import type { ErrorPage } from '../features/model.ts';
import type { BackendRef } from '../model/route.ts';

/** Which certificates clients must show. */
export interface ClientCertificates {
  /** The CAs as PEM text. If it is empty or invalid, all requests are refused. */
  readonly ca: string;
  /** Revocation lists of these CAs as PEM text. */
  readonly crl?: string;
  /** `optional` also admits clients without a certificate, `any` also those with an invalid one. */
  readonly verify: 'required' | 'optional' | 'any';
  /** Whether the application gets the whole certificate, besides the result of the check, subject and issuer. */
  readonly forward?: boolean;
  /** Refused clients are redirected to this URL. */
  readonly errorPage?: string;
  readonly errorStatus?: 302 | 303;
  /** Custom error pages by status: 421 (the SNI name differs from the host), 495 (invalid client certificate), 496 (none sent). */
  readonly pages?: Readonly<Record<string, ErrorPage>>;
  /** A regular expression to search for in the client certificate's subject (RFC 2253). Without a match the client gets 403. */
  readonly subject?: string;
  /**
   * Sends the headers X-SSL-Client-CN, -DN and -SHA1 to the server; `sha2Bits` adds -SHA2, and `certificate` adds -Cert. `lowerCase`
   * writes the fingerprints in lower case. Refused clients get status 495 (invalid certificate) or 496 (none).
   */
  readonly xSslHeaders?: {
    readonly certificate?: boolean;
    readonly lowerCase?: boolean;
    readonly sha2Bits?: 224 | 256 | 384 | 512;
  };
}

export type TlsVersion = 'TLSv1.0' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3';

/**
 * The TLS options that an object requests for its hosts on `settings.ssl.listeners`. For each field, the oldest object
 * that sets it decides. Frozen; sources should return the same object while it is unchanged.
 */
export interface HostTls {
  readonly object: ObjectRef;
  /** Creation time of the object, as in `Route`. */
  readonly age?: number;
  /** Hosts of its rules in lower case: `shop.test`, `*.shop.test` for one label below it, `*` for rules without a host. */
  readonly hosts: readonly string[];
  readonly clientCertificates?: ClientCertificates;
  /**
   * TLS connections go to `backend` without being decrypted, or are closed if it is absent. With `servesPlain`, plain HTTP requests for
   * the host are routed by its rules.
   */
  readonly passthrough?: { readonly backend?: BackendRef; readonly servesPlain?: boolean };
  /** This and the following fields override the settings of the same names in `settings.ssl`. */
  readonly ciphers?: string;
  readonly cipherSuites?: string;
  readonly minVersion?: TlsVersion;
  readonly maxVersion?: TlsVersion;
  readonly alpn?: string;
}
