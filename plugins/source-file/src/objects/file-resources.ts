import {
  Cancelled,
  formatProblem,
  type KubeObject,
  type Log,
  type ObjectFiles,
  type ObjectRef,
  type Position,
  type ResourceSource,
  type StoreSink,
  type WatchContent,
  type Problem,
  parseFieldSelector,
  parseLabelSelector,
} from '@haptic/core/contract';
import type { FileTree, FileValue } from '../files/file-tree.ts';
import { fieldPosition } from './field-position.ts';
import { identityOf, type LocatedObject, twiceProblem } from './read-objects.ts';
import { pluralOf } from './kinds.ts';

/** The objects of one watch that were sent to a store, by group, kind, namespace and name. */
type Delivered = Map<string, KubeObject>;

interface Watched {
  readonly definition: string;
  readonly watch: WatchContent;
  readonly filter: WatchFilter;
  readonly delivered: Delivered;
}

interface Subscription {
  readonly watches: ReadonlyMap<string, Watched>;
}

export interface FileResourcesOptions {
  readonly tree: FileTree<readonly LocatedObject[]>;
  readonly log: Log;
  /** Reads the files and starts to follow their changes. */
  readonly start: () => Promise<void>;
}

export class FileResources implements ResourceSource, ObjectFiles {
  readonly #tree: FileTree<readonly LocatedObject[]>;
  readonly #log: Log;
  readonly #start: () => Promise<void>;
  #started: Promise<void> | undefined;
  #wanted: readonly WatchContent[] = [];
  readonly #subscriptions = new Map<StoreSink, Subscription>();
  #objects: ReadonlyMap<string, OwnedObject> = new Map();
  #reported: ReadonlySet<string> = new Set();
  #unwatched = '';

  constructor({ tree, log, start }: FileResourcesOptions) {
    this.#tree = tree;
    this.#log = log;
    this.#start = start;
  }

  /** The watches of the last call of `watch`. */
  get wanted(): readonly WatchContent[] {
    return this.#wanted;
  }

  locate(
    { apiVersion, kind, ...metadata }: ObjectRef,
    field: readonly (string | number)[],
  ): Position | undefined {
    const found = this.#objects.get(identityOf({ apiVersion, kind, metadata }));
    return found && fieldPosition(found.position, field);
  }

  problems(): readonly Problem[] {
    return [...this.#tree.problems(), ...uniteObjects(this.#tree.values(), this.#objects).problems];
  }

  /** Sends changed objects to every subscribed store. */
  update(): void {
    const united = uniteObjects(this.#tree.values(), this.#objects);
    this.#objects = united.objects;
    this.#report(united.problems.map(formatProblem));
    for (const [sink, { watches }] of this.#subscriptions) {
      for (const [name, watched] of watches) this.#deliver(sink, name, watched);
    }
    this.#reportUnwatched();
  }

  async watch(
    watches: Readonly<Record<string, WatchContent>>,
    sink: StoreSink,
    signal: AbortSignal,
  ): Promise<void> {
    if (signal.aborted) throw new Cancelled();
    this.#wanted = Object.values(watches);
    await this.#read();
    if (signal.aborted) throw new Cancelled();
    const before = this.#subscriptions.get(sink);
    const subscription: Subscription = {
      watches: new Map(
        Object.entries(watches).map(([name, watch]) => [name, this.#fill(name, watch, sink, before)]),
      ),
    };
    this.#subscriptions.set(sink, subscription);
    const end = (): void => {
      if (this.#subscriptions.get(sink) === subscription) this.#subscriptions.delete(sink);
    };
    signal.addEventListener('abort', end, { once: true });
    this.#reportUnwatched();
  }

  /** Reads the files only at the first call of `watch`. By then all plugins have registered the checks that each object must pass. */
  async #read(): Promise<void> {
    this.#started ??= this.#start().then(() => this.update());
    try {
      await this.#started;
    } catch (error) {
      this.#started = undefined;
      throw error;
    }
  }

  /** Sends all objects of a watch to the sink, unless the watch's definition is unchanged. */
  #fill(name: string, watch: WatchContent, sink: StoreSink, before: Subscription | undefined): Watched {
    const definition = JSON.stringify(watch);
    const kept = before?.watches.get(name);
    if (kept?.definition === definition) return kept;
    const filter = watchFilter(watch, (namespace) => this.#labelsOf(namespace));
    const delivered = this.#matching(filter);
    sink.replace(name, [...delivered.values()]);
    return { definition, watch, filter, delivered };
  }

  /** The labels of a Namespace in the files. */
  #labelsOf(namespace: string): Labels {
    const identity = identityOf({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
    return this.#objects.get(identity)?.object.metadata.labels;
  }

  #matching(filter: WatchFilter): Delivered {
    const matching = [...this.#objects].filter(([, { object }]) => filter(object));
    return new Map(matching.map(([identity, { object }]) => [identity, object]));
  }

  #deliver(sink: StoreSink, name: string, { filter, delivered }: Watched): void {
    const now = this.#matching(filter);
    const upserts = [...now]
      .filter(([identity, object]) => delivered.get(identity) !== object)
      .map(([, object]) => object);
    const gone = [...delivered].filter(([identity]) => !now.has(identity));
    if (upserts.length === 0 && gone.length === 0) return;
    const deletes = gone.map(([, { metadata }]) => ({
      namespace: metadata.namespace ?? '',
      name: metadata.name,
    }));
    sink.apply(name, { upserts, deletes });
    delivered.clear();
    for (const [identity, object] of now) delivered.set(identity, object);
  }

  /** Logs the kinds that no watch selects, which reveals a misspelt API version. */
  #reportUnwatched(): void {
    if (this.#subscriptions.size === 0) return;
    const watches = [...this.#subscriptions.values()].flatMap((subscription) => [
      ...subscription.watches.values(),
    ]);
    const unwatched = [...this.#objects.values()].filter(
      ({ object }) => !watches.some(({ watch }) => isOfKind(watch, object)),
    );
    const kinds = [
      ...new Set(unwatched.map(({ object }) => `${object.apiVersion} ${object.kind}`)),
    ].toSorted();
    const before = this.#unwatched;
    this.#unwatched = kinds.join(', ');
    if (kinds.length > 0 && this.#unwatched !== before) {
      this.#log.info({ kinds }, 'some objects are of kinds that nothing watches');
    }
  }

  /** Logs once when an object is in two files, and once when that ends. */
  #report(problems: readonly string[]): void {
    const before = this.#reported;
    this.#reported = new Set(problems);
    for (const problem of this.#reported) {
      if (!before.has(problem))
        this.#log.error({ problem }, 'object is in two files, the first known one stays');
    }
    for (const problem of before) {
      if (!this.#reported.has(problem)) this.#log.warn({ problem }, 'object is no longer in two files');
    }
  }
}

/** An object with the file that it is taken from. */
interface OwnedObject extends LocatedObject {
  readonly path: string;
}

interface United {
  readonly objects: ReadonlyMap<string, OwnedObject>;
  /** Objects that are in two files. */
  readonly problems: readonly Problem[];
}

type Files = ReadonlyMap<string, FileValue<readonly LocatedObject[]>>;

/**
 * Whether definition `a` of an object wins over `b`. A valid object wins over a stand-in, then a file that still exists, then the file that provided the object before
 * (`owner`), then the path that sorts first.
 */
function precedes(a: OwnedObject, b: OwnedObject, files: Files, owner: string | undefined): boolean {
  if (a.isStandIn !== b.isStandIn) return b.isStandIn === true;
  const [aGone, bGone] = [files.get(a.path)!.missing, files.get(b.path)!.missing];
  if (aGone !== bGone) return bGone;
  if (a.path === owner || b.path === owner) return a.path === owner;
  return a.path < b.path;
}

/** Merges the objects of all files. If two files define the same object, the file that provided it in `before` wins. */
export function uniteObjects(files: Files, before: ReadonlyMap<string, OwnedObject>): United {
  const objects = new Map<string, OwnedObject>();
  const problems: Problem[] = [];
  for (const [path, { value, missing }] of files) {
    for (const located of value) {
      const object = { ...located, path };
      const other = objects.get(object.identity);
      if (other === undefined) {
        objects.set(object.identity, object);
        continue;
      }
      const owner = before.get(object.identity)?.path;
      const [first, second] = precedes(object, other, files, owner) ? [object, other] : [other, object];
      objects.set(object.identity, first);
      // Do not report a duplicate if one of the two files is gone: it was most likely renamed.
      if (!missing && !files.get(other.path)!.missing) problems.push(twiceProblem(first, second));
    }
  }
  return { objects, problems };
}

type Labels = KubeObject['metadata']['labels'];
type WatchFilter = (object: KubeObject) => boolean;

/** Whether an object has a watch's API version and kind, regardless of the watch's selectors and namespaces. */
function isOfKind({ apiVersions, resources }: WatchContent, { apiVersion, kind }: KubeObject): boolean {
  return apiVersions.includes(apiVersion) && pluralOf(kind) === resources;
}

/** Whether a watch selects an object, as an API server would for its list request. */
export function watchFilter(watch: WatchContent, labelsOf?: (namespace: string) => Labels): WatchFilter {
  const labels = parseLabelSelector(watch.labelSelector ?? '');
  const fields = parseFieldSelector(watch.fieldSelector ?? '');
  const { namespaces, namespaceSelector = '' } = watch;
  const namespaceLabels = parseLabelSelector(namespaceSelector);
  const isInSelected = ({ metadata: { namespace } }: KubeObject): boolean =>
    namespaceSelector === '' ||
    namespace === undefined ||
    namespaceLabels({ ...labelsOf?.(namespace), 'kubernetes.io/metadata.name': namespace });
  return (object) =>
    isOfKind(watch, object) &&
    (namespaces.length === 0 || namespaces.includes(object.metadata.namespace ?? '')) &&
    isInSelected(object) &&
    labels(object.metadata.labels) &&
    fields(object);
}
