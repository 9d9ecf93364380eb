import { z } from 'zod';
import { GROUP, hostname, list, port, reference, specReader } from './common.ts';

const texts = z.record(z.string(), z.string()).default({});

const selector = z.object({
  matchLabels: texts,
  matchExpressions: list(z.object({ key: z.string(), operator: z.string(), values: list(z.string()) })),
});

const namespaces = (from: 'Same' | 'None') =>
  z
    .object({
      from: z.enum(['All', 'Selector', 'Same', 'None']).default(from),
      selector: selector.optional(),
    })
    .prefault({});
export type AllowedNamespaces = z.output<ReturnType<typeof namespaces>>;

const listener = z.object({
  name: z.string(),
  port,
  protocol: z.string(),
  hostname: hostname.prefault(''),
  tls: z
    .object({
      mode: z.enum(['Terminate', 'Passthrough']).default('Terminate'),
      certificateRefs: list(reference('Secret')),
      options: texts,
    })
    .prefault({}),
  allowedRoutes: z
    .object({
      kinds: list(z.object({ group: z.string().default(GROUP), kind: z.string() })),
      namespaces: namespaces('Same'),
    })
    .prefault({}),
  filters: z.object({ requests: list(z.unknown()) }).prefault({}),
});
export type ListenerSpec = z.output<typeof listener>;

const frontendTls = z.object({
  validation: z
    .object({ caCertificateRefs: list(reference('ConfigMap')), mode: z.string().optional() })
    .optional(),
});

export const gatewaySpec = z.object({
  gatewayClassName: z.string(),
  listeners: z.array(listener),
  addresses: list(
    z.object({
      type: z.string().default('IPAddress'),
      value: z.string().default(''),
      routability: z.string().default(''),
    }),
  ),
  defaultScope: z.string().default('None'),
  allowedListeners: z.object({ namespaces: namespaces('None') }).prefault({}),
  infrastructure: z
    .object({ labels: texts, annotations: texts, parametersRef: z.unknown().optional() })
    .prefault({}),
  tls: z
    .object({
      backend: z.object({ clientCertificateRef: reference('Secret').optional() }).prefault({}),
      frontend: z
        .object({ default: frontendTls.prefault({}), perPort: list(z.object({ port, tls: frontendTls })) })
        .prefault({}),
    })
    .prefault({}),
});
export type GatewaySpec = z.output<typeof gatewaySpec>;

export const listenerSetSpec = z.object({
  parentRef: reference('Gateway', GROUP),
  listeners: z.array(listener),
});

export const classSpec = z.object({ controllerName: z.string(), parametersRef: z.unknown().optional() });

export const grantSpec = z.object({
  from: z.array(z.object({ group: z.string(), kind: z.string(), namespace: z.string() })),
  to: z.array(z.object({ group: z.string(), kind: z.string(), name: z.string().optional() })),
});

export const readGateway = specReader(gatewaySpec);
export const readListenerSet = specReader(listenerSetSpec);
export const readClass = specReader(classSpec);
export const readGrant = specReader(grantSpec);
