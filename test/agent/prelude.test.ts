import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Prelude } from '@haptic/agent/protocol';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { fleetPod, startFleet } from './fleet.ts';
import { runningPod } from './running-pod.ts';
import type { World } from './world.ts';

/** With a map that is long enough to be patched. */
function worldWith(host: string): World {
  const hosts = [host, ...Array.from({ length: 500 }, (_, index) => `h${index}.test`)];
  return {
    backends: { app: { body: 'balance roundrobin\n', servers: { a: { port: 1 } } } },
    hosts: Object.fromEntries(hosts.map((name) => [name, 'app'])),
  };
}

async function stage(binary: string) {
  const { pod, deployer } = await runningPod(binary);
  await deployer.deploy(worldWith('old.test'));
  const next = deployer.render(worldWith('new.test'));
  const message = deployer.message(next, await deployer.plan(next));
  const prelude = deployer.prelude(next, message)!;
  return {
    pod,
    deployer,
    next,
    message,
    before: await pod.state(),
    sendPrelude: async (change: Partial<Prelude> = {}) =>
      expect((await pod.applyAfter({ ...prelude, ...change }, '{"cut')).status).toBe(422),
    isServed: async () =>
      (await runtimeCommand(pod.workerSocket, 'show map maps/hosts.map')).includes('new.test'),
  };
}

forEachVersion(({ binary }) => {
  test('a prelude is fenced, and served before its files, which may take several attempts', async () => {
    const { pod, next, message, before, sendPrelude, isServed } = await stage(binary);
    const ignored: Partial<Prelude>[] = [
      { token: { epoch: 0, seq: 9 } },
      { token: { epoch: 2 ** 41, seq: 9 } },
      { expect: 'other' },
      { ops: [...message.ops!, { op: 'map.turn' }] },
      { ops: [...message.ops!, { op: 'cert.del', path: '../a.pem' }] },
      { writes: { files: 1, bytes: 2 ** 52 } },
    ];
    for (const change of ignored) {
      await sendPrelude(change);
      expect(await isServed(), JSON.stringify(change)).toBe(false);
    }
    expect(await pod.state()).toEqual(before);
    await sendPrelude();
    await sendPrelude();
    expect(await isServed()).toBe(true);
    expect(await pod.state()).toMatchObject({ applied: before.applied, inStep: false });

    await writeFile(join(pod.baseDir, 'current/maps/hosts.map'), 'damaged');
    expect((await pod.apply(message)).body).toMatchObject({ reason: 'missing' });
    const files = message.files.map((file) => ({
      ...file,
      text: Buffer.from(next.files.read(file.path)).toString(),
    }));
    const { body } = await pod.apply({ ...message, files, withState: true });
    expect(body).toMatchObject({ outcome: 'runtime', state: await pod.state('plan=0&files=0') });
    expect(await pod.state('verify=1')).toMatchObject({ worker: before.worker, inStep: true, drift: [] });
  });

  test.each(['nothing', 'a refused plan'])('a prelude that %s follows is taken back', async (follows) => {
    const { pod, deployer, before, sendPrelude, isServed } = await stage(binary);
    await sendPrelude();
    if (follows !== 'nothing') await deployer.deploy({ ...worldWith('old.test'), extra: 'bogus' });
    await until(async () => (await pod.state()).inStep, { what: 'a reload', deadlineMs: 30_000 });
    expect(await isServed()).toBe(false);
    expect((await pod.state()).applied).toBe(before.applied);
    // Otherwise each repeat of a failing apply would cost a reload.
    await sendPrelude({ token: { epoch: 2, seq: 1 } });
    expect(await isServed()).toBe(false);
  });

  test('a change is one apply, which confirms the change before it', async () => {
    const { pod } = await fleetPod(binary);
    const fleet = await startFleet([pod]);
    const [first, second, third] = ['a', 'b', 'c'].map((host) => fleet.render(worldWith(host)));
    for (const rendered of [first!, second!, third!]) {
      fleet.want(rendered, false);
      await fleet.settled(rendered.plan);
      await fleet.deployer.idle();
      if (rendered !== third) fleet.deployer.confirm(rendered.plan);
      await fleet.deployer.idle();
    }
    expect(await pod.state()).toMatchObject({ lkg: second!.plan.id, token: { seq: 3 } });
    fleet.deployer.confirm(third!.plan);
    await until(async () => (await pod.state()).lkg === third!.plan.id, { what: 'the last confirmation' });
  });
}, versionsOfOwnLogic);
