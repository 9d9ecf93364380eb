import { createHmac } from 'node:crypto';
import { lastResult, ListInput, NONE, type List } from '@haptic/collections';
import type { FetchRules } from '@haptic/core/contract';
import { z } from 'zod';
import type { PreparedRoute } from '../../../match/prepared-route.ts';
import type { MapEntry } from '../../../model/map-entry.ts';
import { discoveryUrl, endpointOf, jsonOf, type Fetch, type Problem } from '../../discovery.ts';
import { FetchedSources, usesOf } from '../../fetched-sources.ts';
import type { Oidc } from '../../model.ts';
import { loginName, termsOf } from './index.ts';

/** An entry has to fit into a line of a map. */
const LONGEST_ENTRY = 12_000;
const REQUIRED = ['authorization_endpoint', 'token_endpoint'];
const OPTIONAL = ['userinfo_endpoint', 'revocation_endpoint', 'end_session_endpoint'];
const TRAITS = [
  'id_token_signing_alg_values_supported',
  'userinfo_signing_alg_values_supported',
  'token_endpoint_auth_methods_supported',
  'authorization_response_iss_parameter_supported',
];
const trait = z.union([z.boolean(), z.array(z.string())]);

/** What all logins of a render share. */
export interface LoginContext {
  /** In base64, between commas. The first one signs. */
  readonly keys: string;
  readonly rules: FetchRules | undefined;
}

type Entries = { readonly entries: readonly MapEntry[] };

/**
 * The entries of `features-users.map` for routes with `oidc`: `<name>` has the keys for HAProxy, and `<name>.client` all that HAProxy
 * passes on to the agent, as agent/src/login/question.ts reads it.
 */
export class Logins {
  readonly entries: List<MapEntry>;
  readonly fetched: FetchedSources<Oidc, Entries>;
  readonly #logins = new ListInput<Entries>();
  #context: (() => LoginContext) | undefined;

  constructor(routes: List<PreparedRoute>) {
    const uses = routes.flatMap((route) => usesOf(route, ({ oidc }) => oidc, loginName));
    this.fetched = new FetchedSources(
      uses,
      ({ value }) => value.issuer,
      () => {
        const build = lastResult(entriesOf);
        return (oidc, fetch) => {
          const [document, { keys, rules }] = [fetch(discoveryUrl(oidc.issuer), 'issuer'), this.#context!()];
          return typeof document === 'string' ? build(oidc, document, keys, rules) : document;
        };
      },
    );
    this.entries = this.#logins.flatMap(({ entries }) => entries);
  }

  /** @param context Called only if a route has a login. */
  update(fetch: Fetch, context: () => LoginContext): void {
    this.#context = lastResult(context);
    this.#logins.set(this.fetched.read(fetch));
  }
}

function entriesOf(
  oidc: Oidc,
  document: string,
  masters: string,
  rules: FetchRules | undefined,
): Entries | Problem {
  const { issuer, ...terms } = termsOf(oidc);
  const members = Object(jsonOf(document)) as Record<string, unknown>;
  const server: Record<string, unknown> = {
    issuer,
    ...Object.fromEntries(TRAITS.map((name) => [name, trait.safeParse(members[name]).data])),
  };
  for (const member of [...REQUIRED, ...OPTIONAL]) {
    const url = endpointOf(issuer, document, member);
    if (typeof url === 'string') server[member] = url;
    else if (REQUIRED.includes(member)) return url;
  }
  const name = loginName(oidc);
  const keys = masters
    .split(',')
    .map((key) => createHmac('sha256', Buffer.from(key, 'base64')).update(name).digest('base64'));
  const { allowHosts = [], allowAddresses = [] } = rules ?? {};
  const namespace = oidc.secret?.split('/')[0];
  const login = {
    name,
    namespace,
    keys,
    server,
    ...terms,
    clientSecret: oidc.clientSecret,
    allowHosts,
    allowAddresses,
  };
  const client = Buffer.from(JSON.stringify(login)).toString('base64url');
  if (client.length > LONGEST_ENTRY)
    return { problem: 'the URLs of its issuer, its scopes and the allowed hosts exceed 9 KB together' };
  const entry = (key: string, value: string): MapEntry => Object.freeze({ key, value, objects: NONE });
  return { entries: [entry(name, keys.join()), entry(`${name}.client`, client)] };
}
