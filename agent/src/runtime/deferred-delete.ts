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
  /** A backend to delete. `servers` names the servers that it may still have, which are deleted first. */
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

/** Identifies a pending delete, e.g. `server shop/s1`. The agent's state lists these ids in `pendingDeletes`. */
export function idOf(item: DeferredDelete): string {
  if (item.kind === 'server') return serverId(item.backend, item.name);
  return item.kind === 'backend' ? backendId(item.name) : mapKeyId(item.map, item.key);
}
