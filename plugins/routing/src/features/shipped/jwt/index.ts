import { perObject } from '@haptic/collections';
import { z } from 'zod';
import { digest } from '../../../model/digest.ts';
import { claimHeaders, claimRules, encodedClaims, shownClaims, stepRules } from '../../claims.ts';
import { defineFeature } from '../../definition.ts';
import { fetchedUrl } from '../../discovery.ts';
import type { Jwt } from '../../model.ts';
import { line, list, milliseconds, scope, token, without } from '../../value-schemas.ts';
import { shown, some } from '../../wording.ts';
import { ALGORITHMS, readKeys } from './keys.ts';
import {
  algorithmsOfSecret,
  OF_SECRETS,
  SECRET_KEYS,
  secretsProblem,
  sharedSecrets,
} from './shared-secrets.ts';

const LONGEST_LEEWAY = 600_000;

const schema = z
  .strictObject({
    keys: z.string().max(256 * 1024),
    sharedSecrets,
    secret: z.string(),
    jwksUrl: fetchedUrl.describe('Where the controller fetches the keys.'),
    issuer: line
      .min(1)
      .max(1024)
      .describe('The claim `iss`. Without other keys, its discovery document names them.'),
    audiences: list(line.min(1).max(1024))
      .min(1)
      .describe('The claim `aud` has one of these; `*` is any. Default: tokens must not have the claim.'),
    algorithms: list(z.enum([...ALGORITHMS, ...OF_SECRETS]))
      .min(1)
      .describe('Default: all that fit the key.'),
    scopes: list(scope).describe('The claim `scope` or `scp` has all of these.'),
    leeway: milliseconds.describe('How far clocks may differ. Default: `30s`.'),
    header: token.describe('The header with the token. Default: Authorization, after `Bearer`.'),
    ...claimRules,
  })
  .partial()
  .superRefine(without(problemOf));

function problemOf({
  keys,
  sharedSecrets: secrets,
  jwksUrl,
  issuer,
  algorithms,
  leeway = 0,
}: Jwt): string | undefined {
  if (leeway > LONGEST_LEEWAY) return 'expected a leeway of at most 10m';
  if (keys !== undefined && secrets) return 'expected public keys or a shared secret, not both';
  if ((keys ?? secrets) !== undefined && jwksUrl !== undefined)
    return 'expected a Secret or a JWKS URL, not both';
  if (secrets) return secretsProblem(secrets, algorithms);
  if (algorithms?.every((one) => one.startsWith('HS')))
    return `expected a Secret with only the key "secret" for ${algorithms.join(', ')}`;
  if (keys !== undefined) return keysProblem(keys);
  if (jwksUrl !== undefined || (z.validate(fetchedUrl, issuer) && !issuer.includes('?'))) return undefined;
  return 'expected a Secret with keys, a JWKS URL, or the URL of an issuer';
}

function keysProblem(text: string): string | undefined {
  const read = readKeys(text);
  return 'problem' in read ? read.problem : undefined;
}

/** The key in `features.map` of the keys that verify a route's tokens. It stays while a URL serves other keys. */
export const keySetId = perObject(({ keys, jwksUrl, issuer }: Jwt): string => {
  const source = keys === undefined ? (jwksUrl === undefined ? { issuer } : { jwksUrl }) : { keys };
  return `jwt-${digest(JSON.stringify(source))}`;
});

/** Shared secrets are listed as key-sets.ts lists public keys. No entry of `features.map` has their `keys`, so older libraries close the route. */
function encodedKeys(jwt: Jwt): object {
  if (!jwt.sharedSecrets) return { keys: keySetId(jwt) };
  const listed = jwt.sharedSecrets.map((secret) => `:${algorithmsOfSecret(secret).join()}:${secret}`);
  return { keys: `shared-${jwt.secret ?? ''}`, isShared: true, sharedSecrets: listed.join('|') };
}

export const jwtFeature = defineFeature({
  name: 'jwt',
  doc: 'Requests need a signed token. Others get 401, and tokens without the rights 403.',
  schema,
  guards: 'identity',
  stage: 'access',
  step: 'check_jwt',
  rules: stepRules((jwt: Jwt) => [jwt.header, ...claimHeaders(jwt)]),
  trustedHeaders: claimHeaders,
  fromSecret: {
    fields: ['keys', 'sharedSecrets', 'secret'],
    doc: 'A Secret of this namespace with public keys in the key `jwks.json` or `pubkey.pem`, or else a shared secret in the key `secret`.',
    read(data, secret, bytes) {
      const keys = data.get('jwks.json') ?? data.get('pubkey.pem');
      if (keys !== undefined) return keysProblem(keys) ?? { keys };
      if (!data.get('secret')) return 'it has none of the keys "jwks.json", "pubkey.pem" and "secret"';
      const secrets = SECRET_KEYS.flatMap((key) => bytes.get(key)?.toString('base64') || []);
      return secretsProblem(secrets) ?? { sharedSecrets: secrets, secret };
    },
  },
  secrets: ['sharedSecrets'],
  encode: (jwt) => ({
    ...encodedKeys(jwt),
    issuer: jwt.issuer,
    // Google writes both into its tokens (OpenID Connect Core, 15.6.2).
    shortIssuer: jwt.issuer === 'https://accounts.google.com' ? 'accounts.google.com' : undefined,
    audiences: jwt.audiences && new Set(jwt.audiences),
    algorithms: jwt.algorithms && new Set(jwt.algorithms),
    scopes: jwt.scopes,
    leeway: (jwt.leeway ?? 30_000) / 1000,
    header: jwt.header?.toLowerCase(),
    ...encodedClaims(jwt),
  }),
  explain(jwt) {
    const { issuer, jwksUrl, secret, audiences, scopes = [] } = jwt;
    return [
      `asks for a token${issuer ? ` of ${issuer}` : ''}${audiences ? ` for ${some(audiences)}` : ''}`,
      ...(jwksUrl ? [`keys from ${shown(jwksUrl)}`] : []),
      ...(secret ? [`the shared secret of ${secret}`] : []),
      ...(scopes.length > 0 ? [`needs the scopes ${some(scopes)}`] : []),
      ...shownClaims(jwt),
    ].join('; ');
  },
  doubt: 'an invalid token gets 401, and all requests get 503 while the keys are missing',
});
