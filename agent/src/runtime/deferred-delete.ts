import { z } from 'zod';

/** An object of the running worker that is out of service and gets deleted once no connection or request uses it. */
export const deferredDeleteSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('server'),
    backend: z.string(),
    name: z.string(),
    /** Keywords of the server line; undefined if the controller sent none. */
    keywords: z.array(z.string()).optional(),
    guid: z.string().optional(),
  }),
  /** `servers`: those that may still be in the backend. */
  z.object({ kind: z.literal('backend'), name: z.string(), servers: z.array(z.string()) }),
  z.object({
    kind: z.literal('map'),
    map: z.string(),
    key: z.string(),
    /** When the entry may be deleted, by the wall clock in milliseconds. */
    due: z.number(),
  }),
]);
export type DeferredDelete = z.output<typeof deferredDeleteSchema>;

export function serverId(backend: string, name: string): string {
  return `server ${backend}/${name}`;
}

export function backendId(name: string): string {
  return `backend ${name}`;
}

export function mapKeyId(map: string, key: string): string {
  return `map ${map} ${key}`;
}

/** The name in `pendingDeletes` of the agent's state. */
export function idOf(item: DeferredDelete): string {
  if (item.kind === 'server') return serverId(item.backend, item.name);
  return item.kind === 'backend' ? backendId(item.name) : mapKeyId(item.map, item.key);
}
