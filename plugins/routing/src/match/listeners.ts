import { coveringTables, hostKey } from '../model/host.ts';
import type { Listener } from '../model/route.ts';

/** Finds the listener that serves a host: among the listeners of a port, the one with the most specific matching hostname. */
export class Listeners {
  readonly all: readonly (readonly [key: string, covering: readonly string[]])[];
  /** For each listener, its own key and those of all wider host patterns: `i80/*.shop.test`, `i80/*.test`, `i80/*`. */
  readonly #covering = new Map<string, readonly string[]>();
  /** Whether any listener has a hostname. If not, each port has a single catch-all listener. */
  #specific = false;
  readonly #owningConnections = new Set<string>();

  constructor(listeners: Iterable<Listener>) {
    for (const listener of listeners) {
      const key = listenerKey(listener);
      if (this.#covering.has(key)) continue;
      this.#covering.set(key, coveringTables(listener.portKey, listener.host));
      if (listener.ownsConnections) this.#owningConnections.add(key);
      this.#specific ||= listener.host.kind !== 'any';
    }
    this.all = [...this.#covering];
  }

  /** The key of the listener that serves a host, but only if it answers 421 to requests whose SNI name belongs to another listener. */
  contextOf(covering: readonly string[]): string | undefined {
    const owner = this.#owningConnections.size > 0 ? this.ownerOf(covering) : undefined;
    return owner !== undefined && this.#owningConnections.has(owner) ? owner : undefined;
  }

  /** The key of the listener that serves a host, if any. `covering` has the host's keys, most specific first: `i80/a.test`, …, `i80/*`. */
  ownerOf(covering: readonly string[]): string | undefined {
    if (this.#specific) return covering.find((key) => this.#covering.has(key));
    const last = covering.at(-1);
    return last !== undefined && this.#covering.has(last) ? last : undefined;
  }
}

const keys = new WeakMap<Listener, string>();

/** A listener's port and host pattern, such as `i80/*.shop.test`. Listeners with equal keys are the same listener. */
export function listenerKey(listener: Listener): string {
  let key = keys.get(listener);
  if (key === undefined) {
    key = `${listener.portKey}/${hostKey(listener.host)}`;
    keys.set(listener, key);
  }
  return key;
}
