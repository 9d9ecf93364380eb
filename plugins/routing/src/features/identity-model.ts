/** What a verified token must say about its client, and what the server learns of it. A name may be a path such as `realm_access.roles`. */
export interface ClaimRules {
  /** All must hold. With `values`, the claim or one of its items is one of them. */
  readonly claims?: readonly { readonly name: string; readonly values?: readonly string[] }[];
  /** The client's headers with these names are removed, also if the claim is missing. */
  readonly forwardClaims?: readonly { readonly claim: string; readonly header: string }[];
}

/** The keys come from `sharedSecrets` or `keys`, else from `jwksUrl`, else from the discovery document of `issuer`. */
export interface Jwt extends ClaimRules {
  /** A JWKS, or public keys or certificates as PEM text. */
  readonly keys?: string;
  /** For HS256 to HS512, in base64. */
  readonly sharedSecrets?: readonly string[];
  /** `namespace/name` of the Secret with `sharedSecrets`. */
  readonly secret?: string;
  readonly jwksUrl?: string;
  readonly issuer?: string;
  readonly audiences?: readonly string[];
  readonly algorithms?: readonly string[];
  readonly scopes?: readonly string[];
  readonly leeway?: number;
  readonly header?: string;
}

export interface ApiKey {
  /** `sha256` is the digest of a key, in lower case. */
  readonly keys: readonly { readonly sha256: string; readonly consumer?: string }[];
  /** `namespace/name` of the Secret with the keys. With it, a new key changes one entry of a map. */
  readonly secret?: string;
  readonly header?: string;
  readonly query?: string;
  readonly consumerHeader?: string;
  readonly forward?: boolean;
}

export interface Oidc extends ClaimRules {
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret: string;
  /** `namespace/name` of the Secret with the client. Logins with different ones accept no cookie of each other. */
  readonly secret?: string;
  readonly scopes?: readonly string[];
  readonly lifetime?: number;
  /** The start of the paths `callback` and `sign_out`. */
  readonly path?: string;
}
