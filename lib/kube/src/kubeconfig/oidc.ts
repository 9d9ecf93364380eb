import { readFileSync } from 'node:fs';
import { TimeLimit } from '@haptic/core/tools';
import { Agent, request } from 'undici';
import { z } from 'zod';

const metadata = z.object({ token_endpoint: z.url() });
const tokens = z.object({ id_token: z.string(), refresh_token: z.string().optional() });

/** A token that ends within this time is renewed. */
const LEEWAY_MS = 10_000;
const LONGEST_RENEWAL_MS = 30_000;

/** ID token of the auth-provider `oidc`. Renewed tokens stay in memory: the kubeconfig is not written. */
export class OidcTokens {
  readonly #settings: Record<string, string>;
  readonly #signal: AbortSignal;
  #renewal: Promise<void> | undefined;

  /** @param signal Ends a running renewal. */
  constructor(settings: Readonly<Record<string, string>>, signal: AbortSignal) {
    this.#settings = { ...settings };
    this.#signal = signal;
  }

  async current(): Promise<string> {
    if (!isValid(this.#settings['id-token'])) {
      this.#renewal ??= this.#renew().finally(() => (this.#renewal = undefined));
      await this.#renewal;
    }
    return this.#settings['id-token'] ?? '';
  }

  async #renew(): Promise<void> {
    const settings = this.#settings;
    const { 'idp-issuer-url': issuer, 'refresh-token': refreshToken, 'client-id': id = '' } = settings;
    if (!issuer || !refreshToken)
      throw new Error('auth-provider oidc: the id-token expired and there is no refresh-token');
    const file = settings['idp-certificate-authority'];
    const data = settings['idp-certificate-authority-data'];
    const ca = data ? Buffer.from(data, 'base64') : file && readFileSync(file);
    const dispatcher = new Agent(ca ? { connect: { ca } } : {});
    using limit = new TimeLimit(LONGEST_RENEWAL_MS, this.#signal);
    const { signal } = limit;
    try {
      const found = await request(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`, {
        dispatcher,
        signal,
      });
      const endpoint = metadata.parse(await found.body.json()).token_endpoint;
      const secret = [id, settings['client-secret'] ?? ''].map(encodeURIComponent).join(':');
      const answer = await request(endpoint, {
        method: 'POST',
        dispatcher,
        signal,
        headers: {
          authorization: `Basic ${Buffer.from(secret).toString('base64')}`,
          'content-type': 'application/x-www-form-urlencoded',
        },
        body: new URLSearchParams({ grant_type: 'refresh_token', refresh_token: refreshToken }).toString(),
      });
      if (answer.statusCode !== 200)
        throw new Error(`auth-provider oidc: ${endpoint} answered ${answer.statusCode}`);
      const renewed = tokens.parse(await answer.body.json());
      settings['id-token'] = renewed.id_token;
      settings['refresh-token'] = renewed.refresh_token ?? refreshToken;
    } finally {
      await dispatcher.destroy();
    }
  }
}

function isValid(token = ''): boolean {
  try {
    const claims = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) as {
      exp?: unknown;
    };
    return typeof claims.exp === 'number' && claims.exp * 1000 > Date.now() + LEEWAY_MS;
  } catch {
    return false;
  }
}
