import { isDeepStrictEqual } from 'node:util';
import type { KubeObject, Served, PluginContext } from '@haptic/core/contract';
import { inSlices } from '@haptic/core/tools';
import { getObject, type KubeApi } from '@haptic/kube';
import { Attempts } from '../writing/attempts.ts';
import { Gone } from '../writing/tombstones.ts';
import type { Inventory } from '../writing/inventory.ts';
import type { Pass } from '../writing/writer.ts';
import { addressText, type Address, placeKey, type Place, type publishedAddresses } from './address.ts';
import { AddressList } from './address-list.ts';
import { isAsAccepted } from './as-accepted.ts';
import { writeStatus } from '../writing/write-status.ts';

/** The objects of one kind, such as Ingresses, whose status gets the load balancer addresses. */
export interface ServedKind extends Served {
  readonly apiVersion: string;
  readonly resources: string;
  /** The fields that the watches strip from these objects. */
  readonly ignored: readonly (readonly string[])[];
}

export interface DesiredAddresses {
  readonly kinds: readonly ServedKind[];
  /** Empty if the addresses are unknown. Then no status is changed. */
  readonly addresses: readonly Address[];
}

export interface AddressWriterOptions extends Pick<PluginContext, 'clock' | 'log'> {
  readonly api: KubeApi;
  readonly inventory: Inventory<typeof publishedAddresses>;
}

/** Number of concurrent status writes. With a pause of `PAUSE_MS` before each, this bounds the load on the API server. */
const LANES = 4;
const PAUSE_MS = 20;
/**
 * Delay before retrying an object that was skipped because it changed since the render. If that change is reverted, no event would trigger
 * the retry.
 */
const REQUEUE_MS = 30_000;

interface Target extends Place {
  readonly object: KubeObject;
  readonly ignored: ServedKind['ignored'];
  readonly isAdopted: boolean;
}

interface LastSync {
  readonly object: KubeObject;
  readonly addresses: string;
  /** When to check the object's status again; Infinity if it is up to date. */
  readonly again: number;
}

/** Writes the addresses into the status of served Ingresses, and removes them from Ingresses that are not served any longer. */
export class AddressWriter {
  readonly #options: AddressWriterOptions;
  readonly #attempts: Attempts;
  readonly #lastSyncs = new Map<string, LastSync>();
  readonly #keys = new WeakMap<KubeObject, string>();
  readonly #list: AddressList;
  readonly #gone = new Gone();

  constructor(parts: AddressWriterOptions) {
    this.#options = parts;
    this.#list = new AddressList(parts.inventory);
    this.#attempts = new Attempts({
      log: parts.log,
      sentence: 'the addresses in a status could not be written',
    });
  }

  /** @throws Later if objects remain to be written */
  async write({ kinds, addresses }: DesiredAddresses, pass: Pass): Promise<void> {
    const list = this.#list;
    const { signal, term, thorough } = pass;
    if (thorough) this.#lastSyncs.clear();
    const written = await list.open(term, addresses.map(addressText));
    const text = JSON.stringify(addresses);
    const { due, lost } = await this.#survey(kinds, addresses.length === 0 ? undefined : text);
    await list.save(signal);
    await inLanes(due, LANES, async (target) => {
      await this.#attempts.make(placeKey(target), async () => {
        const made = await this.#put(target, addresses, written, signal);
        const again = made === 'skipped' ? this.#options.clock.now() + REQUEUE_MS : Infinity;
        this.#lastSyncs.set(placeKey(target), { object: target.object, addresses: text, again });
      });
    });
    await inLanes(this.#gone.due(lost, pass), LANES, async ([key, place]) => {
      const isGone = await this.#attempts.make(key, () => this.#take(place, written, signal));
      if (isGone && this.#gone.add(key, pass)) list.delete(key);
    });
    await list.save(signal);
    await inSlices(this.#lastSyncs.values(), ({ again }) => {
      if (again < Infinity) pass.requeueAt(again);
    });
    this.#attempts.end();
  }

  /**
   * Adds the served objects to the address list. Returns those whose status needs a check (`due`), and listed ones that are not served any
   * more (`lost`).
   */
  async #survey(
    kinds: readonly ServedKind[],
    addresses: string | undefined,
  ): Promise<{ readonly due: readonly Target[]; readonly lost: ReadonlyMap<string, Place> }> {
    const due: Target[] = [];
    const served = new Set<string>();
    if (addresses === undefined && this.#list.places.size === 0) return { due, lost: new Map() };
    for (const kind of kinds) {
      await inSlices(kind.objects, (object) => {
        const key = this.#keyOf(kind, object);
        served.add(key);
        if (addresses === undefined) return;
        if (!this.#list.places.has(key)) this.#list.add(key, placeOf(kind, object));
        if (this.#isDue(key, object, addresses)) due.push(targetOf(kind, object));
      });
    }
    const held = new Set(kinds.flatMap((kind) => kind.unavailable.map((one) => this.#keyOf(kind, one))));
    const lost = new Map<string, Place>();
    await inSlices(this.#list.places, ([key, place]) => {
      if (served.has(key)) return;
      this.#lastSyncs.delete(key);
      if (!held.has(key)) lost.set(key, place);
    });
    return { due, lost };
  }

  #keyOf(kind: ServedKind, object: KubeObject): string {
    if (!this.#keys.has(object)) this.#keys.set(object, placeKey(placeOf(kind, object)));
    return this.#keys.get(object)!;
  }

  async #put(
    target: Target,
    addresses: readonly Address[],
    written: ReadonlySet<string>,
    signal: AbortSignal,
  ): Promise<'right' | 'skipped'> {
    const live = await this.#readLive(target, signal);
    // Skip an object that changed since it was rendered; it is handled after the next render.
    if (live === undefined || !isAsAccepted(live, target.object, target.ignored)) return 'skipped';
    const replaced = target.isAdopted ? new Set(entriesOf(live).map(wordOf)) : written;
    const isRight = await this.#change(
      target,
      live,
      entriesWith(entriesOf(live), addresses, replaced),
      signal,
    );
    return isRight ? 'right' : 'skipped';
  }

  #isDue(key: string, object: KubeObject, addresses: string): boolean {
    const last = this.#lastSyncs.get(key);
    const hasChanged = last?.object !== object || last.addresses !== addresses;
    return hasChanged || last.again <= this.#options.clock.now();
  }

  async #take(place: Place, written: ReadonlySet<string>, signal: AbortSignal): Promise<void> {
    const live = await this.#readLive(place, signal);
    if (live !== undefined)
      await this.#change(place, live, entriesWith(entriesOf(live), [], written), signal);
  }

  async #readLive(place: Place, signal: AbortSignal): Promise<KubeObject | undefined> {
    await this.#options.clock.sleep(PAUSE_MS, signal);
    return await getObject(this.#options.api, keyOf(place), { signal });
  }

  /** Returns whether the status is correct now; false if the object is gone. */
  async #change(
    place: Place,
    live: KubeObject,
    ingress: readonly object[] | undefined,
    signal: AbortSignal,
  ): Promise<boolean> {
    if (ingress === undefined) return true;
    const status = { loadBalancer: { ingress } };
    return await writeStatus(this.#options.api, keyOf(place), live, status, signal);
  }
}

function placeOf({ apiVersion, resources }: ServedKind, { metadata }: KubeObject): Place {
  return { apiVersion, resources, namespace: metadata.namespace ?? '', name: metadata.name };
}

function targetOf(kind: ServedKind, object: KubeObject): Target {
  const isAdopted = kind.adopted?.has(object) === true;
  return { ...placeOf(kind, object), object, ignored: kind.ignored, isAdopted };
}

function keyOf({ apiVersion, resources, namespace, name }: Place) {
  return {
    resource: { apiVersion, resource: resources, kind: '', namespaced: namespace !== '' },
    namespace,
    name,
  };
}

/** An entry of `status.loadBalancer.ingress`, which may have fields that this controller does not write. */
type Entry = Readonly<Record<string, unknown>>;

/**
 * Returns the entries to write: those of other controllers unchanged and in their order, and the given addresses.
 * @param written All addresses that this controller may have written before.
 * @returns undefined if nothing changes
 */
export function entriesWith(
  live: readonly Entry[],
  ours: readonly Address[],
  written: ReadonlySet<string>,
): readonly Entry[] | undefined {
  const wanted = new Map(ours.map((address) => [addressText(address), address]));
  const kept = live.filter((entry) => wanted.has(wordOf(entry)) || !written.has(wordOf(entry)));
  const there = new Set(kept.map(wordOf));
  const missing = [...wanted].flatMap(([word, address]) => (there.has(word) ? [] : [address]));
  const next = [...kept, ...missing];
  return isDeepStrictEqual(next, live) ? undefined : next;
}

export function entriesOf(object: Readonly<Record<string, unknown>>): readonly Entry[] {
  const ingress = memberOf(memberOf(object['status'], 'loadBalancer'), 'ingress');
  return Array.isArray(ingress) ? (ingress as Entry[]) : [];
}

function wordOf(entry: Entry): string {
  const word = memberOf(entry, 'ip') ?? memberOf(entry, 'hostname');
  return typeof word === 'string' ? word : '';
}

function memberOf(value: unknown, key: string): unknown {
  if (typeof value !== 'object' || value === null) return undefined;
  return (value as Readonly<Record<string, unknown>>)[key];
}

/** Runs the work for many items, a few at a time, and waits for all. @throws the first failure */
async function inLanes<T>(
  things: Iterable<T>,
  lanes: number,
  work: (thing: T) => Promise<void>,
): Promise<void> {
  const left = things[Symbol.iterator]();
  const lane = async (): Promise<void> => {
    for (let next = left.next(); next.done !== true; next = left.next()) await work(next.value);
  };
  const ends = await Promise.allSettled(Array.from({ length: lanes }, lane));
  const failed = ends.find((end) => end.status === 'rejected');
  if (failed !== undefined) throw failed.reason as Error;
}
