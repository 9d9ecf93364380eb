import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { Answers } from '@haptic/inspect/client';
import { documents, endpoints, ingress, service } from '../support/yaml-objects.ts';
import { site } from '../e2e/site.ts';
import { asYaml, gateway, route, to } from '../support/gateway-objects.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { hapticCommand } from '../program/index.ts';
import { command, shop } from './shop.ts';

const { dir, origin } = await site();
const folder = `--resources=${dir}`;

async function configWith(spec: object): Promise<string> {
  const config = await tempDir();
  const object = {
    apiVersion: 'haproxy-haptic.org/v1alpha1',
    kind: 'HAProxyTemplateConfig',
    metadata: { name: 'mine' },
    spec,
  };
  await writeFile(join(config, 'config.json'), JSON.stringify(object));
  return config;
}

test('explain names the line of the library and the object', async () => {
  const { lines } = JSON.parse(
    (await command('explain', 'paths:app.example', folder, '-o', 'json')).out,
  ) as Answers['explain'];
  expect(lines).toMatchObject([
    {
      template: { snippet: 'route-maps', source: 'library base' },
      objects: [`Ingress default/app (${dir}/app.yaml:1)`],
    },
  ]);
  const [file = '', line] = lines[0]!.template!.position!.split(':');
  expect((await readFile(file, 'utf8')).split('\n')[Number(line) - 1]).toContain('{% entries "paths"');
});

test.each(['3.0', '3.4'])('diff names routes, endpoints and new problems for HAProxy %s', async (version) => {
  const next = await tempDir();
  await cp(dir, next, { recursive: true });
  await writeFile(
    join(next, 'app.yaml'),
    ingress('app', 'app.example', { '/': 'app', '/a': 'new', '/b': 'missing' }),
  );
  await writeFile(
    join(next, 'backend.yaml'),
    documents(service('app'), endpoints('app', 81), service('new'), endpoints('new', 82)),
  );
  const { code, out } = await command('diff', dir, next, `--haproxy-version=${version}`);
  expect(out.replaceAll(/ +/g, ' ').split('\n').slice(0, 3)).toEqual([
    `~ app.example/* endpoints of app: +127.0.0.1:81, -127.0.0.1:${origin.port} Ingress default/app`,
    '+ app.example/a* to default/new:80 Ingress default/app',
    '+ app.example/b* to 503 Ingress default/app',
  ]);
  expect(out).toContain('error ServiceMissing');
  expect(out).toContain(`HAProxy ${version}: at run time`);
  expect(code).toBe(1);
});

test.each(['vault.example', '*.vault.example'])(
  'diff tells that %s stops checking client certificates',
  async (host) => {
    const [{ dir: old }, next] = [await shop(), await tempDir()];
    const guarded = (await readFile(join(old, 'vault.yaml'), 'utf8')).replace(
      /["']?vault\.example["']?/,
      `"${host}"`,
    );
    await writeFile(join(old, 'vault.yaml'), guarded);
    await cp(old, next, { recursive: true });
    await writeFile(join(next, 'vault.yaml'), guarded.replace(/ +annotations: .*\n/, ''));
    expect((await command('diff', old, next)).out).toContain(
      `~ ${host}/*  client certificate required → no client certificate`,
    );
  },
);

test('why takes the https listener of a Gateway that also has port 80', async () => {
  const own = await shop();
  const secure = { port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'secure' }] } };
  await own.write(
    'gateway.yaml',
    asYaml([gateway('main', [{}, secure]), route('web', [to('app')], { hostnames: ['web.example'] })]),
  );
  expect((await command('why', 'https://web.example', `--resources=${own.dir}`)).out).toMatch(
    /listener +g443\w* \(port 443\)/,
  );
});

test('diff tells the old and the new value of a feature', async () => {
  const folders = ['10.1.0.0/16', '10.2.0.0/16'].map(async (network) => {
    const own = await site();
    const annotations = `  annotations: { haproxy-haptic.org/allow-list: ${network} }\nspec:`;
    await own.write('app.yaml', ingress('app', 'app.example', { '/': 'app' }).replace('spec:', annotations));
    return own.dir;
  });
  expect((await command('diff', ...(await Promise.all(folders)))).out).toContain(
    'allow is changed: clients outside 10.1.0.0/16 get 403 → clients outside 10.2.0.0/16 get 403',
  );
});

test('diff gives the reason of a reload, and the lines', async () => {
  const { out } = await command(
    'diff',
    dir,
    dir,
    '--text',
    '--new-config',
    await configWith({ settings: { timeouts: { client: '7s' } } }),
  );
  expect(out).toContain('reload, because section "defaults" is changed');
  expect(out).toContain('\n-    timeout client 50s\n+    timeout client 7s\n');
  expect(await command('diff', dir, dir)).toEqual({ code: 0, out: 'no changes\n', err: '' });
});

forEachVersion(
  ({ binary }) => {
    test("doctor leads from HAProxy's message to the snippet", async () => {
      expect(await command('doctor', folder, `--haproxy=${binary}`)).toEqual({
        code: 0,
        out: 'no problems found\n',
        err: '',
      });
      const config = await configWith({
        templateSnippets: { 'frontend-before-mine': { template: 'http-request dney\n' } },
      });
      const flags = [folder, `--haproxy=${binary}`, `--config=${config}`];
      const [, place = ''] = /haptic explain (\S+)/.exec((await command('doctor', ...flags)).out)!;
      expect((await command('explain', place, ...flags)).out).toContain(
        'frontend-before-mine, line 1: http-request dney',
      );
      expect((await command('why', 'app.example', ...flags)).out).toMatch(/^but: .*: frontend-before-mine$/m);
    });
  },
  ['3.4'],
);

test.each([
  [['explain', 'haproxy.cgf:1', folder], 'did you mean "haproxy.cfg"?'],
  [['explain', 'haproxy.cfg:99999', folder], 'haproxy.cfg has '],
  [['why', 'app.example', '--listener=i81', folder], 'did you mean "i80"?'],
  [['routes', folder, '-n', 'haptic'], '--resources cannot be used with --namespace'],
  [['diff', dir, dir, dir], 'expected one folder, two folders'],
])('mistake %# is refused', async (args, message) => {
  expect(await command(...args)).toEqual({
    code: 2,
    out: '',
    err: expect.stringContaining(message) as string,
  });
});

test.each([
  [['wh'], 'why\n'],
  [['why', '--hea'], '--header\n'],
  [['why', '-o', ''], 'text\njson\n'],
  [['why', '--resources', ''], ''],
  [['agent', 'st'], 'state\n'],
])('%j is completed', async (words, out) => {
  expect(await command('completion', 'bash', '--words', '--', ...words)).toMatchObject({ out });
});

test('bash completes by the script', async () => {
  const { out } = await command('completion', 'bash');
  const script = `program=("$@"); haptic() { "\${program[@]}" "$@"; }\n${out}COMP_WORDS=(haptic why --output = j) COMP_CWORD=4; _haptic; echo "\${COMPREPLY[@]}"`;
  expect((await execa('bash', ['-c', script, 'bash', ...hapticCommand])).stdout).toBe('json');
});

test('doctor names each file that cannot be read', async () => {
  const broken = await tempDir();
  for (const name of ['a.yaml', 'b.yaml']) await writeFile(join(broken, name), 'kind: [');
  expect((await command('doctor', `--resources=${broken}`)).out).toMatch(
    /FileInvalid: \S+a\.yaml:1[^]*b\.yaml:1[^]*2 errors/,
  );
});
