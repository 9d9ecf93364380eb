import type { Meter, Operation, RuntimeServer } from '@haptic/core/contract';
import { CommandRefused, orGone, type Command } from '../haproxy/command.ts';
import { SocketFailure } from '../haproxy/exchange.ts';
import {
  addBackend,
  awaitBackend,
  deleteBackend,
  disableBackend,
  addServer,
  awaitServer,
  deleteServer,
  disableServer,
  reenableServer,
  setServer,
} from './server-commands.ts';
import { backendId, idOf, mapKeyId, serverId, type DeferredDelete } from './deferred-delete.ts';
import type { DeferredDeletes } from './deferred-deletes.ts';
import { fillMap, mapAdd, mapDel, mapSet, preparedVersion, prepareMap } from './map-commands.ts';
import { OPERATION_ERRORS } from '../metrics/definitions.ts';
import type { Step } from '../steps.ts';
import { renewAtOnce } from './renew-at-once.ts';
import { runCommands, type WorkerAccess } from './run-commands.ts';
import {
  addCrtLine,
  addTokenKey,
  deleteCaFile,
  deleteCertificate,
  deleteCrtLine,
  deleteTokenKey,
  ifLoaded,
  newCaFile,
  newCertificate,
  setCaFile,
  setCertificate,
  setTicketKeys,
  showCrtList,
} from './tls-commands.ts';

/** Reads a file of the new plan, for an operation that loads it into the worker. */
export type Texts = (path: string) => string;

export interface OperationOptions {
  readonly worker: WorkerAccess;
  readonly deferred: DeferredDeletes;
  readonly texts: Texts;
  /** When deferred deletes of map entries are due, by the wall clock in milliseconds. */
  readonly mapKeysDue: number;
  readonly onStep: (step: Step) => void;
  readonly meter: Meter;
}

export type RunResult =
  /** `deletes`: objects that are out of service and still to be deleted. */
  | { readonly kind: 'done'; readonly deletes: readonly DeferredDelete[] }
  /** HAProxy refused an operation with this message; the later ones were not sent. */
  | { readonly kind: 'refused'; readonly message: string }
  /** It is unknown how many operations were carried out. */
  | { readonly kind: 'unknown'; readonly message: string };

/** How long to wait for the deletion of a server or backend before adding a new one with the same name. */
const WAIT = '2s';

export async function runOperations(
  operations: readonly Operation[],
  options: OperationOptions,
): Promise<RunResult> {
  const run = new OperationRun(options);
  try {
    for (const operation of operations) await run.add(operation);
    await run.flush();
  } catch (error) {
    const result = failure(error);
    options.meter.count(OPERATION_ERRORS, { op: run.family, result: result.kind });
    return result;
  }
  return { kind: 'done', deletes: run.deletes };
}

/** Converts a socket or HAProxy error into a result. Rethrows all other errors. */
function failure(error: unknown): Exclude<RunResult, { kind: 'done' }> {
  if (error instanceof CommandRefused) return { kind: 'refused', message: error.message };
  if (error instanceof SocketFailure) return { kind: 'unknown', message: error.message };
  throw error;
}

/** Collects commands that do not depend on each other, and sends them together. */
class OperationRun {
  /** The deferred deletes that these operations have requested, by `idOf`. */
  readonly #deletes = new Map<string, DeferredDelete>();
  readonly #options: OperationOptions;
  #commands: Command[] = [];
  /** New certificate contents by path. They are sent after the queued commands. */
  #renewals = new Map<string, string>();
  /** Kind of the last operation: `map`, `server`, `server.del`, … */
  family = '';
  /** Listings of crt-lists with line numbers. A deletion does not change the numbers of other lines. */
  readonly #crtLists = new Map<string, string>();

  constructor(options: OperationOptions) {
    this.#options = options;
  }

  get deletes(): readonly DeferredDelete[] {
    return [...this.#deletes.values()];
  }

  async add(operation: Operation): Promise<void> {
    // Send the queued commands whenever the kind of operation changes, because HAProxy runs the rest of a command line after an error. A
    // map entry is thus sent only after its backend was added, and a delete only after the map entries that use the object are gone.
    const family = operation.op.replace(/\.(?:add|set|replace)$/, '');
    if (family !== this.family) await this.flush();
    this.family = family;
    const commands = await this.#commandsFor(operation);
    this.#commands.push(...commands);
  }

  async flush(): Promise<void> {
    const [commands, renewals] = [this.#commands, this.#renewals];
    if (commands.length + renewals.size === 0) return;
    [this.#commands, this.#renewals] = [[], new Map()];
    const { deferred, worker, onStep } = this.#options;
    await deferred.lock.write(async () => {
      await runCommands(commands, worker);
      if (renewals.size > 0) await renewAtOnce(renewals, worker);
    });
    onStep('operated');
  }

  async #commandsFor(operation: Operation): Promise<readonly Command[]> {
    const { mapKeysDue } = this.#options;
    switch (operation.op) {
      case 'map.add':
      case 'map.set': {
        const { map, key, value } = operation;
        const isThere =
          (await this.#cancelDelete(mapKeyId(map, key))) !== undefined || operation.op === 'map.set';
        return [isThere ? mapSet(map, key, value) : mapAdd(map, key, value)];
      }
      case 'map.del': {
        const { map, key } = operation;
        if (!operation.deferred) return [mapDel(map, key)];
        this.#defer({ kind: 'map', map, key, due: mapKeysDue });
        return [];
      }
      case 'map.replace':
        return await this.#replaceMap(operation);
      case 'server.add':
        return await this.#addServer(operation.backend, operation.server);
      case 'server.set':
        return setServer(operation);
      case 'server.del': {
        const { op: _, keywords, ...server } = operation;
        this.#defer({ kind: 'server', ...server, ...(keywords && { keywords: [...keywords] }) });
        return [disableServer(operation.backend, operation.name)];
      }
      case 'backend.add':
        return [...(await this.#deleteFormerBackend(operation.name)), ...addBackend(operation)];
      case 'backend.del':
        this.#defer({ kind: 'backend', name: operation.name, servers: [...operation.servers] });
        return disableBackend(operation);
      case 'cert.add':
        return [
          newCertificate(operation.path),
          ...setCertificate(operation.path, this.#text(operation.path)),
        ];
      case 'cert.set':
        if (operation.ifLoaded) return ifLoaded(setCertificate(operation.path, this.#text(operation.path)));
        this.#renewals.set(operation.path, this.#text(operation.path));
        return [];
      case 'cert.del':
        return [deleteCertificate(operation.path)];
      case 'ca.add':
        return [newCaFile(operation.path), ...setCaFile(operation.path, this.#text(operation.path))];
      case 'ca.set':
        return whereLoaded(operation, setCaFile(operation.path, this.#text(operation.path)));
      case 'ca.del':
        return [deleteCaFile(operation.path)];
      case 'tickets.set':
        return setTicketKeys(operation.path, this.#text(operation.path));
      case 'jwt.add':
        return addTokenKey(operation.path, this.#text(operation.path));
      case 'jwt.del':
        return deleteTokenKey(operation.path);
      case 'crtlist.add':
        this.#crtLists.delete(operation.list);
        return [addCrtLine(operation.list, operation.line)];
      case 'crtlist.del': {
        const { list, line } = operation;
        return [deleteCrtLine(list, line, await this.#shownCrtList(list))];
      }
    }
  }

  #defer(item: DeferredDelete): void {
    this.#deletes.set(idOf(item), item);
  }

  /** Cancels the pending deletion of a server, backend or map entry that is needed again. */
  async #cancelDelete(id: string): Promise<DeferredDelete | undefined> {
    const own = this.#deletes.get(id);
    this.#deletes.delete(id);
    return (await this.#options.deferred.take(id)) ?? own;
  }

  async #replaceMap(operation: Extract<Operation, { op: 'map.replace' }>): Promise<readonly Command[]> {
    const { deferred, worker } = this.#options;
    const { map } = operation;
    for (const item of [...deferred.items, ...this.deletes]) {
      if (item.kind === 'map' && item.map === map) await this.#cancelDelete(idOf(item));
    }
    await this.flush();
    const [reply] = await runCommands([prepareMap(operation)], worker);
    return fillMap(map, preparedVersion(reply), this.#text(map), worker.limits.payload);
  }

  async #addServer(backend: string, server: RuntimeServer): Promise<readonly Command[]> {
    const old = await this.#cancelDelete(serverId(backend, server.name));
    if (old?.kind !== 'server') return addServer(backend, server);
    if (old.guid === server.guid && sameWords(old.keywords, server.keywords))
      return reenableServer(backend, server);
    return [...removal(backend, server.name), ...addServer(backend, server)];
  }

  async #deleteFormerBackend(name: string): Promise<readonly Command[]> {
    const old = await this.#cancelDelete(backendId(name));
    if (old?.kind !== 'backend') return [];
    const servers = old.servers.flatMap((server) => removal(name, server));
    return [...servers, orGone(awaitBackend(name, WAIT)), orGone(deleteBackend(name))];
  }

  async #shownCrtList(list: string): Promise<string> {
    const known = this.#crtLists.get(list);
    if (known !== undefined) return known;
    const [shown = ''] = await runCommands([showCrtList(list)], this.#options.worker);
    this.#crtLists.set(list, shown);
    return shown;
  }

  #text(path: string): string {
    return this.#options.texts(path);
  }
}

function whereLoaded(
  operation: { readonly ifLoaded?: true },
  commands: readonly Command[],
): readonly Command[] {
  return operation.ifLoaded === true ? ifLoaded(commands) : commands;
}

function removal(backend: string, name: string): readonly Command[] {
  return [orGone(awaitServer(backend, name, WAIT)), orGone(deleteServer(backend, name))];
}

function sameWords(a: readonly string[] | undefined, b: readonly string[]): boolean {
  return a?.length === b.length && a.every((word, index) => word === b[index]);
}
