import { coveringTables, hostKey } from '../model/host.ts';
import { perObject, type Groups, type List } from '@haptic/collections';
import type { Listener } from '../model/route.ts';

const first = (listeners: readonly Listener[]): readonly Listener[] => listeners.slice(0, 1);

/** The key of a port's listener without a hostname. It is the last one of the keys that cover a host. */
const widestKey = ({ portKey }: Listener): string => `${portKey}/*`;

/**
 * Finds the listener that serves a host: among the listeners of a port, the one with the most specific matching hostname. Callbacks of
 * lists depend only on the listeners that they have asked for, so a new listener leaves the routes of the others alone.
 */
export class Listeners {
  /** For each listener and section, its own key and those of all wider host patterns: `i80/*.shop.test`, `i80/*.test`, `i80/*`. */
  readonly hosts: List<readonly string[]>;
  readonly #byKey: Groups<string, Listener>;
  readonly #sections: Groups<string, Listener>;
  /** By `widestKey`, the ports that have a listener, or a section, with a hostname. */
  readonly #withHostnames: Groups<string, Listener>;
  readonly #withSections: Groups<string, Listener>;
  readonly #ports: Groups<undefined, string>;

  constructor(all: List<Listener>) {
    const sectioned = all.filter(({ section }) => section !== undefined && section.kind !== 'any');
    this.#byKey = all.groupBy(listenerKey, first);
    this.#sections = sectioned.groupBy((listener) => sectionKey(listener)!, first);
    this.#withHostnames = all.filter(({ host }) => host.kind !== 'any').groupBy(widestKey, first);
    this.#withSections = sectioned.groupBy(widestKey, first);
    this.#ports = all
      .map(({ portKey }) => portKey)
      .unique((key) => key)
      .groupBy(() => undefined);
    this.hosts = this.#byKey
      .map(([one]) => coveringTables(one!.portKey, one!.host))
      .concat(this.#sections.map(([one]) => coveringTables(one!.portKey, one!.section!)));
  }

  get portKeys(): readonly string[] {
    return this.#ports.get(undefined);
  }

  /** The key of the listener that serves a host, but only if it answers 421 to requests whose SNI name belongs to another listener. */
  contextOf(covering: readonly string[]): string | undefined {
    const owner = this.ownerOf(covering);
    return owner !== undefined && this.#byKey.get(owner)[0]!.ownsConnections ? owner : undefined;
  }

  /** The key of the listener that serves a host, if any. `covering` has the host's keys, most specific first: `i80/a.test`, …, `i80/*`. */
  ownerOf(covering: readonly string[]): string | undefined {
    const last = covering.at(-1);
    if (last === undefined) return undefined;
    if (this.#withHostnames.has(last)) return covering.find((key) => this.#byKey.has(key));
    return this.#byKey.has(last) ? last : undefined;
  }

  /** Whether a host belongs to this listener. */
  serves(listener: Listener, covering: readonly string[]): boolean {
    const key = listenerKey(listener);
    return covering[0] === key || this.ownerOf(covering) === key;
  }

  /** The key of the most specific section with a hostname that has this host. */
  sectionOf(covering: readonly string[]): string | undefined {
    const last = covering.at(-1);
    return last !== undefined && this.#withSections.has(last)
      ? covering.find((key) => this.#sections.has(key))
      : undefined;
  }
}

/** A listener's port and host pattern, such as `i80/*.shop.test`. Listeners with equal keys are the same listener. */
export const listenerKey = perObject(({ portKey, host }: Listener): string => `${portKey}/${hostKey(host)}`);

export function sectionKey({ portKey, section }: Listener): string | undefined {
  return section && `${portKey}/${hostKey(section)}`;
}
