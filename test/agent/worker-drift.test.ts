import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { expect, test } from 'vitest';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, forNewestAnd } from '../haproxy/versions.ts';
import { Deployer } from './deployer.ts';
import { textsForFaults } from './fault-points.ts';
import { worldOf } from './fault-scenarios.ts';
import { applyOf, planIdOf } from './plan.ts';
import { Pod } from './pod.ts';

/** Commands that change the worker, and the drift that the agent reports. */
const changes: readonly (readonly [command: string, drift: string])[] = [
  ['del map maps/hosts.map a.test', 'worker: maps/hosts.map has 1 entries, expected 2'],
  ['add map maps/hosts.map else.test app', 'worker: maps/hosts.map has 3 entries, expected 2'],
  ['add server app/other 127.0.0.1:9', 'worker: server app/other should not be there'],
  [
    'disable server app/s1; wait 5s srv-removable app/s1; del server app/s1',
    'worker: server app/s1 is missing',
  ],
  ['new ssl cert certs/other.pem', 'worker: certs/other.pem should not be there'],
];

/** HAProxy 3.2 refuses to list certificates while another client has not read a long list of them. */
async function lockCertificates(pod: Pod): Promise<Socket> {
  const names = Array.from({ length: 4_000 }, (_, index) => `certs/${'x'.repeat(200)}${index}.pem`);
  for (let at = 0; at < names.length; at += 50)
    await runtimeCommand(
      pod.workerSocket,
      names
        .slice(at, at + 50)
        .map((name) => `new ssl cert ${name}`)
        .join('; '),
    );
  const list = async (): Promise<Socket | false> => {
    const reader = connect({ path: pod.workerSocket });
    reader.write('show ssl cert\n');
    // An earlier question would take the lock from this client.
    await once(reader, 'readable');
    if ((await runtimeCommand(pod.workerSocket, 'show ssl cert')).includes('currently locked')) return reader;
    reader.destroy();
    return false;
  };
  return await until(list, { what: 'certificates are locked' });
}

forNewestAnd('3.0', ({ binary }) => {
  test('a change of the worker from outside is reported, and a reload repairs it', async () => {
    const pod = await Pod.create(binary);
    await pod.startHaproxy();
    await pod.startAgent();
    const deployer = new Deployer(pod);
    const world = worldOf(1, await textsForFaults());
    await deployer.deploy(world);
    expect(await pod.state('verify=1')).toMatchObject({ inStep: true, drift: [] });
    for (const [index, [command, expected]] of changes.entries()) {
      await runtimeCommand(pod.workerSocket, command);
      const { drift, inStep } = await pod.state('verify=1');
      expect({ drift, inStep }, command).toEqual({ drift: [expected], inStep: true });
      const extra = `http-response set-header x-turn ${index}`;
      expect((await deployer.deploy({ ...world, extra })).reply.body.outcome).toBe('reload');
      expect(await pod.state('verify=1'), command).toMatchObject({ drift: [] });
    }
  });

  test('a difference that a reload does not remove is reported each time', async () => {
    const pod = await Pod.create(binary);
    await pod.startHaproxy();
    await pod.startAgent();
    const files = pod.site('one');
    // HAProxy reads an indented `ring` as a section, the agent does not.
    const tail = 'backend b\n    ring r\n    size 32768\n    server s 127.0.0.1:1\n';
    const odd = { ...files, 'haproxy.cfg': `${files['haproxy.cfg']}${tail}` };
    await pod.apply(applyOf(odd));
    expect(await pod.state('verify=1')).toMatchObject({ drift: ['worker: server b/s is missing'] });
    const again = applyOf(odd, { token: { epoch: 1, seq: 2 }, expect: planIdOf(odd) });
    expect((await pod.apply(again)).body.outcome).toBe('reload');
    expect(await pod.state('verify=1')).toMatchObject({ drift: ['worker: server b/s is missing'] });
  });
});

forEachVersion(
  ({ binary }) => {
    test('while another client lists certificates, the check of drift gives up and a renewal waits', async () => {
      const pod = await Pod.create(binary);
      await pod.startHaproxy();
      await pod.startAgent();
      const [deployer, texts] = [new Deployer(pod), await textsForFaults()];
      const world = worldOf(1, texts);
      await deployer.deploy(world);
      const reader = await lockCertificates(pod);
      const state = await pod.state('verify=1');
      expect([state.inStep, state.drift]).toEqual([true, undefined]);
      const renewal = deployer.deploy({ ...world, certificates: { a: texts.otherPem, b: texts.pem } });
      await until(async () => !(await pod.state()).inStep, { what: 'the renewal has begun' });
      reader.destroy();
      expect((await renewal).reply.body).toMatchObject({ outcome: 'runtime', fellBack: false });
      const { drift } = await until(async () => {
        const state = await pod.state('verify=1');
        return (state.drift ?? []).length > 0 && state;
      });
      expect(drift?.[0]).toMatch(/^worker: certs\/x+0\.pem should not be there$/);
    });
  },
  ['3.2'],
);
