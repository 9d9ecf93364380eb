import { expect, onTestFinished, test, vi } from 'vitest';
import { PROTOCOL_VERSION, type AgentState } from '@haptic/agent/protocol';
import { noMeter, systemClock } from '@haptic/core/host';
import { memoryLog } from '@haptic/core/testing';
import { AgentPoller } from '../../plugins/deploy-agent/src/client/agent-poller.ts';
import { ApplyClient } from '../../plugins/deploy-agent/src/client/apply-client.ts';
import type { Tokens } from '../../plugins/deploy-agent/src/client/epoch.ts';
import { KnownPlans } from '../../plugins/deploy-agent/src/transfer/known-plans.ts';
import { PlanChunks } from '../../plugins/deploy-agent/src/transfer/plan-chunks.ts';
import { renderedOf } from './rendered.ts';

const settings = { port: 1, applyTimeout: 1, poll: 1, driftInterval: 1, waves: { soak: 0, size: 1 } };
const tokens = { next: () => ({ epoch: 1, seq: 1 }), accepted: () => {} } as unknown as Tokens;

test.for([
  ['before', 'reload', 'reload', 'repaired'],
  ['before', 'reload', 'scheduled', 'repaired'],
  ['before', 'runtime', 'reload', 'repaired'],
  ['before', 'reload', 'rejected', 'still to repair'],
  ['before', 'runtime', 'runtime', 'still to repair'],
  ['during', 'runtime', 'runtime', 'still to repair'],
  ['during', 'file_only', 'file_only', 'still to repair'],
  ['during', 'noop', 'noop', 'still to repair'],
  // The agent may have linked a damaged file into the new file tree before it found the damage.
  ['during', 'reload', 'reload', 'still to repair'],
  ['during', 'reload', 'scheduled', 'still to repair'],
] as const)(
  'drift found %s an apply of mode %s with outcome %s is %s',
  async ([found, mode, outcome, expected], { signal }) => {
    const plans = new KnownPlans();
    const poller = new AgentPoller({
      endpoint: { name: 'a', url: 'http://127.0.0.1:1' },
      settings: () => settings,
      plans,
      changed: () => {},
      standsBy: () => false,
      stops: () => false,
      clock: systemClock,
      log: memoryLog(),
      meter: noMeter,
    });
    onTestFinished(() => poller.client.close());
    const rendered = renderedOf({ 'haproxy.cfg': 'global\n' });
    const { id } = rendered.plan;
    const state = { protocol: PROTOCOL_VERSION, generation: 1, applied: id, running: id } as AgentState;
    poller.knowledge.learn(state);
    if (found === 'before') poller.knowledge.drifted();
    vi.spyOn(poller.client, 'apply').mockImplementation(async () => {
      if (found === 'during') poller.knowledge.drifted();
      const rest = { generation: 1, rolledBack: false, fellBack: false, skew: [], durationMs: 0 };
      return { kind: 'answer', answer: { outcome, planId: id, state, ...rest } };
    });
    const client = new ApplyClient({ poller, tokens, plans, chunks: new PlanChunks(), clock: systemClock });
    const plan = { pod: 'a', from: id, mode, reasons: [], ops: [], inPlaceOps: [], files: [], binds: [] };
    expect(await client.apply({ plan, rendered, validated: true }, signal)).toMatchObject({
      result: outcome,
    });
    expect(poller.knowledge.hasDrifted ? 'still to repair' : 'repaired').toBe(expected);
  },
);
