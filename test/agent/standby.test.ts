import { expect, test } from 'vitest';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { fleetPod, startFleet, type TestFleet } from './fleet.ts';

async function deploy(fleet: TestFleet, port: number) {
  const app = { body: 'balance roundrobin\n', servers: { a: { port } } };
  const rendered = fleet.render({ backends: { app }, hosts: {} });
  fleet.want(rendered);
  await fleet.settled(rendered.plan);
  await fleet.deployer.idle();
  return rendered.plan;
}

forEachVersion(({ binary }) => {
  test('a standby does not read the plan of each change, and takes over without a reload', async () => {
    const { pod } = await fleetPod(binary);
    const term = { leader: false, epoch: 2 ** 39, signal: new AbortController().signal };
    const terms = { current: () => term, onChange: () => () => {}, raise: () => Promise.resolve(term.epoch) };
    const leader = await startFleet([pod]);
    // The standby starts after the first reload: a new worker would end its poll before the apply is counted.
    const first = await deploy(leader, 3);
    const standby = await startFleet([pod], {}, terms);
    await until(() => standby.fleet.pods()[0]?.baseline?.id === first.id, {
      what: 'the standby reads the plan',
    });
    const { id } = await deploy(leader, 1);
    await until(() => standby.fleet.pods()[0]?.applied === id, { what: 'the standby sees the change' });
    leader.term.abort();
    term.leader = true;
    expect(standby.of(await deploy(standby, 2))).toEqual({ 'pod-0': ['held answered_meanwhile', 'runtime'] });
  });
}, versionsOfOwnLogic);
