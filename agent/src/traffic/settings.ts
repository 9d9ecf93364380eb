import { z } from 'zod';

/** The library "base" renders this file from the settings. A plan without it has no records. */
export const SETTINGS_FILE = 'files/route-metrics.json';

const schema = z.object({
  metrics: z.boolean().default(false),
  nginxMetrics: z.boolean().default(false),
  /** The label `controller_class` of the series of ingress-nginx. */
  nginxClass: z.string().default(''),
  maxRoutes: z.number().default(0),
  tracing: z.boolean().default(false),
  /** Whether the access log reads the variable with the plan's id. */
  logsPlan: z.boolean().default(false),
});
export type TrafficSettings = z.infer<typeof schema>;

/** @throws Error if the content is invalid */
export function readSettings(content: Buffer | undefined): TrafficSettings {
  return schema.parse(JSON.parse(content?.toString() ?? '{}'));
}
