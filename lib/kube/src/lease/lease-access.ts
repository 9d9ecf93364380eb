import type { Clock } from '@haptic/core/contract';
import type { KubeApi } from '../api.ts';
import { microTime } from '../micro-time.ts';
import { createObject, getObject, replaceObject } from '../objects.ts';
import { leaseResource, readLease, writeLease, type LeaseClaim, type LeaseRecord } from './lease-record.ts';

export interface LeasePlace {
  readonly api: KubeApi;
  readonly namespace: string;
  readonly name: string;
  /** Unique to this process: a restarted pod is another candidate. */
  readonly identity: string;
  readonly clock: Clock;
}

/** Reads and writes one Lease. Remembers its highest epoch, its last change and this process's own writes. */
export class LeaseAccess {
  readonly #place: LeasePlace;
  #record: LeaseRecord | undefined;
  #seen: { readonly version: string; readonly at: number } | undefined;
  /** Version of the last record that this process certainly wrote. */
  #written: string | undefined;
  /** This process's last write. It may have succeeded although no answer arrived. */
  #attempt: { readonly epoch: number; readonly renewTime: string } | undefined;
  #highestEpoch = 0;
  #longest = { duration: 0, deadline: 0 };
  #serial = 0;

  constructor(place: LeasePlace) {
    this.#place = place;
  }

  /** The record that was last read or written; undefined if there was no Lease. */
  get record(): LeaseRecord | undefined {
    return this.#record;
  }

  /** When the record last changed, by the local monotonic clock. */
  get seenAt(): number | undefined {
    return this.#seen?.at;
  }

  /** Highest epoch of all records seen so far; undefined before the first one. */
  get highestEpoch(): number | undefined {
    return this.#seen === undefined ? undefined : this.#highestEpoch;
  }

  /** The longest lease duration and renew deadline ever seen in the Lease, in milliseconds. A former holder may still rely on them. */
  get longest(): { readonly duration: number; readonly deadline: number } {
    return this.#longest;
  }

  /**
   * Whether this process wrote the record. A record that names this process but was written by another one was restored or forged, and its
   * real holder may still act.
   */
  isOurs({ holder, version, epoch, renewTime }: LeaseRecord): boolean {
    if (holder !== this.#place.identity) return false;
    if (version === this.#written) return true;
    return epoch === this.#attempt?.epoch && renewTime === this.#attempt.renewTime;
  }

  /**
   * Reads the Lease; undefined if it does not exist. Only reads can be aborted, because an aborted write might still succeed.
   * @param timeout Milliseconds to wait for the answer.
   */
  async read(timeout: number, signal?: AbortSignal): Promise<LeaseRecord | undefined> {
    const { api, namespace, name } = this.#place;
    const key = { resource: leaseResource, namespace, name };
    const object = await getObject(api, key, { timeout: Math.max(1, timeout), signal });
    this.#record = object === undefined ? undefined : readLease(object);
    if (this.#record !== undefined) this.#remember(this.#record);
    return this.#record;
  }

  /** Replaces the given record, or creates the Lease. @throws ApiError 409 or 404 if the Lease is no longer what `before` says */
  async write(
    claim: Omit<LeaseClaim, 'renewTime'>,
    before: LeaseRecord | undefined,
    timeout: number,
  ): Promise<LeaseRecord> {
    const { api, clock, namespace, name } = this.#place;
    const renewTime = microTime(clock.wall(), (this.#serial += 1));
    this.#attempt = { epoch: claim.epoch, renewTime };
    const lease = writeLease({ ...claim, renewTime }, { namespace, name }, before);
    const options = { timeout: Math.max(1, timeout) };
    const written =
      before === undefined
        ? await createObject(api, leaseResource, lease, options)
        : await replaceObject(api, { resource: leaseResource, namespace, name }, lease, options);
    this.#record = readLease(written);
    this.#written = this.#record.version;
    this.#remember(this.#record);
    return this.#record;
  }

  #remember({ version, epoch, duration, deadline }: LeaseRecord): void {
    // Take the time after the response, so that the Lease's age is never overestimated.
    if (this.#seen?.version !== version) this.#seen = { version, at: this.#place.clock.now() };
    this.#highestEpoch = Math.max(this.#highestEpoch, epoch);
    this.#longest = {
      duration: Math.max(this.#longest.duration, duration),
      deadline: Math.max(this.#longest.deadline, deadline),
    };
  }
}
