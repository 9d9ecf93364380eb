import { perObject } from '@haptic/collections';
import { z } from 'zod';
import { digest } from '../../../model/digest.ts';
import { claimHeaders, claimRules, encodedClaims, shownClaims, stepRules } from '../../claims.ts';
import { defineFeature } from '../../definition.ts';
import { fetchedUrl } from '../../discovery.ts';
import type { Oidc } from '../../model.ts';
import { line, list, milliseconds, scope } from '../../value-schemas.ts';

const HOUR = 3_600_000;
/** A key of sessions verifies for at least this long after its last signature. */
const LONGEST_LIFETIME = 7 * 24 * HOUR;

const schema = z
  .strictObject({
    issuer: fetchedUrl.regex(/^[^?]*$/, 'expected no query').describe('The URL of the identity provider.'),
    clientId: line.min(1).max(512),
    clientSecret: line.min(1).max(2048),
    secret: z.string().optional(),
    scopes: list(scope).optional().describe('Asked for besides `openid`. Default: `email` and `profile`.'),
    lifetime: milliseconds.optional().describe('The time until a user must sign in again. Default: `12h`.'),
    path: z
      .string()
      .regex(/^(?:\/[\w-][\w.-]{0,63}){1,8}$/, 'expected a path such as /app/oauth2')
      .optional()
      .describe('HAProxy answers `PATH/callback` and `PATH/sign_out`. Default: `/oauth2`.'),
    claims: claimRules.claims.optional(),
    forwardClaims: claimRules.forwardClaims.optional(),
  })
  .refine(
    ({ lifetime = HOUR }) => lifetime >= 1000 && lifetime <= LONGEST_LIFETIME,
    'expected a lifetime from 1s to 168h',
  );

/** What decides the content of a session. */
export function termsOf({ issuer, clientId, scopes = ['email', 'profile'], lifetime = 12 * HOUR }: Oidc) {
  return {
    issuer,
    clientId,
    scope: [...new Set(['openid', ...scopes.toSorted()])].join(' '),
    lifetime: Math.floor(lifetime / 1000),
  };
}

/** Names a login's cookies and map entries. Routes with equal terms and the same Secret share sessions; other namespaces never do. */
export const loginName = perObject(
  (oidc: Oidc): string => `haptic-login-${digest(JSON.stringify([termsOf(oidc), oidc.secret]))}`,
);

export const loginPath = ({ path = '/oauth2' }: Oidc): string => path;

export const oidcFeature = defineFeature({
  name: 'oidc',
  doc: 'Browsers without a session sign in at an identity provider. Other clients get 401.',
  schema,
  guards: 'identity',
  stage: 'access',
  step: 'check_session',
  rules: stepRules(claimHeaders),
  trustedHeaders: claimHeaders,
  fromSecret: {
    fields: ['clientId', 'clientSecret', 'secret'],
    isRequired: true,
    doc: 'A Secret of this namespace with the keys `client-id` and `client-secret`.',
    read(data, secret) {
      const [clientId, clientSecret] = ['client-id', 'client-secret'].map((key) => data.get(key)?.trim());
      return clientId && clientSecret
        ? { clientId, clientSecret, secret }
        : 'it needs "client-id" and "client-secret"';
    },
  },
  encode: (oidc) => ({
    name: loginName(oidc),
    path: loginPath(oidc),
    actions: Object.fromEntries(
      ['callback', 'sign_out'].map((action) => [`${loginPath(oidc)}/${action}`, action]),
    ),
    ...encodedClaims(oidc),
  }),
  explain: (oidc) =>
    [
      `browsers sign in at ${oidc.issuer} and return to ${loginPath(oidc)}/callback`,
      ...shownClaims(oidc),
    ].join('; '),
  doubt: 'a request without a valid session is sent to sign in, or gets 401',
});
