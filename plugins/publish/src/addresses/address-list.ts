import { inSlices } from '@haptic/core/tools';
import type { Inventory } from '../writing/inventory.ts';
import {
  describePlaces,
  latestAddresses,
  placeKey,
  placesOf,
  type Place,
  type publishedAddresses,
} from './address.ts';

/** The persisted list of objects whose status may hold our addresses. Read once per leader term, written on change. */
export class AddressList {
  readonly #inventory: Inventory<typeof publishedAddresses>;
  readonly #places = new Map<string, Place>();
  #addresses: readonly string[] = [];
  #term: AbortSignal | undefined;
  #isSaved = false;

  constructor(inventory: Inventory<typeof publishedAddresses>) {
    this.#inventory = inventory;
  }

  /** The listed objects, by `placeKey`. */
  get places(): ReadonlyMap<string, Place> {
    return this.#places;
  }

  /** Loads the persisted list and adds the addresses now `used`. Returns all addresses that this controller may have written. */
  async open(term: AbortSignal, used: readonly string[]): Promise<ReadonlySet<string>> {
    const stored = await this.#inventory.read(term);
    if (term !== this.#term) {
      this.#places.clear();
      await inSlices(placesOf(stored), (place) => this.add(placeKey(place), place));
      this.#term = term;
      this.#isSaved = false;
    }
    this.#addresses = latestAddresses(stored.addresses, used);
    this.#isSaved &&= this.#addresses.join() === stored.addresses.join();
    return new Set(this.#addresses);
  }

  add(key: string, place: Place): void {
    this.#places.set(key, place);
    this.#isSaved = false;
  }

  delete(key: string): void {
    this.#places.delete(key);
    this.#isSaved = false;
  }

  /** @throws Retry if the document could not be written; Cancelled */
  async save(signal: AbortSignal): Promise<void> {
    if (this.#isSaved) return;
    await this.#inventory.write(await describePlaces(this.#places.values(), this.#addresses), signal);
    this.#isSaved = true;
  }
}
