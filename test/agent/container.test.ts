import { execa } from 'execa';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { send } from '../../agent/src/haproxy/command.ts';
import { SHOW_INFO } from '../../agent/src/haproxy/worker-socket.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { freePort } from '../haproxy/free-port.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { installedCommand } from '../program/index.ts';
import { applyOf, planIdOf, type Files } from './plan.ts';
import { Pod } from './pod.ts';

/** Starts a command as its container does. */
function start(pod: Pod, args: readonly string[], env = {}) {
  const [node, ...main] = installedCommand;
  const folders = [`--base-dir=${pod.baseDir}`, `--socket-dir=${pod.socketDir}`];
  const program = execa(node, [...main, ...args, ...folders], { env, reject: false });
  onCleanup(async () => {
    program.kill();
    await program;
  });
  return program;
}

const withGlobal = (files: Files, lines: string): Files => ({
  ...files,
  'haproxy.cfg': files['haproxy.cfg']!.replace('global\n', `global\n${lines}\n`),
});

forEachVersion(({ binary }) => {
  test('HAProxy gets the size and zone of its container, unless the configuration has its own size', async () => {
    const pod = await Pod.create(binary);
    const env = { HAPTIC_THREADS: '1', HAPTIC_MAX_CONNECTIONS: '300', HAPTIC_ZONE: 'north' };
    void start(pod, ['haproxy', `--haproxy=${binary}`], env);
    await pod.startAgent({ 'reload-interval-min': '0' });
    const size = async (): Promise<unknown> =>
      (await send(pod.workerSocket, [SHOW_INFO], { timeoutMs: 5_000 }))[0]!.match(
        /^(Nbthread|Maxconn): .*/gm,
      );
    await until(size, { what: 'HAProxy serves' });
    const plain = pod.site('%[env(HAPTIC_ZONE)]');
    await pod.apply(applyOf(plain));
    expect(await size()).toEqual(['Nbthread: 1', 'Maxconn: 300']);
    expect(await (await fetch(`http://127.0.0.1:${pod.port}`)).text()).toBe('north one');

    const own = withGlobal(pod.site('own'), 'nbthread 2\nmaxconn 500');
    await pod.apply(applyOf(own, { token: { epoch: 1, seq: 2 }, expect: planIdOf(plain) }));
    expect(await size()).toEqual(['Nbthread: 2', 'Maxconn: 500']);
    const bad = withGlobal(pod.site('bad', { extra: 'use_backend none' }), 'maxconn 500');
    const { body } = await pod.apply(applyOf(bad, { token: { epoch: 1, seq: 3 }, expect: planIdOf(own) }));
    expect(body.outcome).toBe('rejected');
    expect(JSON.stringify(body)).not.toContain('already specified');
  });
});

forEachVersion(({ binary }) => {
  test('a crash of the agent neither ends its container nor makes the pod unready', async () => {
    const pod = await Pod.create(binary);
    const port = await freePort();
    const readiness = async (): Promise<number> => (await fetch(`http://127.0.0.1:${port}/readyz`)).status;
    void start(pod, ['haproxy', `--haproxy=${binary}`, `--health=127.0.0.1:${port}`]);
    const transport = [`--listen=unix:${pod.apiSocket}`, `--token-file=${join(pod.dir, 'token')}`];
    const container = start(pod, ['agent', '--keep-running', ...transport]);
    await until(async () => (await pod.state()).worker, { what: 'HAProxy serves', deadlineMs: 60_000 });
    expect(await readiness()).toBe(503);
    await pod.apply(applyOf(pod.site('good')));

    const agent = Number(await readFile(`/proc/${container.pid}/task/${container.pid}/children`, 'utf8'));
    expect(agent).toBeGreaterThan(1);
    process.kill(agent, 'SIGKILL');
    expect(await readiness()).toBe(200);
    await until(() => pod.state(), { what: 'the next agent answers', deadlineMs: 60_000 });
    container.kill('SIGTERM');
    expect((await container).exitCode).toBe(0);
    await expect(pod.state()).rejects.toThrow();
    expect(await readiness()).toBe(200);

    const wrong = await start(pod, ['agent', '--keep-running']);
    expect([wrong.exitCode, wrong.stderr]).toEqual([2, expect.stringContaining('--token-file')]);
  });
}, versionsOfOwnLogic);
