import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { haptic, pidsOf, place, root, up } from '../e2e/haptic-process.ts';
import { answer, HOST, renameIntoPlace, site } from '../e2e/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';

const example = join(root, 'examples/agent-plugin');
const soon = { deadlineMs: 30_000 };

/** All its listeners fail, and it logs the answer to a command. */
const FAULTY = `
import { defineAgentPlugin, POD } from 'haptic/agent';
import { z } from 'haptic/contract';
export default defineAgentPlugin({
  name: 'faulty', apiVersion: 1, options: z.strictObject({}),
  setup({ use, log }) {
    const pod = use(POD);
    pod.onFile('files/counted-hosts.json', async () => { throw new Error('bad file'); });
    pod.onRecords(() => {
      void pod.command('show info').then((info) => log.warn({}, info.split('\\n')[0]), () => {});
      throw new Error('bad records');
    });
  },
});`;

test('the page shows the example', async () => {
  const code = await readFile(join(example, 'host-counts.mjs'), 'utf8');
  expect(await readFile(join(root, 'docs/extend/agent-plugins.md'), 'utf8')).toContain(
    `\`\`\`js\n${code}\`\`\``,
  );
});

test.each([
  ['{ use: ./missing.mjs }', /cannot be found/],
  [`{ use: ${example}/host-counts.mjs, options: { fiel: x } }`, /agent\.yaml:1:\d+.*fiel.*file/s],
  [`{ use: ${root}/examples/plugins/no-wildcard-hosts.mjs }`, /no-wildcard-hosts/],
  ['{ use: ./typo.mjs }', /there is no haptic\/agnt.*haptic\/agent/],
])('an agent with the plugin %s does not start', async (entry, message) => {
  const dir = await tempDir();
  await writeFile(join(dir, 'agent.yaml'), `plugins: [${entry}]`);
  await writeFile(join(dir, 'typo.mjs'), "import 'haptic/agnt';");
  await writeFile(join(dir, 'token'), 'x'.repeat(64));
  const flags = ['--base-dir=base', `--socket-dir=${dir}`, `--listen=unix:${dir}/api`, '--token-file=token'];
  const { exitCode, stderr } = await haptic(['agent', ...flags, '--host-config=agent.yaml'], dir);
  expect(stderr).toMatch(message);
  expect(exitCode).toBe(2);
});

forEachVersion(({ binary }) => {
  test('the example counts through a changed file, a reload and a restart of the agent, beside a faulty plugin', async () => {
    const [{ dir }, config, plugins, at] = await Promise.all([site(), tempDir(), tempDir(), place()]);
    const [page, health] = [await freePort(), await freePort()];
    const text = (await readFile(join(example, 'config/config.yaml'), 'utf8')).replace('8407', String(page));
    const configure = (hosts: string, more = ''): Promise<void> =>
      renameIntoPlace(config, 'config.yaml', text.replace('hello.localhost', hosts) + more);
    await configure(HOST);
    await writeFile(join(plugins, 'faulty.mjs'), FAULTY);
    await writeFile(
      join(plugins, 'agent.yaml'),
      `plugins: [{ use: ./faulty.mjs }, { use: ${example}/host-counts.mjs }]`,
    );
    at.env['HAPTIC_HEALTH'] = `127.0.0.1:${health}`;
    const args = [`--config=${config}`, `--agent-config=${plugins}/agent.yaml`];
    const run = await up({ haproxy: binary, resources: [dir], args, at });
    const get = async (port: number, path = '/'): Promise<string> =>
      await (await fetch(`http://127.0.0.1:${port}${path}`)).text();
    const shows = (counts: object): Promise<unknown> =>
      until(async () => (await get(page).catch(() => '')) === JSON.stringify(counts), soon);
    const results = (): unknown[] =>
      run.events().flatMap(({ event, result }) => (event === 'applied' ? [result] : []));

    for (const host of [HOST, 'other.example', HOST]) await answer(run.port, host);
    await shows({ [HOST]: 2 });
    expect(await get(health, '/metrics')).toContain(`haptic_host_requests_total{host="${HOST}"} 2`);

    await configure(`${HOST}, other.example`);
    await shows({ [HOST]: 2, 'other.example': 0 });
    await until(() => results().length > 0, soon);
    expect(results()).not.toContain('reload');

    await configure(HOST, '    global-own: { template: "spread-checks 7\\n" }\n');
    await until(() => results().includes('reload'), soon);
    await answer(run.port);
    await shows({ [HOST]: 3 });
    const failures = run.errors().map(({ of }) => of);
    expect(failures.filter((of) => of === 'records')).toHaveLength(1);
    expect(failures).toContain('files/counted-hosts.json');
    expect(run.log().map(({ msg }) => msg)).toContain('Name: HAProxy');

    for (const pid of await pidsOf(at, '--token-file')) process.kill(pid, 'SIGKILL');
    await shows({ [HOST]: 0 });
    expect(await answer(run.port)).toBe('app');
    await shows({ [HOST]: 1 });
  });
}, versionsOfOwnLogic);
