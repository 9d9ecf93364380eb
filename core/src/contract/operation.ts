/**
 * Runtime changes of a HAProxy worker, as data. The agent translates and escapes them.
 *
 * The operations of an apply run in this order, after its files are written. Contents, such as a certificate or a whole map,
 * come from the file at `path`. Every operation changes the worker towards these files. So when HAProxy refuses one, the agent
 * stops and reloads instead.
 *
 * The planner guarantees this order, so that no request meets a half-made change:
 *
 * 1. certificates and CA files, then lines of crt-lists
 * 2. new backends with their servers; then, in existing backends, servers added, changed and removed
 * 3. map entries added, set and replaced, in the order of their maps' `MapLayer`: leaves, lists, paths, hosts
 * 4. map entries removed: hosts and paths; lists and leaves are `deferred`, because running requests may still read them
 * 5. backends removed, then lines of crt-lists, then certificates and CA files
 *
 * An operation with a deferred part is done when its immediate part is. The agent does the rest from a queue, with a bounded
 * wait. Adding an entry, server or backend again takes its deferred deletion off that queue.
 */
export type Operation = MapOperation | ServerOperation | BackendOperation | TlsOperation;

/** For all HAProxy versions. `map` is the path of the file in the configuration: `maps/hosts.map`. */
export type MapOperation =
  /** Adds a map entry. If a deferred deletion of the same key is pending, the agent updates that entry instead. */
  | { readonly op: 'map.add'; readonly map: string; readonly key: string; readonly value: string }
  /** Changes an existing key. */
  | { readonly op: 'map.set'; readonly map: string; readonly key: string; readonly value: string }
  /** Deletes a key. With `deferred`, the agent waits until running requests have ended, or until the next apply. */
  | { readonly op: 'map.del'; readonly map: string; readonly key: string; readonly deferred: boolean }
  /**
   * Replaces all entries by those of the apply's file, in its order: `prepare map`, `add map @v`, `commit map @v`. For maps
   * whose order matters. Cancels deferred removals of this map.
   */
  | { readonly op: 'map.replace'; readonly map: string };

/** A server as the runtime API takes it. */
export interface RuntimeServer {
  readonly name: string;
  /** IP address. */
  readonly address: string;
  readonly port: number;
  /** 0 while the server drains, as in the file. */
  readonly weight: number;
  readonly state: 'ready' | 'maint';
  /** The server has health checks. They need `enable health` after `add server`. */
  readonly checked: boolean;
  /** All other keywords of the server line, as words. */
  readonly keywords: readonly string[];
  readonly guid: string;
}

/** For all HAProxy versions. These operations do not wait for a delayed reload: see `IN_PLACE_OPS`. */
export type ServerOperation =
  /**
   * `add server`, `enable health` with health checks, and `enable server` if ready, since new servers are in maintenance. If
   * the removal of a server with this name is deferred, equal keywords cancel the removal. Otherwise the removal finishes
   * first.
   */
  | { readonly op: 'server.add'; readonly backend: string; readonly server: RuntimeServer }
  /**
   * Removes a server: `disable server` at once, then `wait srv-removable` and `del server` in the background. `keywords` and `guid`
   * describe the server, so that the agent can reuse it if an equal one is added before the deletion.
   */
  | {
      readonly op: 'server.del';
      readonly backend: string;
      readonly name: string;
      readonly keywords?: readonly string[];
      readonly guid?: string;
    }
  /** Changes the given fields, in this order: endpoint, weight, state. At least one is given. */
  | {
      readonly op: 'server.set';
      readonly backend: string;
      readonly name: string;
      readonly endpoint?: { readonly address: string; readonly port: number };
      readonly weight?: number;
      readonly state?: 'ready' | 'maint';
    };

/** For HAProxy 3.4 and later. */
export type BackendOperation =
  /**
   * `add backend NAME from PROFILE mode MODE guid GUID`, the servers as by `server.add`, and `publish backend`. The
   * worker must know the `defaults` profile. If the removal of a backend with this name is deferred, it finishes first.
   */
  | {
      readonly op: 'backend.add';
      readonly name: string;
      readonly profile: string;
      readonly mode: 'http' | 'tcp';
      readonly guid: string;
      readonly servers: readonly RuntimeServer[];
    }
  /**
   * `unpublish backend` and `disable server` for all `servers` at once; deferred: `wait srv-removable` and `del server` for
   * each, `wait be-removable`, `del backend`.
   */
  | { readonly op: 'backend.del'; readonly name: string; readonly servers: readonly string[] };

/** A line of a crt-list. It needs no escaping. */
export interface CrtListLine {
  /** Path of the certificate file: `certs/default-shop.pem`. */
  readonly certificate: string;
  /** The text between the brackets, or an empty text. */
  readonly options: string;
  /** SNI filters. Without any, the names in the certificate apply. */
  readonly sni: readonly string[];
}

/** For all HAProxy versions. Contents come from the apply's files. */
export type TlsOperation =
  /** Adds a certificate that the worker lacks: `new`, `set`, `commit ssl cert`. */
  | { readonly op: 'cert.add'; readonly path: string }
  /**
   * Updates a certificate for the next handshakes: `set`, `commit ssl cert`. `ifLoaded` is set for a certificate that is in no
   * crt-list and so may be unused: the operation is then skipped if HAProxy has not loaded the file.
   */
  | { readonly op: 'cert.set'; readonly path: string; readonly ifLoaded?: true }
  /** `del ssl cert`, after all crt-lists have dropped it. */
  | { readonly op: 'cert.del'; readonly path: string }
  /** Adds a CA file that the worker lacks: `new`, `set`, `commit ssl ca-file`. */
  | { readonly op: 'ca.add'; readonly path: string }
  /** Updates a CA file. With `ifLoaded`, the operation is skipped if HAProxy has not loaded the file. */
  | { readonly op: 'ca.set'; readonly path: string; readonly ifLoaded?: true }
  | { readonly op: 'ca.del'; readonly path: string }
  /** Replaces the keys of session tickets: `set ssl tls-key` for each line of the file. */
  | { readonly op: 'tickets.set'; readonly path: string }
  /** For HAProxy 3.4 and later. Adds a certificate whose key verifies tokens: `new`, `set`, `commit ssl cert`, `add ssl jwt`. */
  | { readonly op: 'jwt.add'; readonly path: string }
  /** `del ssl jwt`, `del ssl cert`. */
  | { readonly op: 'jwt.del'; readonly path: string }
  /** Appends a line. */
  | { readonly op: 'crtlist.add'; readonly list: string; readonly line: CrtListLine }
  /** Removes a line by its number (`show ssl crt-list -n`), because other lines may name the same certificate. */
  | { readonly op: 'crtlist.del'; readonly list: string; readonly line: CrtListLine };

export type OperationName = Operation['op'];

/** The operations that a current agent reports in its state. */
export const OPERATION_NAMES: readonly OperationName[] = [
  'map.add',
  'map.set',
  'map.del',
  'map.replace',
  'server.add',
  'server.del',
  'server.set',
  'backend.add',
  'backend.del',
  'cert.add',
  'cert.set',
  'cert.del',
  'ca.add',
  'ca.set',
  'ca.del',
  'crtlist.add',
  'crtlist.del',
  'tickets.set',
  'jwt.add',
  'jwt.del',
];

/**
 * The operations that change endpoints. The agent runs them at once, even while it delays a reload. A `reload` deployment carries them as
 * `inPlaceOps`; if HAProxy refuses one of those, the deployment does not fail, because the reload makes the same change.
 */
export const IN_PLACE_OPS: ReadonlySet<OperationName> = new Set(['server.add', 'server.del', 'server.set']);

type Release = readonly [major: number, minor: number, patch: number];

/**
 * The first working release of each HAProxy branch, for operations that some supported releases get wrong. Later branches work.
 */
const OPERATION_SINCE: Readonly<Partial<Record<OperationName, readonly [Release, ...Release[]]>>> = {
  'backend.add': [[3, 4, 0]],
  'jwt.add': [[3, 4, 0]],
  'jwt.del': [[3, 4, 0]],
  // Earlier HAProxy releases crash when the first backend in their list is deleted, according to the release notes.
  'backend.del': [[3, 4, 4]],
  // After a runtime update of a CA file, HAProxy releases older than these ignore certificate updates, and read freed memory at
  // the next CA change.
  'ca.set': [
    [3, 0, 13],
    [3, 2, 8],
    [3, 3, 0],
  ],
};

/**
 * Whether a HAProxy of this version performs the operation correctly. `version` as HAProxy prints it: `3.4.7`,
 * `3.0.11-1+deb13u4`.
 */
export function isSupportedBy(version: string, op: OperationName): boolean {
  const since = OPERATION_SINCE[op];
  if (since === undefined) return true;
  const [major = 0, minor = 0, patch = 0] = version.split('.').map((part) => Number.parseInt(part, 10));
  const branch = major * 1_000 + minor;
  const own = since.find((release) => release[0] * 1_000 + release[1] === branch);
  if (own !== undefined) return patch >= own[2];
  const last = since.at(-1) ?? since[0];
  return branch > last[0] * 1_000 + last[1];
}

/** The highest number of `ops`, and of `inPlaceOps`, in one apply. More changes need a reload. */
export const MOST_OPERATIONS = 1_000;
