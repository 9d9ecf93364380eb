import { isDeepStrictEqual } from 'node:util';
import type { KubeObject, Served, PluginContext } from '@haptic/core/contract';
import { getObject, type KubeApi } from '@haptic/kube';
import { Attempts } from '../writing/attempts.ts';
import { Gone } from '../writing/gone.ts';
import type { Inventory } from '../writing/inventory.ts';
import type { Pass } from '../writing/writer.ts';
import {
  addressText,
  type Address,
  describePlaces,
  latestAddresses,
  placeKey,
  placesOf,
  type Place,
  type publishedAddresses,
} from './address.ts';
import { isAsAccepted } from './as-accepted.ts';
import { writeStatus } from '../writing/write-status.ts';

/** The served objects of one kind. */
export interface ServedKind extends Served {
  readonly apiVersion: string;
  readonly resources: string;
  /** Fields that were removed when the objects were read. */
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

/**
 * Objects written at the same time, and the pause before each. This bounds the load on the API server when thousands change. Milliseconds.
 */
const LANES = 4;
const PAUSE_MS = 20;
/** An object that differs from the accepted version is checked again after this time, since no event follows if it is changed back. */
const LOOK_AGAIN_MS = 30_000;

interface Target extends Place {
  readonly object: KubeObject;
  readonly ignored: ServedKind['ignored'];
  readonly isAdopted: boolean;
}

interface Look {
  readonly object: KubeObject;
  readonly addresses: string;
  /** Time of the next check; Infinity for a correct object. */
  readonly again: number;
}

/** Writes the addresses into the status of served Ingresses, and removes them from Ingresses that are not served any longer. */
export class AddressWriter {
  readonly #options: AddressWriterOptions;
  readonly #attempts: Attempts;
  readonly #looks = new Map<string, Look>();
  readonly #gone = new Gone();

  constructor(parts: AddressWriterOptions) {
    this.#options = parts;
    this.#attempts = new Attempts({
      log: parts.log,
      sentence: 'the addresses in a status could not be written',
    });
  }

  /** @throws Later if objects remain to be written */
  async write({ kinds, addresses }: DesiredAddresses, pass: Pass): Promise<void> {
    const { inventory } = this.#options;
    const { signal, term, thorough } = pass;
    if (thorough) this.#looks.clear();
    const before = await inventory.read(term);
    const targets = new Map(kinds.flatMap(targetsOf).map((target) => [placeKey(target), target]));
    const held = new Set(kinds.flatMap((kind) => placesIn(kind, kind.unavailable)).map(placeKey));
    const known = placesOf(before);
    const lost = known
      .map((place) => [placeKey(place), place] as const)
      .filter(([key]) => !targets.has(key) && !held.has(key));
    const words = addresses.map(addressText);
    const written = new Set(latestAddresses(before.addresses, words));
    const added = addresses.length === 0 ? [] : [...targets.values()];
    const all = new Map([...known, ...added].map((place) => [placeKey(place), place]));
    await inventory.write(describePlaces(all.values(), written), signal);

    const text = JSON.stringify(addresses);
    const due = added.filter((target) => this.#isDue(target, text));
    await inLanes(due, LANES, async (target) => {
      await this.#attempts.make(placeKey(target), async () => {
        const made = await this.#put(target, addresses, written, signal);
        const again = made === 'skipped' ? this.#options.clock.now() + LOOK_AGAIN_MS : Infinity;
        this.#looks.set(placeKey(target), { object: target.object, addresses: text, again });
      });
    });
    await inLanes(this.#gone.due(new Map(lost), pass), LANES, async ([key, place]) => {
      const isGone = await this.#attempts.make(key, () => this.#take(place, written, signal));
      if (isGone && this.#gone.add(key, pass)) all.delete(key);
    });
    await inventory.write(describePlaces(all.values(), written), signal);
    for (const key of this.#looks.keys()) if (!targets.has(key)) this.#looks.delete(key);
    const next = Math.min(...this.#looks.values().map(({ again }) => again));
    if (next < Infinity) pass.lookAgainAt(next);
    this.#attempts.end();
  }

  async #put(
    target: Target,
    addresses: readonly Address[],
    written: ReadonlySet<string>,
    signal: AbortSignal,
  ): Promise<'right' | 'skipped'> {
    const live = await this.#look(target, signal);
    // The changed object is handled after the next render.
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

  #isDue(target: Target, addresses: string): boolean {
    const last = this.#looks.get(placeKey(target));
    const isNews = last?.object !== target.object || last.addresses !== addresses;
    return isNews || last.again <= this.#options.clock.now();
  }

  async #take(place: Place, written: ReadonlySet<string>, signal: AbortSignal): Promise<void> {
    const live = await this.#look(place, signal);
    if (live !== undefined)
      await this.#change(place, live, entriesWith(entriesOf(live), [], written), signal);
  }

  async #look(place: Place, signal: AbortSignal): Promise<KubeObject | undefined> {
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

function placesIn({ apiVersion, resources }: ServedKind, objects: readonly KubeObject[]): readonly Place[] {
  return objects.map(({ metadata: { namespace = '', name } }) => ({
    apiVersion,
    resources,
    namespace,
    name,
  }));
}

function targetsOf(kind: ServedKind): readonly Target[] {
  const places = placesIn(kind, kind.objects);
  return kind.objects.map((object, index) => ({
    ...places[index]!,
    object,
    ignored: kind.ignored,
    isAdopted: kind.adopted?.has(object) === true,
  }));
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
