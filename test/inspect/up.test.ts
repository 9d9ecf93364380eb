import { X509Certificate } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import type { Answers } from '@haptic/inspect/client';
import { exchange } from '../../agent/src/haproxy/exchange.ts';
import { up, type Up } from '../e2e/haptic-process.ts';
import { leaks } from '../e2e/leaks.ts';
import { ingress } from '../support/yaml-objects.ts';
import { answer } from '../e2e/site.ts';
import { asYaml, gateway, route, to } from '../support/gateway-objects.ts';
import { freePort } from '../haproxy/free-port.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { secureGet } from '../routing/tls-client.ts';
import { command, REFUSED, shop } from './shop.ts';

const [httpsPort, gatewayPort] = [await freePort(), await freePort()];

const secure = { port: gatewayPort, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'secure' }] } };
const GATEWAY = asYaml([
  gateway('main', [
    { ...secure, hostname: '*.gate.test' },
    { ...secure, hostname: 'web.gate.test' },
    { port: gatewayPort, protocol: 'TLS', hostname: 'raw.gate.test', tls: { mode: 'Passthrough' } },
  ]),
  route('web', [{ ...to('app'), matches: [{ headers: [{ name: 'x-canary', value: 'yes' }] }] }]),
  route('raw', [to('app')], { hostnames: ['raw.gate.test'] }, 'TLSRoute'),
]);

forEachVersion(({ binary }) => {
  let site: Awaited<ReturnType<typeof shop>>;
  let run: Up;
  let page: string;
  const ask = (name: string, ...args: string[]) => command(name, `--controller=${page}`, ...args);
  const json = async <Name extends keyof Answers>(name: Name, ...args: string[]) =>
    JSON.parse((await ask(name, '-o', 'json', ...args)).out) as Answers[Name];
  const post = (name: string, body: string, type = 'application/json') =>
    fetch(`${page}v1/${name}`, { method: 'POST', headers: { 'content-type': type }, body });

  /** All lines of a rendered file as `explain` answers them. */
  async function explained(file: string, most = Infinity): Promise<string> {
    let text = '';
    for (let line = 1; line <= most; line += 1) {
      const response = await post('explain', JSON.stringify({ place: `${file}:${line}` }));
      text += await response.text();
      if (!response.ok) break;
    }
    return text;
  }

  beforeAll(async () => {
    site = await shop();
    await site.write('refused.yaml', REFUSED);
    await site.write('gateway.yaml', GATEWAY);
    await site.write('broken.yaml', 'kind: [');
    run = await up({
      haproxy: binary,
      resources: [site.dir],
      args: [`--config=${site.config}`, `--https-port=${httpsPort}`],
    });
    page = String(run.events().find(({ event }) => event === 'serving')!['page']);
    await until(
      async () =>
        (await answer(run.port, 'shop.example', '/dead')) === 503 &&
        (await ask('doctor')).out.includes('ServersDown'),
      { deadlineMs: 60_000 },
    );
  });

  test('why names each step with its object and line', async () => {
    const { out, code } = await ask(
      'why',
      'curl',
      '-sH',
      'Host: shop.example',
      `localhost:${run.port}/cart/7`,
    );
    expect(out).toContain('→ served: Service default/app port 80');
    expect(out).toMatch(/Ingress default\/shop rule 0 \(\S+shop\.yaml:22\), maps\/paths\.map:\d+/);
    expect(out).toMatch(/agrees +same table entries, 1 of 1 server up/);
    expect(code).toBe(0);
  });

  test.each([
    ['shpo.example', '/cart', 404, 'did you mean shop.example?'],
    ['shop.example', '/carts', 404, 'shop.example/cart*'],
    ['lost.example', '/', 404, 'there is no IngressClass "haptik"'],
    ['shop.example', '/typo', 503, 'there is no Service "ap"'],
    ['shop.example', '/idle', 503, 'the Service has no EndpointSlice'],
    ['shop.example', '/dead', 503, 'check that the pods listen on the targetPort'],
    ['staff.example', '/', 401, 'the route needs a password'],
    ['refused.example', '/', 503, 'Quarantined: Ingress default/refused'],
  ])('why finds the cause of %s%s: %i, %s', async (host, path, status, cause) => {
    expect(await answer(run.port, host, path)).toBe(status);
    const { out } = await ask('why', host + path);
    expect(out).toContain(`→ ${status}: `);
    expect(out).toContain(cause);
    expect(out).not.toContain('\u001b');
  });

  test.each([
    ['localhost', 'vault.example', 421, 'vault.example checks client certificates'],
    ['localhost', 'tunnel.example', 421, 'TLS of tunnel.example is passed through'],
    ['vault.example', 'vault.example', 400, 'a client certificate is required'],
  ])(
    'why finds the cause for a connection to %s and the host %s: %i',
    async (servername, host, status, cause) => {
      expect(await secureGet(httpsPort, host, { servername })).toMatchObject({ status });
      const { out, code } = await ask('why', `curl -k https://${servername}:${httpsPort} -H 'Host: ${host}'`);
      expect(out).toContain(`→ ${status}: `);
      expect(out).toContain(cause);
      expect(code).toBe(0);
    },
  );

  test.each([
    [
      'web.gate.test',
      'yes',
      200,
      /→ served[^]*Gateway default\/main[^]*HTTPRoute default\/web rule 0[^]*agrees/,
    ],
    ['web.gate.test', 'no', 404, /→ 404[^]*no match +web\.gate\.test\/\* if header x-canary = "yes"/],
    ['any.gate.test', 'yes', 421, /→ 421[^]*any\.gate\.test belongs to another listener/],
    ['other.test', 'yes', undefined, /→ closed/],
    ['raw.gate.test', 'yes', undefined, /whole connection[^]*TLSRoute default\/raw[^]*agrees/],
  ])('why follows a Gateway for the name %s and the header %s', async (servername, value, status, text) => {
    const wire = await secureGet(gatewayPort, 'web.gate.test', {
      servername,
      headers: { 'x-canary': value },
    }).catch(() => undefined);
    expect(wire?.status).toBe(status);
    expect(
      (
        await ask(
          'why',
          `https://web.gate.test:${gatewayPort}`,
          '--sni',
          servername,
          '-H',
          `x-canary: ${value}`,
        )
      ).out,
    ).toMatch(text);
  });

  test('why follows a connection that is passed through', async () => {
    expect((await ask('why', 'https://tunnel.example')).out).toMatch(
      /the whole connection goes to Service default\/app:80[^]*agrees/,
    );
  });

  test('why notices a worker whose map differs from the plan', async () => {
    const [, socket = ''] = /stats socket (\S+)/.exec(await explained('haproxy.cfg', 20))!;
    const set = (value: string) =>
      exchange(socket, `set map maps/paths.map i80/app.example/ ${value}`, { timeoutMs: 30_000 });
    await set('_404');
    const { code, out } = await ask('why', 'app.example');
    await set('default_app_80');
    expect(out).toContain('differs  maps/paths.map has another entry for i80/app.example/');
    expect(code).toBe(1);
  });

  test('routes and certs list what is served', async () => {
    expect((await json('routes', 'shop.example/i')).routes).toMatchObject([
      { path: '/idle*', targets: [{ to: 'default/idle:80', ready: 0 }], object: 'Ingress default/shop' },
    ]);
    expect((await ask('routes', 'TLSRoute')).out).toMatch(
      /^raw\.gate\.test +\(tls \d+\) +default\/app:80 +1 /m,
    );
    const { serialNumber: serial } = new X509Certificate(site.pair.cert);
    expect((await json('certs', '.example')).certificates).toMatchObject([
      { sni: 'secure.example', secret: { name: 'secure' }, serial, daysLeft: 3 },

      { sni: 'vault.example' },
    ]);
  });

  test('doctor ranks the problems', async () => {
    const { problems } = await json('doctor');
    const reasons = problems.map(({ reason }) => reason);
    expect(reasons.slice(0, 3)).toEqual(['FileInvalid', 'Quarantined', 'ServersDown']);
    expect(reasons.slice(3, 6).sort()).toEqual(['ClassMissing', 'NoEndpoints', 'ServiceMissing']);
    expect(problems.slice(6)).toMatchObject([
      { severity: 'error', reason: 'CertificateNotForHost', routes: ['web.gate.test/*'] },
      { severity: 'warning', reason: 'CertificateExpiring', routeCount: 3 },
      { severity: 'warning', reason: 'CertificateNotForHost', routes: ['*.gate.test/*'] },
    ]);
    expect(problems[2]!.subject).toContain('Service default/dead');
  });

  test('diff foresees a change, and does not make it', async () => {
    const folder = await tempDir();
    const text = ingress('app', 'app.example', { '/': 'app', '/new': 'idle' });
    await writeFile(join(folder, 'app.yaml'), text);
    const { out, code } = await ask('diff', folder);
    expect(out).toMatch(
      /^\+ app\.example\/new\* +to default\/idle:80 +Ingress default\/app\n\n\S+: at run time/,
    );
    expect([code, await answer(run.port, 'app.example', '/new')]).toEqual([1, 'app']);
    await site.write('app.yaml', text);
    const applied = await until(() =>
      run.events().find(({ changes }) => String(changes).includes('ingresses default/app')),
    );
    expect(applied['result']).toBe('runtime');
    expect(await ask('diff', folder)).toEqual({ code: 0, out: 'no changes\n', err: '' });
    expect((await ask('diff', site.config)).err).toContain('is configuration');
  });

  test('no answer holds a secret', async () => {
    const other = await shop();
    const texts = new Map([
      ['config', await explained('haproxy.cfg')],
      ['diff', (await ask('diff', other.dir, '--text')).out],
    ]);
    const { files } = (await (await fetch(new URL('/debug/plan', page))).json()) as {
      files: { path: string }[];
    };
    for (const { path } of files) texts.set(path, await explained(path, path.endsWith('.lua') ? 1 : 30));
    for (const view of [
      '',
      'problems',
      'changes',
      'certificates',
      'pods',
      'why?q=https://secure.example',
      'why?q=staff.example',
      'route?q=Ingress default/staff staff.example/*',
      'route?q=Ingress default/secure secure.example/*',
      'explain?q=map:ann',
      'explain?q=map:S',
      'explain?q=tokens:S',
    ]) {
      texts.set(view, await (await fetch(page + view)).text());
    }
    for (const name of [
      'config',
      'diff',
      'maps/features-users.map',
      'maps/features.map',
      'maps/tokens.map',
      'maps/careless.map',
      'files/token',
    ])
      expect(texts.get(name), name).toContain('[secret]');
    expect([...leaks(texts, site.secrets), ...leaks(texts, other.secrets)]).toEqual([]);
    expect((await ask('explain', `map:${site.secrets.token.slice(0, 9)}`)).err).toContain('no key');
  });

  test('other sites and broken questions are refused', async () => {
    for (const path of ['/inspect/', '/inspect/v1/routes', '/%69nspect/']) {
      expect((await request(Number(new URL(page).port), { path, host: 'other.example' })).status).toBe(403);
    }
    const answers = await Promise.all([
      post('why', '{}', 'text/plain'),
      post('why', '{'),
      post('why', '[]'),
      post('diff', '{"objects":{"x":[1]}}'),
      post('toString', '{}'),
    ]);
    expect(answers.map(({ status }) => status)).toEqual([415, 422, 422, 422, 404]);
  });
}, versionsOfOwnLogic);
