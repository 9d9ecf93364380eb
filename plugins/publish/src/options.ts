import { isIP } from 'node:net';
import { z, duration } from '@haptic/core/contract';

const address = z.union([
  z.strictObject({ ip: z.string().refine((text) => isIP(text) !== 0, 'expected an IP address') }),
  z.strictObject({ hostname: z.string().min(1) }),
]);

const service = z
  .string()
  .regex(/^[^/\s]+\/[^/\s]+$/, 'expected a Service as "namespace/name"')
  .transform((text) => {
    const [namespace = '', name = ''] = text.split('/');
    return { namespace, name };
  });

export const options = z
  .strictObject({
    /** Addresses of the HAProxy pods for the status of Ingresses. Without this and `service` these statuses are not changed. */
    addresses: z.array(address).min(1).exactOptional(),
    /** The Service of the HAProxy pods as `namespace/name`. Its addresses are written into the status of Ingresses. */
    service: service.exactOptional(),
  })
  .refine(({ addresses, service: of }) => addresses === undefined || of === undefined, {
    message: 'either addresses or service, not both',
  });
/** The key in the HAProxyTemplateConfig's spec that this plugin owns. */
export const PUBLISH_KEY = 'publish';

/** The schema of `spec.publish` in the HAProxyTemplateConfig. */
export const publishSettings = z
  .strictObject({
    content: z
      .boolean()
      .default(false)
      .describe('True: the HAProxyCfg also has the texts of files without secrets.'),
    interval: duration
      .refine((ms) => ms >= 1_000, 'must be at least "1s"')
      .prefault('5s')
      .describe('Shortest time between two writes of the HAProxyCfg, at least `1s`.'),
  })
  .prefault({})
  .describe('What the controller writes into the HAProxyCfg.');
export type PublishSettings = z.output<typeof publishSettings>;
