import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { standInIssuer } from '../../../examples/quickstart/issuer.ts';
import { pidsOf, up } from '../../../test/e2e/haptic-process.ts';
import { LOOPBACK_STORE, own, signed, signingKey } from '../../../test/features/issuer.ts';
import { CLIENT, Visitor } from '../../../test/features/provider.ts';
import { freePort } from '../../../test/haproxy/free-port.ts';
import { tempDir } from '../../../test/haproxy/temp-dir.ts';
import { until } from '../../../test/haproxy/until.ts';
import { backend } from '../../../test/support/gateway-objects.ts';
import { asYaml, ingress, secret } from '../../../test/support/objects.ts';
import { startHandWritten } from './peers.ts';
import { browserHeaders, type Proxy, type Setup, type Shape } from './shapes.ts';

/** More tokens than all threads of HAProxy remember. */
const TOKENS = 8000;

/** The further claims of an access token of Keycloak. */
const ofKeycloak = () => ({
  iat: 1_800_000_000,
  auth_time: 1_800_000_000,
  jti: randomUUID(),
  typ: 'Bearer',
  azp: 'web',
  sid: randomUUID(),
  acr: '1',
  'allowed-origins': ['https://shop.test'],
  realm_access: { roles: ['offline_access', 'uma_authorization', 'default-roles-shop'] },
  resource_access: { account: { roles: ['manage-account', 'manage-account-links', 'view-profile'] } },
  email_verified: true,
  name: 'Ada Lovelace',
  preferred_username: 'ada',
  given_name: 'Ada',
  family_name: 'Lovelace',
  email: 'ada@shop.test',
});

export interface Comparison {
  readonly name: string;
  /** What is measured. Default: HAPTIC. */
  readonly column?: string;
  readonly measured: readonly [Proxy, Shape];
  readonly base: readonly [Proxy, Shape];
}

/** The fewest rules that check issuer, audience, times and algorithm, choose the key by `kid` and set a header, with values in maps. */
async function startTokenFloor(setup: Setup, files: string, issuer: string): Promise<Proxy> {
  await writeFile(join(files, 'policies.map'), `token.test one|${issuer}|shop\n`);
  await writeFile(join(files, 'keys.map'), `one|one|RS256 ${files}/key.pem\n`);
  const claim = (name: string, type = '') => `var(txn.token),jwt_payload_query('$.${name}'${type})`;
  const rules = [
    // HAProxy loads only the keys that a rule names.
    `acl loads str(-),jwt_verify(RS256,${files}/key.pem) -m int 1`,
    `set-var(txn.policy) req.hdr(host),map_str(${files}/policies.map)`,
    'set-var(txn.token) http_auth_bearer',
    "set-var(txn.alg) var(txn.token),jwt_header_query('$.alg')",
    "set-var(txn.kid) var(txn.token),jwt_header_query('$.kid')",
    `set-var(txn.key) var(txn.policy),field(1,|),concat(|,txn.kid),concat(|,txn.alg),map_str(${files}/keys.map)`,
    'deny if !{ var(txn.token),jwt_verify(txn.alg,txn.key) -m int 1 }',
    'set-var(txn.now) date',
    `deny if !{ ${claim('exp', ",'int'")},sub(txn.now) gt 0 } or { ${claim('nbf', ",'int'")},sub(txn.now) gt 0 }`,
    ...['iss', 'aud'].flatMap((name, index) => [
      `set-var(txn.wanted) var(txn.policy),field(${index + 2},|)`,
      `deny if !{ ${claim(name)},strcmp(txn.wanted) eq 0 }`,
    ]),
    `set-header X-User %[${claim('sub')}]`,
  ];
  const frontend = rules.map((rule) => (rule.startsWith('acl') ? rule : `http-request ${rule}`)).join('\n');
  return startHandWritten(setup, { frontend });
}

/** Tokens beside hand-written rules that only verify the signature, and sessions and API keys beside a plain route of the same HAProxy. */
export async function guardComparisons(setup: Setup): Promise<readonly Comparison[]> {
  const { haproxy, origin, sites } = setup;
  const [dir, files, key] = [await tempDir(), await tempDir(), signingKey('one', 'RS256')];
  const issuerPort = await freePort();
  const issuer = `http://127.0.0.1:${issuerPort}`;
  standInIssuer(issuer).listen(issuerPort, '127.0.0.1').unref();
  const guarded = (name: string, annotations: Record<string, string>) =>
    ingress(name, { service: 'web', annotations: own(annotations) });
  const objects = [
    ...backend('web', origin),
    ...sites.map((host) => ingress(host, { host, service: 'web' })),
    secret('all', { ...CLIENT, 'pubkey.pem': key.pem, keys: 'open:ann' }),
    guarded('token', {
      'jwt-secret': 'all',
      'jwt-issuer': issuer,
      'jwt-audience': 'shop',
      'jwt-forward-claims': 'sub:X-User',
    }),
    guarded('key', { 'api-key-secret': 'all' }),
    guarded('login', { 'oidc-secret': 'all', 'oidc-issuer': issuer, 'oidc-forward-claims': 'sub:X-User' }),
  ];
  await writeFile(join(dir, 'all.yaml'), asYaml(objects));
  await writeFile(join(files, 'host.json'), JSON.stringify({ plugins: [LOOPBACK_STORE] }));
  await writeFile(join(files, 'key.pem'), key.pem);
  const frontend = `http-request deny if !{ http_auth_bearer,jwt_verify(RS256,${files}/key.pem) -m int 1 }`;
  const bare = await startHandWritten(setup, { frontend });

  const floor = await startTokenFloor(setup, files, issuer);

  const claims = (index: number) => ({
    iss: issuer,
    aud: 'shop',
    sub: `user-${index}`,
    scope: 'read write',
    groups: ['a', 'b'],
  });
  /** A script for wrk that sends another token each time. */
  async function tokenScript(name: string, more: () => object): Promise<string> {
    const tokens = await Promise.all(
      Array.from({ length: TOKENS }, (_, index) => signed(key, { ...claims(index), ...more() })),
    );
    await writeFile(
      join(files, name),
      `local tokens, at = { "${tokens.join('", "')}" }, 0
function request() at = at % #tokens + 1; wrk.headers.Authorization = "Bearer " .. tokens[at]; return wrk.format() end`,
    );
    return join(files, name);
  }

  const shape = (host: string, more: Partial<Shape> = {}): Shape => ({
    host: `${host}.test`,
    path: '/a/b',
    listener: 'http',
    ...more,
  });
  const known = shape('token', { headers: { Authorization: `Bearer ${await signed(key, claims(0))}` } });
  const fresh = { ...known, script: await tokenScript('short.lua', () => ({})) };
  const long = { ...known, script: await tokenScript('long.lua', ofKeycloak) };

  async function comparisons(suffix: string, settings: object): Promise<readonly Comparison[]> {
    const config = await tempDir();
    await writeFile(join(config, 'settings.json'), JSON.stringify({ settings }));
    const args = [`--host-config=${files}/host.json`, `--config=${config}`];
    const run = await up({ haproxy, resources: [dir], args });
    const pids = async () => [
      ...new Set([...(await pidsOf(run, `${haproxy} -`)), ...(await pidsOf(run, ' agent '))]),
    ];
    const haptic: Proxy = { ports: { http: run.port, tls: 0 }, pids };
    const [visitor, app] = [new Visitor(), `http://login.test:${run.port}`];
    await until(async () => (await visitor.open(app, 'ada')).status === 200, {
      what: 'a login',
      deadlineMs: 60_000,
    });
    const session = shape('login', {
      headers: { Cookie: `${browserHeaders.Cookie}; ${visitor.cookie(app)}` },
    });
    const apiKey = shape('key', { headers: { 'X-API-Key': 'open' } });
    const plain = [haptic, shape('site7')] as const;
    return [
      { name: `a known token${suffix}`, measured: [haptic, known], base: [bare, known] },
      { name: `a new token each time${suffix}`, measured: [haptic, fresh], base: [bare, fresh] },
      { name: `a new token of Keycloak${suffix}`, measured: [haptic, long], base: [bare, long] },
      { name: `a session${suffix}`, measured: [haptic, session], base: plain },
      { name: `an API key${suffix}`, measured: [haptic, apiKey], base: plain },
    ];
  }
  return [
    ...(await comparisons('', {})),
    ...(await comparisons(', no metrics', { traffic: { metrics: false } })),
    { name: 'any token', column: 'values in maps', measured: [floor, fresh], base: [bare, fresh] },
  ];
}
