import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { Agent, ProxyAgent, type Dispatcher } from 'undici';
import { ExecPluginRunner } from './exec-plugin.ts';
import type { User } from './file.ts';
import type { KubeConfig } from './load.ts';
import { OidcTokens } from './oidc.ts';
import { proxyOf } from './proxy.ts';
import { tlsOf, type TlsOptions } from './tls.ts';

export interface Credentials {
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly dispatcher: Dispatcher;
}

/** Headers and connections for the requests of one user. Connections are kept for as long as their certificates stay the same. */
export class CredentialSource {
  readonly #config: KubeConfig;
  readonly #plugin: ExecPluginRunner | undefined;
  readonly #oidc: OidcTokens | undefined;
  readonly #closing = new AbortController();
  #pool: { readonly key: string; readonly dispatcher: Dispatcher } | undefined;

  constructor(config: KubeConfig) {
    const { user } = config;
    const provider = user['auth-provider'];
    this.#config = config;
    this.#oidc = provider ? new OidcTokens(provider.config ?? {}, this.#closing.signal) : undefined;
    // As in client-go, the exec credential plugin is not used if the kubeconfig has a token, a password or a certificate.
    const hasOwn = [
      user.token,
      user.tokenFile,
      user.username,
      user['client-key'],
      user['client-key-data'],
    ].some(Boolean);
    this.#plugin = user.exec && !hasOwn ? new ExecPluginRunner(config, this.#closing.signal) : undefined;
  }

  async current(): Promise<Credentials> {
    const { user, server } = this.#config;
    const headers = impersonationHeaders(user);
    // client-go sends no credentials over plain http.
    if (!server.startsWith('https:')) return { headers, dispatcher: this.#dispatcher({}) };
    const credential = await this.#plugin?.current();
    const { cert, key } = credential ?? {};
    const token =
      credential?.token ?? bearerToken(user) ?? (user.username ? undefined : await this.#oidc?.current());
    if (token !== undefined) headers['Authorization'] = `Bearer ${token}`;
    else if (user.username !== undefined) headers['Authorization'] = basicAuthorization(user);
    return {
      headers,
      dispatcher: this.#dispatcher({
        ...tlsOf(this.#config),
        ...(cert !== undefined && key !== undefined && { cert, key }),
      }),
    };
  }

  /** Called after a 401. A credential plugin then creates new credentials for the next request. */
  rejected(): void {
    this.#plugin?.discard();
  }

  /** Stops a running credential plugin and closes the current connections. Those with older certificates close after their requests. */
  async close(): Promise<void> {
    this.#closing.abort();
    const pool = this.#pool;
    this.#pool = undefined;
    await pool?.dispatcher.destroy();
  }

  #dispatcher(tls: TlsOptions): Dispatcher {
    const key = JSON.stringify(tls);
    if (this.#pool?.key === key) return this.#pool.dispatcher;
    const dispatcher = connectionPool(proxyOf(this.#config), tls);
    // The old pool ends by itself when the requests that still run on it are done.
    void this.#pool?.dispatcher.close().catch(() => undefined);
    this.#pool = { key, dispatcher };
    return this.#pool.dispatcher;
  }
}

function connectionPool(proxy: URL | undefined, tls: TlsOptions): Dispatcher {
  // HTTP/1.1: each watch has its own connection, so one that stalls or breaks takes no other with it.
  if (proxy === undefined) {
    // Without a shared context, each connection parses the certificates again.
    const connect = { ...tls, secureContext: createSecureContext(tls), keepAliveInitialDelay: 30_000 };
    return new Agent({ allowH2: false, connect });
  }
  return new ProxyAgent({
    allowH2: false,
    uri: proxy.href,
    requestTls: tls,
    // Pass TLS options only for an https proxy: with them, undici would also use TLS to a SOCKS proxy.
    ...(proxy.protocol === 'https:' && { proxyTls: tls }),
  });
}

/** The bearer token. `tokenFile` takes precedence, because rotated tokens are written there. */
function bearerToken({ token, tokenFile }: User): string | undefined {
  if (tokenFile === undefined) return token;
  try {
    return readFileSync(tokenFile, 'utf8').trim() || token;
  } catch (error) {
    if (token !== undefined) return token;
    throw error;
  }
}

function basicAuthorization({ username = '', password = '' }: User): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
}

function impersonationHeaders(user: User): Record<string, string | string[]> {
  if (user.as === undefined) return {};
  const headers: Record<string, string | string[]> = { 'Impersonate-User': user.as };
  if (user['as-uid'] !== undefined) headers['Impersonate-Uid'] = user['as-uid'];
  if (user['as-groups'].length > 0) headers['Impersonate-Group'] = user['as-groups'];
  for (const [key, values] of Object.entries(user['as-user-extra'])) {
    headers[`Impersonate-Extra-${escapeHeaderName(key)}`] = values;
  }
  return headers;
}

/** Percent-encodes the bytes that a header name may not contain, and `%` itself. */
function escapeHeaderName(name: string): string {
  const escaped = (byte: string): string =>
    `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  return Buffer.from(name)
    .toString('latin1')
    .replace(/[^!#$&'*+\-.^_`|~\w]/g, escaped);
}
