import { constants } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';
import { z } from 'zod';
import type { Credentials } from '@haptic/tls';

/** Default DNS names in the certificates of controllers and agents. */
export const CONTROLLER_NAME = 'haptic-controller';
export const AGENT_NAME = 'haptic-agent';

const dnsName = z
  .string()
  .regex(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/i, 'expected a DNS name');

/** PEM files of the agent. Changed files are reloaded. */
export const serverTlsSchema = z.strictObject({
  cert: z.string().min(1),
  key: z.string().min(1),
  ca: z.string().min(1),
  /** The DNS name that the certificate of a client must have. */
  controllerName: dnsName.default(CONTROLLER_NAME),
});
export type ServerTls = z.input<typeof serverTlsSchema>;

/** Only TLS 1.3, without session tickets: a client could resume a session after its CA was removed. */
export function contextOptions({ cert, key, ca }: Credentials): SecureContextOptions {
  return { cert, key, ca, minVersion: 'TLSv1.3', secureOptions: constants.SSL_OP_NO_TICKET };
}
