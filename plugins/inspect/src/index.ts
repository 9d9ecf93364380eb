import { definePlugin, LOCAL_PAGES, serviceKey, z, type ServiceKey } from '@haptic/core/contract';
import { History } from './history.ts';

/** The URL of the inspection web page. */
export const PAGE_URL: ServiceKey<string> = serviceKey('page-url');

/**
 * Answers `haptic why` and its sibling commands, and serves the inspection web page. Until the first request, its only work is to record
 * the last deployments.
 */
export default definePlugin({
  name: 'inspect',
  apiVersion: 1,
  options: z.strictObject({}),
  setup(context) {
    const { name, hooks, clock } = context;
    const pages = context.tryUse(LOCAL_PAGES);
    if (pages === undefined) return;
    const history = new History(clock);
    hooks.applied.tap(name, (_plan, outcomes, facts) => history.applied(outcomes, facts));
    hooks.refused.tap(name, (refusal) => history.refused(refusal));
    const url = pages.add(name, async (request) => {
      const { serve } = await import('./serve.ts');
      return await serve(request, context, history);
    });
    context.provide(PAGE_URL, url);
  },
});
