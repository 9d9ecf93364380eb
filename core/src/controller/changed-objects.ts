import type { Clock, StoreChange } from '../contract/index.ts';

/** Maximum number of object names in one log line; a relist can change every object of a cluster. */
const LISTED = 20;

export interface Trigger {
  /** Names of changed objects, `updated ingresses default/shop`; none for a new configuration. */
  readonly changes: readonly string[];
  /** When the first change was seen, by the monotonic clock. */
  readonly since: number;
  /** The number of further changes that `changes` does not list. */
  readonly omitted?: number;
}

/** The objects that changed since the last render, for its log line and to measure how long the change took. */
export class ChangedObjects {
  readonly #clock: Pick<Clock, 'now'>;
  #names = new Set<string>();
  #omitted = 0;
  #since = Infinity;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  add(changes: readonly StoreChange[]): void {
    this.#since = Math.min(this.#since, this.#clock.now());
    for (const { watch, type, object } of changes) {
      this.#list(`${type} ${watch} ${object.namespace === '' ? '' : `${object.namespace}/`}${object.name}`);
    }
  }

  take(): Trigger {
    const changes = [...this.#names];
    const omitted = this.#omitted;
    if (omitted > 0) changes.push(`and ${omitted} more`);
    const since = Math.min(this.#since, this.#clock.now());
    this.#names = new Set();
    this.#omitted = 0;
    this.#since = Infinity;
    return { changes, since, omitted };
  }

  /** Puts back the changes of an abandoned render, so that the next render reports them too. */
  putBack({ changes, since, omitted = 0 }: Trigger): void {
    const newer = this.#names;
    this.#names = new Set(omitted > 0 ? changes.slice(0, -1) : changes);
    this.#omitted += omitted;
    this.#since = Math.min(this.#since, since);
    for (const name of newer) this.#list(name);
  }

  #list(name: string): void {
    if (this.#names.size < LISTED || this.#names.has(name)) this.#names.add(name);
    else this.#omitted++;
  }
}
