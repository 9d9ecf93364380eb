import { createServer, type RequestListener } from 'node:http';
import { Provider } from 'oidc-provider';
import { signingKey } from './issuer.ts';
import { ask, listening, type Answer, type Question } from './site.ts';

export const CLIENT = { 'client-id': 'shop', 'client-secret': 'a secret: with-signs+%' };

export interface TestProvider {
  readonly issuer: string;
  /** By user. */
  readonly groups: Map<string, readonly string[]>;
  /** The kinds of all grants that it has made. */
  readonly grants: string[];
  /** Seconds. */
  tokenLife: number;
  isDown: boolean;
}

/** Starts `oidc-provider` on the loopback interface. Its forms take any name and password, and each refresh token works once. */
export async function startProvider(callbacks: readonly string[]): Promise<TestProvider> {
  let listener: RequestListener | undefined;
  const port = await listening(
    createServer((request, response) =>
      state.isDown ? response.writeHead(503).end() : listener!(request, response),
    ),
  );
  const state: TestProvider = {
    issuer: `http://127.0.0.1:${port}`,
    groups: new Map(),
    grants: [],
    tokenLife: 3600,
    isDown: false,
  };
  const provider = new Provider(state.issuer, {
    clients: [
      {
        client_id: CLIENT['client-id'],
        client_secret: CLIENT['client-secret'],
        redirect_uris: [...callbacks],
        grant_types: ['authorization_code', 'refresh_token'],
        userinfo_signed_response_alg: 'RS256',
      },
    ],
    jwks: { keys: [signingKey('one', 'RS256').privateKey.export({ format: 'jwk' })] },
    cookies: { keys: ['only for tests'] },
    claims: { openid: ['sub'], email: ['email'], profile: ['groups'] },
    features: { revocation: { enabled: true }, jwtUserinfo: { enabled: true } },
    pkce: { required: () => true },
    issueRefreshToken: () => true,
    rotateRefreshToken: true,
    ttl: {
      AccessToken: () => state.tokenLife,
      Grant: 3600,
      IdToken: 3600,
      Interaction: 3600,
      RefreshToken: 3600,
      Session: 3600,
    },
    findAccount: (_, sub) => ({
      accountId: sub,
      claims: () => ({ sub, email: `${sub}@shop.test`, groups: state.groups.get(sub) }),
    }),
  });
  provider.on('grant.success', ({ oidc }) => state.grants.push(String(oidc.params?.['grant_type'])));
  const callback = provider.callback();
  listener = (request, response) => void callback(request, response);
  return state;
}

/** A client that keeps cookies. It sends every request to the loopback interface, at the port of its URL. */
export class Visitor {
  readonly #jars = new Map<string, Map<string, string>>();

  cookie(url: string): string {
    return [...this.#jar(url)].map((pair) => pair.join('=')).join('; ');
  }

  async ask(url: string, question: Question = {}): Promise<Answer> {
    const { port, host, pathname, search } = new URL(url);
    const headers = { host, accept: 'text/html', cookie: this.cookie(url), ...question.headers };
    const answer = await ask(Number(port), '', { ...question, path: pathname + search, headers });
    for (const line of answer.headers['set-cookie'] ?? []) {
      const [, name = '', value] = /^([^=]*)=([^;]*)/.exec(line)!;
      if (value) this.#jar(url).set(name, value);
      else this.#jar(url).delete(name);
    }
    return answer;
  }

  /** Follows redirects and fills in the provider's forms. Returns the first other answer, or the redirect to a URL with `stop`. */
  async open(url: string, user: string, stop = '\n'): Promise<Answer> {
    let question: Question = {};
    for (let step = 0; step < 12; step += 1) {
      const answer = await this.ask(url, question);
      const [{ location }, prompt] = [answer.headers, /name="prompt" value="(\w+)"/.exec(answer.body)?.[1]];
      if (location === undefined ? prompt === undefined : new URL(location, url).pathname.includes(stop))
        return answer;
      const headers = { 'content-type': 'application/x-www-form-urlencoded' };
      question = location
        ? {}
        : { method: 'POST', headers, body: `prompt=${prompt}&login=${user}&password=any` };
      url = new URL(location ?? url, url).href;
    }
    throw new Error(`the redirects do not end: ${url}`);
  }

  #jar(url: string): Map<string, string> {
    const { hostname } = new URL(url);
    return this.#jars.get(hostname) ?? this.#jars.set(hostname, new Map()).get(hostname)!;
  }
}
