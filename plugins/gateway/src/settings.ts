import { parseDuration, Refused, size, type JsonObject } from '@haptic/core/contract';
import { longestDuration } from '@haptic/routing';
import { z } from 'zod';
import { port } from './api/common.ts';

const listeners = z.record(z.string(), z.object({ bind: z.string() })).default({});

/** The settings that this plugin reads. The Gateway-specific ones are documented in chart/libraries/gateway.yaml. */
const schema = z.object({
  gateway: z.object({
    controllerName: z.string().min(1),
    addresses: z.array(z.string()).min(1),
    lowPortOffset: z.int().min(0).max(64_000),
    services: z
      .strictObject({
        enabled: z.boolean(),
        firstPort: port,
        lastPort: port,
        portsPerNamespace: z.int().min(1),
        httpPorts: z.int().min(0).max(2000),
        annotations: z.record(z.string(), z.string()),
        spec: z.record(z.string(), z.json()),
      })
      .refine(
        ({ firstPort, lastPort, httpPorts }) => firstPort + httpPorts <= lastPort,
        'expected more than httpPorts ports from firstPort to lastPort',
      ),
  }),
  listeners,
  ssl: z
    .object({
      listeners,
      minVersion: z.string().catch('TLSv1.2'),
      ocsp: z.enum(['trusted', 'all', 'none']).catch('none'),
      http3: z.object({ enabled: z.boolean() }).catch({ enabled: false }),
    })
    .prefault({ minVersion: 'TLSv1.2', ocsp: 'none', http3: { enabled: false } }),
  trustedProxies: z.array(z.string()).catch([]),
  features: z.object({ enforced: z.record(z.string(), z.unknown()) }).catch({ enforced: {} }),
  limits: z.object({ headerBytes: size }).catch({ headerBytes: 15_360 }),
  /** Set in validation tests: where HAProxy listens in place of an address. */
  movedBinds: z.record(z.string(), z.string()).catch({}),
  timeouts: z.record(z.string(), z.unknown()).default({}),
  externalNames: z.boolean().default(false),
  serverKeywords: z.string().default(''),
});
export type Settings = z.output<typeof schema>;

const known = new WeakMap<JsonObject, Settings>();

/** @throws Refused */
export function readSettings(settings: JsonObject): Settings {
  if (!known.has(settings)) {
    const { data, error } = schema.safeParse(settings);
    if (error)
      throw new Refused(
        error.issues.map(({ path, message }) => ({ where: ['settings', ...path].join('.'), message })),
      );
    known.set(settings, data);
  }
  return known.get(settings)!;
}

/** The milliseconds for which a call of gRPC may be silent: as long as a WebSocket, and no shorter than any other request. */
export function longestSilence({ timeouts }: Settings): number {
  const times = ['tunnel', 'server', 'client'].map((name) => {
    const time = timeouts[name] ?? 0;
    // HAProxy takes a number without a unit as milliseconds, and 0 as no limit.
    return (Number.isNaN(Number(time)) ? parseDuration(time) : Number(time)) || longestDuration;
  });
  return Math.min(Math.max(...times), longestDuration);
}
