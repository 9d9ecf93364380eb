import { CONTROLLER, LOCAL_PAGES, Refused, WORKERS, type PluginContext } from '@haptic/core/contract';
import { PAST, servedOf, TRAFFIC_IMPACT } from '@haptic/inspect';
import type { Review } from './deletions.ts';
import { recordChanges } from './history/recorder.ts';
import { keepSampling, readSample } from './sample/agents.ts';
import { SAMPLE } from './sample/service.ts';

/** Sets up the sample of requests and the warnings that come from it. The walk is loaded when it is first needed. */
export function setupTraffic(context: PluginContext, denyAbovePercent: number): Review {
  const { name, hooks, log, provide, tryUse, use } = context;
  keepSampling(context);
  const reviewChange: Review = async (change, findings, { signal }) => {
    if (tryUse(WORKERS)?.post === undefined) return;
    try {
      const { reviewProposal } = await import('./effects/review.ts');
      await reviewProposal(context, change, findings, { denyAbovePercent, signal });
    } catch (error) {
      if (signal.aborted) throw error;
      log.warn({ err: error }, 'cannot tell the impact of a change');
    }
  };
  hooks.review.tapPromise(name, reviewChange);
  provide(TRAFFIC_IMPACT, async (before, after, signal) =>
    (await import('./effects/review.ts')).impactInController(context, before, after, signal),
  );
  provide(SAMPLE, {
    read: (hosts, signal) => readSample(context, hosts, signal),
    async ofNamespace(namespace, signal) {
      const { input, rendered } = use(CONTROLLER).status();
      if (!input || !rendered) throw new Refused('no configuration is served yet');
      const served = servedOf(context, { input, rendered });
      const own = served.tables.filter(({ namespaces }) => namespaces.includes(namespace));
      const hosts = own
        .map(({ routes }) => routes[0]!.route.host)
        .map((host) => (host.kind === 'exact' ? host.name : '*'));
      const { shapesOf } = await import('./sample/of-namespace.ts');
      return await shapesOf(served, namespace, await readSample(context, hosts, signal));
    },
  });
  tryUse(LOCAL_PAGES)?.add(name, async (request) => (await import('./serve.ts')).serve(request, context));
  return reviewChange;
}

/** Sets up the history for `haptic why --at`. Only a controller that answers questions keeps one. */
export function setupHistory(context: PluginContext): void {
  if (context.tryUse(LOCAL_PAGES) === undefined) return;
  const recorded = recordChanges(context);
  context.provide(PAST, async (at, signal) =>
    (await import('./history/past.ts')).pastAt(context, recorded(), at, signal),
  );
}
