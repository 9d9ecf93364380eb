import { hostname } from 'node:os';
import { randomBytes } from 'node:crypto';
import {
  ALWAYS_LEADER,
  CONTROLLER,
  definePlugin,
  FLEET,
  REACHABLE_KINDS,
  STATE_STORE,
  TERM,
  type ReachableKind,
} from '@haptic/core/contract';
import { FIELD_MANAGER, KUBE } from '@haptic/kube';
import { options, PUBLISH_KEY, publishSettings } from './options.ts';
import { PUBLICATIONS, type Publication } from './publications/publication.ts';
import { Publisher } from './publisher.ts';

export {
  addressRules,
  conditionRules,
  declaredRules,
  namespaceRules,
  serviceRules,
  watchedRules,
} from './access-rules.ts';
export type { DeclaredCondition } from './conditions/declared-conditions.ts';
export { mergeConditions } from './conditions/merge-conditions.ts';
export * from './publications/publication.ts';
export { haproxyCfgSpec, haproxyCfgStatus } from './haproxy-cfg/schema.ts';

/** Writes statuses, Events, the HAProxyCfg and declared resources. Only the leader writes, in the background. */
export default definePlugin({
  name: 'publish',
  apiVersion: 1,
  options,
  config: { key: PUBLISH_KEY, schema: publishSettings },
  after: ['kube-connection'],
  setup(context, { addresses = [], service }) {
    const { name, hooks, clock, log, meter, signal } = context;
    const terms = context.tryUse(TERM);
    const kinds: ReachableKind[] = [];
    context.provide(REACHABLE_KINDS, { add: (kind) => void kinds.push(kind) });
    const publications: Publication[] = [];
    context.provide(PUBLICATIONS, {
      add: (publication) => void publications.push(publication),
      record: (occurrence) => publisher.record(occurrence),
      statusesChanged: () => publisher.statusesChanged(),
    });
    const publisher = new Publisher({
      kube: context.use(KUBE),
      term: () => terms?.current() ?? ALWAYS_LEADER,
      store: context.tryUse(STATE_STORE),
      controller: context.use(CONTROLLER),
      fleet: () => context.tryUse(FLEET),
      kinds,
      publications,
      addresses,
      service,
      reporter: {
        controller: 'haproxy-haptic.org/controller',
        instance: `${hostname()}-${randomBytes(4).toString('hex')}`,
      },
      fieldManager: FIELD_MANAGER,
      clock,
      log,
      meter,
      signal,
    });
    hooks.configAccepted.tap(name, (config, version) => publisher.configAccepted(config, version));
    hooks.configRejected.tap(name, (error, facts) => publisher.configRejected(error, facts));
    hooks.released.tap(name, (rendered, { config }) => publisher.released(rendered, config));
    hooks.applied.tap(name, (_plan, outcomes) => publisher.applied(outcomes));
    hooks.quarantined.tap(name, (change) => publisher.quarantined(change));
    context.health('publishing', () => publisher.problem);
    const stop = terms?.onChange(() => publisher.termChanged());
    const running = publisher.run();
    context.onDispose(async () => {
      stop?.();
      await running;
    });
  },
});
