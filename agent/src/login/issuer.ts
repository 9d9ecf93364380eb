import type { Log } from '@haptic/core/contract';
import * as client from 'openid-client';
import type { Session } from './cookies.ts';
import { guardedFetch } from './guarded-fetch.ts';
import type { Login } from './question.ts';

/** Two requests fit into the time that HAProxy waits by default. */
const TIMEOUT_SECONDS = 4;
/** A session with a refresh token is renewed when its access token ends, within these limits. Seconds. */
const [SOONEST, USUAL, LATEST] = [2, 300, 3600];
/** The seconds until an issuer is asked again for the claims that it has not told. */
const RETRY = 10;
/** json.lua refuses a session with a claim of more levels. */
const DEEPEST = 14;
/** Claims about the ID token itself. */
const OF_TOKEN = new Set(['aud', 'azp', 'exp', 'iat', 'nbf', 'jti', 'nonce', 'at_hash', 'c_hash', 's_hash']);
/** Claims that only ID tokens have. */
const OF_SIGN_IN = new Set(['iss', 'auth_time', 'sid', 'acr', 'amr']);

/** What a sign-in must remember between its start and the callback. */
export interface Attempt {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
  readonly callback: string;
}

type Tokens = client.TokenEndpointResponse & client.TokenEndpointResponseHelpers;

export const nowInSeconds = (): number => Math.floor(Date.now() / 1000);

/** The requests of one login to its issuer. */
export class Issuer {
  readonly #login: Login;
  readonly #log: Log;
  readonly #config: client.Configuration;

  constructor(login: Login, log: Log) {
    this.#login = login;
    this.#log = log;
    const server = login.server as client.ServerMetadata;
    this.#config = new client.Configuration(server, login.clientId, undefined, authentication(login, server));
    this.#config.timeout = TIMEOUT_SECONDS;
    const fetch = guardedFetch(login);
    this.#config[client.customFetch] = async (url, how) =>
      how.method === 'POST' ? await withoutEmptyMembers(await fetch(url, how)) : await fetch(url, how);
    // For an issuer in the cluster. The operator has allowed its host.
    if (server.issuer.startsWith('http:')) client.allowInsecureRequests(this.#config);
  }

  async start(callback: string): Promise<{ readonly attempt: Attempt; readonly location: string }> {
    const [state, nonce, verifier] = [
      client.randomState(),
      client.randomNonce(),
      client.randomPKCECodeVerifier(),
    ];
    const { scope } = this.#login;
    const url = client.buildAuthorizationUrl(this.#config, {
      redirect_uri: callback,
      scope,
      state,
      nonce,
      code_challenge: await client.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    });
    return { attempt: { state, nonce, verifier, callback }, location: url.href };
  }

  async finish({ state, nonce, verifier, callback }: Attempt, query: URLSearchParams): Promise<Session> {
    const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier };
    const tokens = await client.authorizationCodeGrant(
      this.#config,
      new URL(`${callback}?${query.toString()}`),
      checks,
    );
    return await this.#session(tokens, { since: nowInSeconds(), claims: { sub: tokens.claims()!.sub } });
  }

  /** Undefined if the issuer has ended the session. */
  async refresh(session: Session): Promise<Session | undefined> {
    try {
      const tokens = await client.refreshTokenGrant(this.#config, session.refreshToken!);
      const { sub = session.claims['sub'] } = tokens.claims() ?? {};
      if (sub !== session.claims['sub']) return undefined;
      const renewed = await this.#session(tokens, session);
      // Without an ID token, only a new sign-in can tell whether a missing claim still holds.
      const isMissing = (name: string): boolean => !OF_SIGN_IN.has(name) && !(name in renewed.claims);
      return !tokens.id_token && Object.keys(session.claims).some(isMissing) ? undefined : renewed;
    } catch (error) {
      const isAnswer = error instanceof client.ResponseBodyError;
      if (isAnswer && (error.status === 400 || error.error === 'invalid_grant')) return undefined;
      throw error;
    }
  }

  async revoke(refreshToken: string): Promise<void> {
    if (this.#login.server['revocation_endpoint']) await client.tokenRevocation(this.#config, refreshToken);
  }

  signOutUrl(): string | undefined {
    return this.#login.server['end_session_endpoint']
      ? client.buildEndSessionUrl(this.#config).href
      : undefined;
  }

  async #session(tokens: Tokens, before: Omit<Session, 'until'>): Promise<Session> {
    const [ofToken, ofUser] = [tokens.claims(), await this.#userInfo(tokens, String(before.claims['sub']))];
    // New claims replace all former ones, so that a user loses a group that the issuer no longer names.
    const all = ((ofToken ?? ofUser) ? [ofUser, ofToken] : [before.claims]).flatMap((one) =>
      Object.entries(one ?? {}),
    );
    const kept = all.filter(
      ([name, value]) => !OF_TOKEN.has(name) && value !== null && !isDeeper(value, DEEPEST),
    );
    const refreshToken = tokens.refresh_token ?? before.refreshToken;
    const renewal =
      nowInSeconds() + Math.min(Math.max(Math.floor(tokens.expires_in ?? USUAL), SOONEST), LATEST);
    return {
      since: before.since,
      until: Math.min(before.since + this.#login.lifetime, refreshToken ? renewal : Infinity),
      claims: Object.fromEntries(kept),
      retry: !ofUser && this.#login.server['userinfo_endpoint'] ? nowInSeconds() + RETRY : undefined,
      refreshToken,
    };
  }

  /** Some issuers tell groups only here, and others refuse the request. Rules for the missing claims then refuse the user. */
  async #userInfo(tokens: Tokens, subject: string): Promise<object | undefined> {
    const { issuer, userinfo_endpoint: endpoint } = this.#login.server;
    if (!endpoint) return undefined;
    try {
      return await client.fetchUserInfo(this.#config, tokens.access_token, subject);
    } catch (error) {
      this.#log.warn({ issuer, why: reasonOf(error) }, 'a session has only the claims of the ID token');
      return undefined;
    }
  }
}

function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return levels === 0 || Object.values(value).some((item) => isDeeper(item, levels - 1));
}

/** Some issuers write a token that they do not give as null or as an empty text, which the library refuses. */
async function withoutEmptyMembers(answer: Response): Promise<Response> {
  const body: unknown = await answer
    .clone()
    .json()
    .catch(() => undefined);
  if (answer.status !== 200 || typeof body !== 'object' || body === null) return answer;
  const given = Object.entries(body).filter(([, value]) => value !== null && value !== '');
  return Response.json(Object.fromEntries(given));
}

function authentication({ clientId, clientSecret }: Login, server: client.ServerMetadata): client.ClientAuth {
  if (server.token_endpoint_auth_methods_supported?.includes('client_secret_basic') === false)
    return client.ClientSecretPost(clientSecret);
  // The library also escapes `-`, `_` and `.`, which not all issuers undo.
  const pair = [clientId, clientSecret].map(encodeURIComponent).join(':');
  return (_server, _client, _body, headers) => headers.set('authorization', `Basic ${btoa(pair)}`);
}

/** The code by which the issuer has refused, such as `access_denied`. */
export function refusalOf(error: unknown): string | undefined {
  const isRefusal =
    error instanceof client.AuthorizationResponseError || error instanceof client.ResponseBodyError;
  return isRefusal ? error.error.replaceAll(/\W/g, '').slice(0, 64) : undefined;
}

/** Whether the issuer has refused the sign-in or its code. Other errors of the token endpoint, such as `invalid_client`, concern the route's client. */
export function refusesUser(error: unknown): boolean {
  if (!(error instanceof client.ResponseBodyError)) return error instanceof client.AuthorizationResponseError;
  return error.status !== 401 && ['invalid_grant', 'access_denied'].includes(error.error);
}

/** For the log. The errors of the library also hold tokens. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown';
  const cause =
    error.cause instanceof Error && !(error.cause instanceof SyntaxError) ? reasonOf(error.cause) : undefined;
  return [error.message.slice(0, 300), refusalOf(error), cause].filter(Boolean).join(': ');
}
