import { parseFieldRequirements, type KubeObject, type WatchContent } from '@haptic/core/contract';
import type { Changes, ObjectName } from '@haptic/kube';
import { nameOfKey, objectKey, type NamedKind, type References } from './references.ts';
import type { Selection, Subscriber } from './shared-watch.ts';
import type { Subscribe } from './succession.ts';
import type { WatchPool } from './watch-pool.ts';

const TLS = 'kubernetes.io/tls';

/**
 * Secret types that are never watched, not even by name: the history of Helm releases is large, and proxies need no
 * service account tokens.
 */
const NEVER = 'type!=helm.sh/release.v1,type!=kubernetes.io/service-account-token';

/** Each referenced object gets its own watch, up to this number. Beyond it, one watch reads all and drops unreferenced ones. */
const MOST_BY_NAME = 100;

/** A valid `namespace/name`. Users write these names, and an invalid one could add conditions to a field selector. */
const POSSIBLE = /^[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?\/[a-z0-9](?:[-a-z0-9.]{0,251}[a-z0-9])?$/;

type Watch = Pick<WatchContent, 'apiVersions' | 'resources' | 'fieldSelector' | 'onlyNamed'>;

export function isSecrets({ apiVersions, resources }: Watch): boolean {
  return resources === 'secrets' && apiVersions.includes('v1');
}

/** The kind of a watch that reads only the objects that others name, besides certificates. Undefined for other watches. */
export function namedKindOf(watch: Watch): NamedKind | undefined {
  // A watch with a field selector for one name gets that object, whatever its type.
  if (required(watch, 'metadata.name') !== undefined) return undefined;
  if (isSecrets(watch)) return required(watch, 'type') === TLS ? undefined : 'secrets';
  const isConfigMaps = watch.resources === 'configmaps' && watch.apiVersions.includes('v1');
  return isConfigMaps && watch.onlyNamed === true ? 'configMaps' : undefined;
}

/** The value that the watch's field selector demands of a field. */
function required({ fieldSelector = '' }: Watch, field: string): string | undefined {
  return parseFieldRequirements(fieldSelector).find(({ path, equal }) => equal && path.join('.') === field)
    ?.value;
}

export function isTls(secret: KubeObject): boolean {
  return secret['type'] === TLS;
}

/** Excludes the types that are never watched. */
export function allowedSecrets(
  { fieldSelector, ...selection }: Selection,
  ...claims: readonly string[]
): Selection {
  const all = [...(fieldSelector === undefined ? [] : [fieldSelector]), ...claims, NEVER];
  return { ...selection, fieldSelector: all.join(',') };
}

/**
 * Selects the Secrets or ConfigMaps to watch: Secrets of the type `kubernetes.io/tls`, and others by name if a watched object names them.
 * All others stay on the server.
 */
export class NamedChoice {
  readonly kind: NamedKind;
  /** The namespaces and selectors of the configured watch. */
  readonly #selection: Selection;
  readonly #references: References;
  readonly #pool: WatchPool;
  /** The objects watched by name. Undefined until the TLS Secrets are listed, since those need no watch of their own. */
  #named: ReadonlySet<string> | undefined;
  readonly #byType = new Set<string>();
  /** The objects watched by name whose initial list has completed; undefined until the first set of these watches has synced. */
  #answered: ReadonlySet<string> | undefined;

  constructor(kind: NamedKind, selection: Selection, references: References, pool: WatchPool) {
    this.kind = kind;
    this.#selection = selection;
    this.#references = references;
    this.#pool = pool;
  }

  /** Whether the watches for individually referenced objects have been started. */
  get isAsked(): boolean {
    return this.#named !== undefined;
  }

  /** Whether the watches for individually referenced objects have synced. */
  get isWhole(): boolean {
    return this.#answered !== undefined;
  }

  /** Whether it is still unknown if the object exists. */
  awaits(name: string): boolean {
    return !this.#byType.has(name) && this.#answered?.has(name) !== true && this.#isSeen(name);
  }

  /** Whether the names that objects refer to differ from those being watched by name. */
  get isOutdated(): boolean {
    const named = this.#named;
    if (named === undefined) return false;
    const isLeftOver = [...named].some((name) => !this.#references.has(name));
    return isLeftOver || this.#missing().some((name) => !named.has(name));
  }

  /** The first subscription. Certificates come first, since they need no watch by name. */
  first(): Subscribe {
    return this.#certificates()[0] ?? this.whole();
  }

  #certificates(): readonly Subscribe[] {
    if (this.kind !== 'secrets') return [];
    const selection = allowedSecrets(this.#selection, `type=${TLS}`);
    return [(subscriber) => this.#pool.subscribe(selection, subscriber)];
  }

  /** Subscribes to all TLS Secrets and to the other objects that are named. */
  whole(): Subscribe {
    const missing = this.#missing();
    const named = new Set(missing);
    this.#named = named;
    const others = missing.length > MOST_BY_NAME ? [this.#sifted(named)] : this.#byName(missing);
    return (subscriber) =>
      subscribeToAll([...this.#certificates(), ...others], {
        replace: (secrets) => {
          this.#answered = named;
          subscriber.replace(secrets);
        },
        apply: (changes) => subscriber.apply(changes),
      });
  }

  replaced(secrets: readonly KubeObject[]): void {
    this.#byType.clear();
    for (const secret of secrets) this.#note(secret);
  }

  applied({ upserts, deletes }: Changes): void {
    for (const name of deletes) this.#byType.delete(objectKey(name));
    for (const secret of upserts) this.#note(secret);
  }

  #note(secret: KubeObject): void {
    const key = objectKey(secret.metadata);
    if (this.kind === 'secrets' && isTls(secret)) this.#byType.add(key);
    else this.#byType.delete(key);
  }

  /** The referenced objects in the watched namespaces that are not among the TLS Secrets. */
  #missing(): readonly string[] {
    return [...this.#references.names()].filter((key) => !this.#byType.has(key) && this.#isSeen(key));
  }

  #isSeen(key: string): boolean {
    const { namespaces } = this.#selection;
    return POSSIBLE.test(key) && (namespaces.length === 0 || namespaces.includes(nameOfKey(key).namespace));
  }

  #byName(names: readonly string[]): readonly Subscribe[] {
    return names.map(nameOfKey).map(({ namespace, name }) => {
      const selection = this.#others(
        { ...this.#selection, namespaces: [namespace] },
        `metadata.name=${name}`,
      );
      return (subscriber) => this.#pool.subscribe(selection, subscriber);
    });
  }

  #sifted(names: ReadonlySet<string>): Subscribe {
    return (subscriber) => this.#pool.subscribeToNamed(this.#others(this.#selection), names, subscriber);
  }

  /** Excludes TLS Secrets, which another watch covers. */
  #others(selection: Selection, ...claims: readonly string[]): Selection {
    if (this.kind === 'secrets') return allowedSecrets(selection, ...claims, `type!=${TLS}`);
    const fieldSelector = [selection.fieldSelector, ...claims].filter(Boolean).join();
    return fieldSelector === '' ? selection : { ...selection, fieldSelector };
  }
}

type Objects = Map<string, KubeObject>;

/**
 * Merges several subscriptions into one, which begins when all of them are complete. An object may move from one to another, and its two
 * events can arrive in any order, since each watch has its own connection. While two subscriptions have the object, the first one counts.
 */
export function subscribeToAll(parts: readonly Subscribe[], subscriber: Subscriber): () => void {
  const has: (Objects | undefined)[] = parts.map(() => undefined);
  const isComplete = (): boolean => !has.includes(undefined);
  if (parts.length === 0) subscriber.replace([]);
  const ends = parts.map((subscribe, part) =>
    subscribe({
      replace(objects) {
        has[part] = new Map(objects.map((object) => [objectKey(object.metadata), object]));
        if (isComplete()) subscriber.replace(all(has));
      },
      apply(changes) {
        const names = take(has[part]!, changes);
        if (!isComplete()) return;
        subscriber.apply(now(names, has));
      },
    }),
  );
  return () => {
    for (const end of ends) end();
  };
}

function all(parts: readonly (Objects | undefined)[]): readonly KubeObject[] {
  const whole: Objects = new Map();
  for (const part of parts.toReversed()) for (const [key, object] of part!) whole.set(key, object);
  return [...whole.values()];
}

function take(objects: Objects, { upserts, deletes }: Changes): readonly ObjectName[] {
  for (const name of deletes) objects.delete(objectKey(name));
  for (const object of upserts) objects.set(objectKey(object.metadata), object);
  const changed = upserts.map(({ metadata: { namespace = '', name } }) => ({ namespace, name }));
  return [...deletes, ...changed];
}

/** The current state of these objects over all subscriptions. */
function now(names: readonly ObjectName[], parts: readonly (Objects | undefined)[]): Changes {
  const [upserts, deletes]: [KubeObject[], ObjectName[]] = [[], []];
  for (const name of names) {
    const key = objectKey(name);
    const object = parts.find((part) => part!.has(key))?.get(key);
    if (object === undefined) deletes.push(name);
    else upserts.push(object);
  }
  return { upserts, deletes };
}
