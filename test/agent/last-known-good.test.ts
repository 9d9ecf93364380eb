import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RenderPlan } from '@haptic/core/contract';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { fleetPod, startFleet } from './fleet.ts';

/** So many that the agent prepares spare folders. */
const files = Object.fromEntries(Array.from({ length: 200 }, (_, at) => [`page-${at}.txt`, `${at}`]));

/** A pod whose plans are all replaced before their check ends. */
async function busyPod(binary: string) {
  const { pod, agent } = await fleetPod(binary);
  const controller = await startFleet([pod], { waves: { soak: 0 } });
  const { deployer } = controller;
  const app = { body: 'balance roundrobin\n', servers: { a: { port: 1 } } };
  let [count, extra] = [0, ''];
  const change = async (host = `h${++count}.test`): Promise<RenderPlan> => {
    const rendered = controller.render({ backends: { app }, hosts: { [host]: 'app' }, extra, files });
    controller.want(rendered, false);
    await controller.settled(rendered.plan);
    return rendered.plan;
  };
  const beginCheck = async (host?: string): Promise<RenderPlan> => {
    const plan = await change(host);
    deployer.checks.begun = plan.id;
    // More changes than the agent has folders to reuse.
    for (let later = 0; later < 6; later += 1) await change();
    return plan;
  };
  /** Returns the last known good after the next change. */
  const pass = async (plan: RenderPlan): Promise<string | null> => {
    deployer.confirm(plan);
    await change();
    return (await pod.state()).lkg;
  };
  const reload = (): Promise<RenderPlan> => {
    extra = `http-response set-header x-count ${count}`;
    return change();
  };
  return { pod, agent, controller, change, reload, beginCheck, pass, first: await change() };
}

forEachVersion(({ binary }) => {
  test('the last known good follows the checks while changes outrun them', async () => {
    const { pod, controller, change, beginCheck, pass, first } = await busyPod(binary);
    const spares = async () => (await pod.trees()).filter((name) => /^agent-[^.]+$/.test(name)).length - 1;
    await until(async () => (await spares()) === 4, { what: 'spare folders' });
    let good = first;
    for (const host of ['one.test', 'two.test']) {
      const checked = await beginCheck(host);
      expect(await pod.state()).toMatchObject({ lkg: good.id, running: first.id });
      expect(await pass(checked)).toBe(checked.id);
      good = checked;
    }
    await beginCheck('refused.test');
    await controller.deployer.rollBack(await change(), undefined, controller.term.signal);
    expect(await pod.state('verify=1')).toMatchObject({ running: good.id, drift: [] });
    expect(await runtimeCommand(pod.workerSocket, 'show map maps/hosts.map')).toContain('two.test');
  });

  test('a late verdict changes nothing after a reload, a kill, or damage to the files', async () => {
    const { pod, agent, controller, reload, beginCheck, pass } = await busyPod(binary);
    const beforeReload = await beginCheck();
    const loaded = await reload();
    expect(await pass(beforeReload)).toBe(loaded.id);

    const beforeKill = await beginCheck();
    await controller.deployer.idle();
    await agent.kill('SIGKILL');
    await pod.startAgent();
    expect(await pass(beforeKill)).toBe(loaded.id);
    const afterKill = await beginCheck();
    expect(await pass(afterKill)).toBe(afterKill.id);

    const damaged = await beginCheck();
    await appendFile(join(pod.baseDir, 'current/haproxy.cfg'), '# damage\n');
    await pod.state('verify=1');
    expect(await pass(damaged)).toBe(afterKill.id);
    expect(await pod.state('verify=1')).toMatchObject({ drift: [] });
  });
}, versionsOfOwnLogic);
