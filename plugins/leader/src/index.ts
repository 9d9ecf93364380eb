import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { definePlugin, FLEET, TERM } from '@haptic/core/contract';
import { CONFIG_NAME, KUBE } from '@haptic/kube';
import {
  DEFAULT_SETTINGS,
  electionOptions,
  electionSettings,
  type ElectionSettings,
} from './election-settings.ts';
import { Leadership } from './leadership.ts';

const KEY = 'leaderElection';

/** Leader election: one of several controllers deploys and writes, the others only keep their state current. */
export default definePlugin({
  name: 'leader',
  apiVersion: 1,
  options: electionOptions,
  config: { key: KEY, schema: electionSettings },
  after: ['kube-connection'],
  setup(context, { identity = `${hostname()}-${randomBytes(4).toString('hex')}`, enabled, leaseName }) {
    const { name, hooks, log, clock, meter, signal } = context;
    const leadership = new Leadership({
      kube: context.use(KUBE),
      enabled,
      identity,
      leaseName: () => leaseName ?? `${context.tryUse(CONFIG_NAME) ?? 'haptic'}-leader`,
      floor: async (limit) => (await context.tryUse(FLEET)?.highestEpoch(limit)) ?? 0,
      begun: (running) => context.onDispose(() => running),
      clock,
      log,
      meter,
      signal,
    });
    context.provide(TERM, leadership);
    context.health('lease', () => leadership.problem);
    // The election begins with the timing of the first configuration, or with the default if that is broken.
    hooks.merge.tap(name, (merged) => {
      leadership.begin(merged.owned[KEY] as ElectionSettings);
      return merged;
    });
    hooks.configAccepted.tap(name, ({ owned }) => leadership.retime(owned[KEY] as ElectionSettings));
    // Start the election even for a broken configuration, because only a leader can report it in the status.
    hooks.configRejected.tap(name, () => leadership.begin(DEFAULT_SETTINGS));
  },
});
