import { definePlugin, LOCAL_PAGES, serviceKey, z, type ServiceKey } from '@haptic/core/contract';
import { Records } from './records.ts';

export type { Diagnosis } from './doctor/diagnosis.ts';
export * from './extensions.ts';
export { servedOf } from './served.ts';

/** The URL of the inspection web page. */
export const PAGE_URL: ServiceKey<string> = serviceKey('page-url');

/**
 * Answers `haptic why` and its sibling commands, and serves the inspection web page. Between requests it records the last changes
 * and the traffic, and exports the expiry of certificates.
 */
export default definePlugin({
  name: 'inspect',
  apiVersion: 1,
  options: z.strictObject({}),
  setup(context) {
    const pages = context.tryUse(LOCAL_PAGES);
    const records = new Records(context, pages !== undefined);
    if (pages === undefined) return;
    const url = pages.add(context.name, async (request) => {
      const { serve } = await import('./serve.ts');
      return await serve(request, context, records);
    });
    context.provide(PAGE_URL, url);
  },
});
