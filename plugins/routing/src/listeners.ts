import { coveringTables, hostKey } from './host.ts';
import type { Listener } from './route.ts';

/** Finds the listener of a host: the one of its port with the most specific host. */
export class Listeners {
  readonly all: readonly (readonly [key: string, covering: readonly string[]])[];
  /** Keys of listeners, with the tables of `coveringTables` for their hosts. */
  readonly #covering = new Map<string, readonly string[]>();
  /** Whether any listener has a host. If none has, each port has one listener, found by the last covering table. */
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

  /** The TLS context of the hosts with these covering tables, if their listener has its own. */
  contextOf(covering: readonly string[]): string | undefined {
    const owner = this.#owningConnections.size > 0 ? this.ownerOf(covering) : undefined;
    return owner !== undefined && this.#owningConnections.has(owner) ? owner : undefined;
  }

  /** Key of the listener that serves the hosts with these covering tables; undefined if there is none. */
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
