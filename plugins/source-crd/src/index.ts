import { unlessAborted } from '@haptic/core/tools';
import {
  CONFIG_CHANGES,
  definePlugin,
  milliseconds,
  OBJECT_INTERESTS,
  Refused,
  RESOURCE_SOURCE,
} from '@haptic/core/contract';
import { CONFIG_NAME, configResource, KUBE, refusalProblem } from '@haptic/kube';
import { z } from 'zod';
import { ConfigObjects } from './config/config-objects.ts';
import { configSet } from './config/config-set.ts';
import { UnfinishedChange } from './config/unfinished-change.ts';
import { ClusterResources } from './resources/cluster-resources.ts';
import { Interests } from './resources/interests.ts';

export { configSet };

/** Reads the config set and the watched resources from the Kubernetes API. */
export default definePlugin({
  name: 'source-crd',
  apiVersion: 1,
  options: z.strictObject({
    /** Name of the HAProxyTemplateConfig in the installation's namespace. */
    config: z.string().min(1).default('haptic'),
    /** How long a missing library, or one of another revision, counts as a change in progress. */
    libraryWait: milliseconds.default(15_000),
    /** A digest of the operator's plugins and validators, as the chart also writes it on the config. */
    extensions: z.string().optional(),
    /** How long this controller waits to be replaced when the config has another `extensions` digest. */
    successorWait: milliseconds.default(180_000),
  }),
  after: ['kube-connection'],
  setup(context, { config, ...waits }) {
    const { log, clock, meter, signal } = context;
    const kube = context.use(KUBE);
    // Report no change before the config is first loaded. That load already waits for the watches' initial lists; reporting them as a
    // change would cancel its validation and repeat it.
    let isRead = false;
    const changed = (): void => {
      if (isRead) context.tryUse(CONFIG_CHANGES)?.changed();
    };
    const objects = new ConfigObjects({ kube, config, clock, log, meter, changed });
    const unfinished = new UnfinishedChange({ ...waits, clock, log });
    const interests = new Interests();
    const resources = new ClusterResources({ kube, interests, clock, log, meter, signal });
    context.provide(CONFIG_NAME, config);
    context.provide(OBJECT_INTERESTS, interests);
    context.provide(RESOURCE_SOURCE, resources);

    context.hooks.load.tapPromise({ name: context.name, deadlineMs: Infinity }, async (collector, call) => {
      await unlessAborted(Promise.all([objects.answered, kube.discovery.known]), call.signal);
      isRead = true;
      if (objects.config) await unfinished.wait(objects.config, objects.libraries, call.signal);
      if (objects.notServed) {
        throw new Refused(
          `the kinds of ${configResource.apiVersion} are not installed: apply the definitions of the chart (chart/crds) first`,
        );
      }
      if (objects.config === undefined) {
        throw new Refused(`there is no HAProxyTemplateConfig "${config}" in the namespace ${kube.namespace}`);
      }
      const { uid = '', generation = 0 } = objects.config.metadata;
      collector.version({ namespace: kube.namespace, name: config, uid, generation });
      collector.provide(configSet(objects.config, objects.libraries));
    });

    context.health('configuration', () => refusalProblem(objects.refusals));
    context.health('watched resources', () => refusalProblem(resources.refusals));

    const stopListening = kube.onKindsChanged(() => {
      objects.kick();
      resources.kindsChanged();
      // The served kinds changed, so retry a configuration that was refused for a missing kind.
      changed();
    });
    context.onDispose(stopListening);
    const following = objects.run(signal);
    context.onDispose(async () => {
      await following;
      await resources.idle();
    });
  },
});
