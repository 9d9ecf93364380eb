import type { DroppedContent, KubeObject, MergedConfig, StoreView } from '@haptic/core/contract';
import { sameContent } from '@haptic/core/tools';
import { readEndpointSlice } from '@haptic/routing';

const NAMED_KINDS = new Set(['Secret', 'ConfigMap']);

export const LIMITS = { changes: 2_000, bytes: 8 * 1024 * 1024, configs: 3 };
/** A change that touches more hosts counts as one of all. */
const MOST_HOSTS = 100;

export interface ObjectChange {
  readonly watch: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** Undefined for a new object. */
  readonly before: KubeObject | undefined;
  readonly isDeleted: boolean;
}

export interface FormerConfig {
  /** A copy, since the renderer keeps a whole render for as long as the original lives. */
  readonly config: MergedConfig;
  readonly dropped: readonly DroppedContent[];
}

/** One deployment, with all that undoes it. */
export interface LoggedChange {
  /** Milliseconds since the Unix epoch. */
  readonly at: number;
  readonly objects: readonly ObjectChange[];
  readonly former?: FormerConfig | undefined;
  /** As in `TouchedHosts`. */
  readonly hosts: ReadonlySet<string>;
}

/** The last changes, the oldest first. It holds former objects and no renders, so its size follows the changes and not the cluster. */
export class ChangeLog {
  readonly changes: (LoggedChange & { readonly bytes: number })[] = [];
  /** The state is known from this time on. */
  since: number;
  #bytes = 0;

  constructor(since: number) {
    this.since = since;
  }

  add(change: LoggedChange): void {
    const bytes = change.objects.reduce(
      (sum, { before }) => sum + 200 + JSON.stringify(before ?? null).length,
      0,
    );
    this.changes.push({
      ...change,
      hosts: change.hosts.size > MOST_HOSTS ? new Set('*') : change.hosts,
      bytes,
    });
    this.#bytes += bytes;
    let configs = change.former ? this.changes.filter(({ former }) => former).length : 0;
    while (this.changes.length > LIMITS.changes || this.#bytes > LIMITS.bytes || configs > LIMITS.configs) {
      const oldest = this.changes.shift()!;
      this.#bytes -= oldest.bytes;
      this.since = oldest.at;
      if (oldest.former) configs--;
    }
  }
}

/** The objects that differ between two views in a way that can alter an answer. */
export function objectChanges(before: StoreView, after: StoreView): readonly ObjectChange[] {
  return after.watches
    .filter((watch) => before.watches.includes(watch))
    .flatMap((watch) => {
      const [old, next] = [before.watch(watch), after.watch(watch)];
      const changed = next.changedSince?.(old) ?? [old, next].flatMap((one) => one.peek?.() ?? one.list());
      const distinct = new Map(
        changed.map((object) => [`${object.metadata.namespace}/${object.metadata.name}`, object]),
      );
      return [...distinct.values()].flatMap(({ kind, metadata: { namespace = '', name } }) => {
        const [from, to] = [old.get(namespace, name), next.get(namespace, name)];
        return isAlike(from, to)
          ? []
          : { watch, kind, namespace, name, before: from, isDeleted: to === undefined };
      });
    });
}

/** Most Secrets and ConfigMaps are watched only while an object names them, so they seem to come and go with it. */
export function withoutFollowers(objects: readonly ObjectChange[]): readonly ObjectChange[] {
  const naming = objects.filter(({ kind }) => !NAMED_KINDS.has(kind) && kind !== 'EndpointSlice');
  const namespaces = new Set(naming.map(({ namespace }) => namespace));
  const follows = ({ kind, namespace, before, isDeleted }: ObjectChange): boolean =>
    NAMED_KINDS.has(kind) && (isDeleted || before === undefined) && namespaces.has(namespace);
  return objects.filter((one) => !follows(one));
}

/** Pods come and go all the time. Only the first and the last ready one of a slice alter an answer. */
function isAlike(from: KubeObject | undefined, to: KubeObject | undefined): boolean {
  if ((from ?? to)?.kind === 'EndpointSlice') return hasReady(from) === hasReady(to);
  return (
    from !== undefined && to !== undefined && sameContent({ ...from, status: null }, { ...to, status: null })
  );
}

function hasReady(slice: KubeObject | undefined): boolean {
  const endpoints = (slice && readEndpointSlice(slice)?.endpoints) ?? [];
  return endpoints.some(({ conditions }) => conditions?.ready !== false);
}
