import { definePlugin, POD_DISCOVERY, Refused, z, type MergedConfig } from '@haptic/core/contract';
import { KUBE } from '@haptic/kube';
import { KEY, podSelectorSchema, type PodSelector } from './pod-selector.ts';
import { PodWatch } from './pod-watch.ts';

export { accessRules } from './access-rules.ts';

/** Finds the HAProxy pods by their labels, only in the installation's namespace. */
export default definePlugin({
  name: 'pod-discovery',
  apiVersion: 1,
  options: z.strictObject({}),
  config: { key: KEY, schema: podSelectorSchema },
  after: ['kube-connection'],
  setup(context) {
    const { clock, log, meter, signal, hooks } = context;
    const watch = new PodWatch({ kube: context.use(KUBE), clock, log, meter, signal });
    /** Whether a plugin uses pod discovery. It stays false if the pods are configured statically. */
    let isAsked = false;
    context.provide(POD_DISCOVERY, {
      follow(listener) {
        isAsked = true;
        return watch.follow(listener);
      },
    });

    hooks.merge.tap(context.name, (merged) => {
      if (!isAsked) return merged;
      const { matchLabels } = selectorOf(merged);
      // Start watching before the configuration is accepted: a candidate asks the pods for their highest epoch before it takes the Lease.
      if (!watch.isSelecting) watch.select(matchLabels);
      return merged;
    });
    hooks.configAccepted.tap(context.name, (merged) => {
      if (isAsked) watch.select(selectorOf(merged).matchLabels);
    });
    context.health('pods', () => watch.problem);
    context.onDispose(() => watch.idle());
  },
});

/** @throws Refused without a selector */
function selectorOf({ owned }: MergedConfig): PodSelector {
  const selector = owned[KEY] as PodSelector | undefined;
  if (selector !== undefined) return selector;
  const message = 'expected the labels of the HAProxy pods, e.g. `matchLabels: {app: haproxy}`';
  throw new Refused([{ where: `spec.${KEY}`, message }]);
}
