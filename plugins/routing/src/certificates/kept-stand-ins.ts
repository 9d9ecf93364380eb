import { CONTROLLER, STATE_STORE, type PluginContext } from '@haptic/core/contract';
import { standIns, type StandIns } from './tls-resolver.ts';

/** The fallback certificates of a controller, with the last valid ones kept in its state store. */
export function keptStandIns(context: PluginContext): StandIns {
  const { hooks, name, log } = context;
  const certificates = standIns(() => context.tryUse(CONTROLLER)?.status().input?.view);
  const withStore = async (action: 'restore' | 'keep'): Promise<void> => {
    const store = context.tryUse(STATE_STORE);
    if (store !== undefined) await certificates.lastGood[action](store, log);
  };
  let restored: Promise<void> | undefined;
  // The first configuration is merged after all plugins are set up, and before any object is read.
  hooks.merge.tap(name, (config) => {
    restored ??= withStore('restore');
    return config;
  });
  // The store answers in order, so this read ends before those that the core awaits at the start of a term.
  hooks.leadership.tap(name, ({ leader }) => void (leader && withStore('restore')));
  hooks.released.tap(name, () => void withStore('keep'));
  return certificates;
}
