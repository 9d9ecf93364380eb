import { coveringTables, hostKey } from './host.ts';
import type { Listener } from './route.ts';

/** Finds the listener of a host: the one of its port with the most specific host. */
export class Listeners {
  readonly all: readonly (readonly [key: string, covering: readonly string[]])[];
  /** By listener key, the routing table names for the listener's host pattern and all wider ones. */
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

  /** The TLS context of a host's listener, if it has its own. `covering` is the host's `coveringTables`. */
  contextOf(covering: readonly string[]): string | undefined {
    const owner = this.#owningConnections.size > 0 ? this.ownerOf(covering) : undefined;
    return owner !== undefined && this.#owningConnections.has(owner) ? owner : undefined;
  }

  /** Key of the listener that serves a host, if any. `covering` is the host's `coveringTables`. */
  ownerOf(covering: readonly string[]): string | undefined {
    if (this.#specific) return covering.find((key) => this.#covering.has(key));
    const last = covering.at(-1);
    return last !== undefined && this.#covering.has(last) ? last : undefined;
  }
}

const keys = new WeakMap<Listener, string>();

/** `<port key>/<host key>`, like the name of a table. Listeners with equal keys are the same listener. */
export function listenerKey(listener: Listener): string {
  let key = keys.get(listener);
  if (key === undefined) {
    key = `${listener.portKey}/${hostKey(listener.host)}`;
    keys.set(listener, key);
  }
  return key;
}
