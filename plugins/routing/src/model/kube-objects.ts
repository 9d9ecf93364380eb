import { z } from 'zod';
import type { KubeObject, ObjectRef } from '@haptic/core/contract';
import { fastSchema, perObject } from '@haptic/collections';

const portNumber = z.number().int().min(1).max(65_535);

/** The parts of a Service that routing reads. */
const serviceSchema = z.object({
  spec: z.object({
    type: z.string().optional(),
    clusterIP: z.string().nullish(),
    externalName: z.string().nullish(),
    sessionAffinity: z.string().nullish(),
    ipFamilies: z.array(z.enum(['IPv4', 'IPv6'])).optional(),
    ports: z
      .array(
        z.object({
          name: z.string().optional(),
          port: portNumber,
          protocol: z.string().optional(),
          appProtocol: z.string().nullish(),
        }),
      )
      .default([]),
  }),
});
export type Service = z.output<typeof serviceSchema>;

const endpointSchema = z.object({
  addresses: z.array(z.string()).default([]),
  conditions: z
    .object({
      ready: z.boolean().nullish(),
      serving: z.boolean().nullish(),
      terminating: z.boolean().nullish(),
    })
    .default({}),
  zone: z.string().nullish().catch(null),
  hints: z
    .object({ forZones: z.array(z.object({ name: z.string() })).nullish() })
    .nullish()
    .catch(null),
  targetRef: z.object({ kind: z.string().optional(), name: z.string().optional() }).nullish(),
});
export type Endpoint = z.output<typeof endpointSchema>;

/** The parts of an EndpointSlice that routing reads. */
const endpointSliceSchema = z.object({
  addressType: z.string().default('IPv4'),
  endpoints: z.array(endpointSchema).nullish(),
  ports: z
    .array(
      z.object({
        name: z.string().nullish(),
        port: portNumber.nullish(),
        protocol: z.string().nullish(),
      }),
    )
    .nullish(),
});
export type EndpointSlice = z.output<typeof endpointSliceSchema>;

/** Undefined for an object that does not fit the schema. */
export const readService = perObject(
  (object: KubeObject) => fastSchema(serviceSchema).safeParse(object).data,
);

const parseSlice = (object: KubeObject) => fastSchema(endpointSliceSchema).safeParse(object).data;
const parseOnce = perObject(parseSlice);

/** Parses an EndpointSlice; undefined if it does not fit the schema. Only large slices are cached: most small ones are read once. */
export function readEndpointSlice(object: KubeObject): EndpointSlice | undefined {
  const { endpoints } = object;
  return Array.isArray(endpoints) && endpoints.length > 10 ? parseOnce(object) : parseSlice(object);
}

/** Returns the same reference for the same object, so that references can be compared by identity. */
export const objectRef = perObject(({ apiVersion, kind, metadata }: KubeObject): ObjectRef => {
  const { namespace = '', name, uid } = metadata;
  return Object.freeze({ apiVersion, kind, namespace, name, ...(uid !== undefined && { uid }) });
});
