import { Refused, type JsonObject } from '@haptic/core/contract';
import { z } from 'zod';

export interface SecretName {
  readonly namespace: string;
  readonly name: string;
}

const secretName = z
  .string('expected a Secret, such as "shop/default-tls"')
  .regex(/^(?:[^/]+\/[^/]+)?$/)
  .default('')
  .transform((text): SecretName | undefined => {
    const [namespace = '', name] = text.split('/');
    return name === undefined ? undefined : { namespace, name };
  });

const flag = z.boolean('expected true or false');

/** The settings of the template library `ssl`, except those that HAProxy checks. */
const schema = z.object({
  listeners: z
    .record(z.string(), z.unknown(), 'expected listeners by name, such as { i80-tls: { bind: ":443" } }')
    .default({}),
  defaultCertificate: secretName,
  sharedSecret: secretName,
  minVersion: z.string('expected a version, such as TLSv1.2').default('TLSv1.2'),
  ocsp: z.enum(['trusted', 'all', 'none'], 'expected trusted, all or none').default('none'),
  passthrough: flag.default(false),
  tickets: flag.default(false),
  separateClientChecks: flag.default(false),
  http3: z
    .object(
      { enabled: flag, port: z.int('expected a port').min(0).max(65_535) },
      'expected an object, such as { enabled: true }',
    )
    .optional(),
});

export interface TlsSettings extends z.output<typeof schema> {
  /** Whether there is a listener that speaks TLS. */
  readonly isOn: boolean;
}

/** @throws Refused */
export function tlsSettings({ ssl = {} }: JsonObject): TlsSettings {
  const parsed = schema.safeParse(ssl);
  if (parsed.success) return { ...parsed.data, isOn: Object.keys(parsed.data.listeners).length > 0 };
  throw new Refused(
    parsed.error.issues.map(({ path, message }) => ({ where: ['settings.ssl', ...path].join('.'), message })),
  );
}
