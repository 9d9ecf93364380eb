import { expect, onTestFinished, test, vi } from 'vitest';
import type { AgentState } from '@haptic/agent/protocol';
import { noMeter, systemClock } from '@haptic/core/host';
import { memoryLog } from '@haptic/core/testing';
import { AgentPoller } from './agent-poller.ts';
import { KnownPlans } from '../transfer/known-plans.ts';

const settings = { port: 1, applyTimeout: 1, poll: 1, driftInterval: 1, waves: { soak: 0, size: 1 } };
const stateOf = (generation: number): AgentState => ({ generation, running: null }) as AgentState;

test('a state that the answer to an apply has overtaken is dropped', async ({ signal }) => {
  const poller = new AgentPoller({
    endpoint: { name: 'a', url: 'http://127.0.0.1:1' },
    settings: () => settings,
    plans: new KnownPlans(),
    changed: () => {},
    standsBy: () => false,
    stops: () => false,
    clock: systemClock,
    log: memoryLog(),
    meter: noMeter,
  });
  onTestFinished(() => poller.client.close());
  const late = Promise.withResolvers<AgentState>();
  vi.spyOn(poller.client, 'state').mockReturnValue(late.promise);
  const asked = poller.ask(signal);
  await poller.afterApply(stateOf(2), signal);
  late.resolve(stateOf(1));
  expect([await asked, poller.state]).toEqual([stateOf(2), stateOf(2)]);
  // Without an apply meanwhile, a lower generation means that the agent lost its files.
  await poller.ask(signal);
  expect(poller.state).toEqual(stateOf(1));
});
