import { expect, test } from 'vitest';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { fleetPod, startFleet } from './fleet.ts';

forEachVersion(({ binary }) => {
  test('a change that comes just after an agent has returned needs no reload', async () => {
    const { pod, agent } = await fleetPod(binary);
    const controller = await startFleet([pod], { waves: { soak: 0 } });
    const deploy = async (port: number) => {
      const app = { body: 'balance roundrobin\n', servers: { a: { port } } };
      const rendered = controller.render({ backends: { app }, hosts: {} });
      controller.want(rendered);
      await controller.settled(rendered.plan);
      await controller.deployer.idle();
      return rendered.plan;
    };
    await deploy(1);
    await agent.kill('SIGKILL');
    // The pauses between polls grow while the agent is away, so the change usually comes before the next poll.
    await until(() => controller.told.filter(({ result }) => result === 'unreachable').length >= 1, {
      what: 'a deployment fails',
    });
    await pod.startAgent();
    expect(controller.of(await deploy(2))['pod-0']!.at(-1)).toBe('runtime');
  });
}, versionsOfOwnLogic);
