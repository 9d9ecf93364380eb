import { parseFieldRequirements, type KubeObject, type WatchContent } from '@haptic/core/contract';
import type { Changes, ObjectName } from '@haptic/kube';
import { objectKey, type SecretReferences } from './secret-references.ts';
import type { Selection, Subscriber } from './shared-watch.ts';
import type { Subscribe } from './succession.ts';
import type { WatchPool } from './watch-pool.ts';

const TLS = 'kubernetes.io/tls';

/**
 * Secret types that are never watched, not even by name: the history of Helm releases is large, and proxies need no
 * service account tokens.
 */
const NEVER = 'type!=helm.sh/release.v1,type!=kubernetes.io/service-account-token';

/** Each referenced Secret gets its own watch, up to this number. Beyond it, one watch reads all and drops unreferenced ones. */
const MOST_BY_NAME = 100;

/** A valid `namespace/name`. Users write these names, and an invalid one could add conditions to a field selector. */
const POSSIBLE = /^[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?\/[a-z0-9](?:[-a-z0-9.]{0,251}[a-z0-9])?$/;

/** Whether a watch is for Secrets, which are filtered so that only the needed ones are held in memory. */
export function isSecrets({
  apiVersions,
  resources,
}: Pick<WatchContent, 'apiVersions' | 'resources'>): boolean {
  return resources === 'secrets' && apiVersions.includes('v1');
}

/** A watch with a field selector for one name gets that Secret, whatever its type. */
export function selectsByName({ fieldSelector = '' }: Pick<WatchContent, 'fieldSelector'>): boolean {
  return parseFieldRequirements(fieldSelector).some(
    ({ path, equal }) => equal && path.join('.') === 'metadata.name',
  );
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
 * Selects the Secrets to watch: those of the type `kubernetes.io/tls`, and others by name if a watched object names them. All others stay
 * on the server.
 */
export class SecretChoice {
  /** The namespaces and selectors of the configured watch. */
  readonly #selection: Selection;
  readonly #references: SecretReferences;
  readonly #pool: WatchPool;
  /** The Secrets watched by name. Undefined until the TLS Secrets are listed, since those need no watch of their own. */
  #named: ReadonlySet<string> | undefined;
  readonly #byType = new Set<string>();
  /** The Secrets watched by name whose initial list has completed; undefined until the first set of these watches has synced. */
  #answered: ReadonlySet<string> | undefined;

  constructor(selection: Selection, references: SecretReferences, pool: WatchPool) {
    this.#selection = selection;
    this.#references = references;
    this.#pool = pool;
  }

  /** Whether the watches for individually referenced Secrets have been started. */
  get isAsked(): boolean {
    return this.#named !== undefined;
  }

  /** Whether the watches for individually referenced Secrets have synced. */
  get isWhole(): boolean {
    return this.#answered !== undefined;
  }

  /** Whether it is still unknown if the Secret exists. */
  awaits(name: string): boolean {
    return !this.#byType.has(name) && this.#answered?.has(name) !== true && this.#isSeen(name);
  }

  /** Whether the Secrets that objects refer to differ from those being watched by name. */
  get isOutdated(): boolean {
    const named = this.#named;
    if (named === undefined) return false;
    const isLeftOver = [...named].some((name) => !this.#references.has(name));
    return isLeftOver || this.#missing().some((name) => !named.has(name));
  }

  byType(): Subscribe {
    const selection = allowedSecrets(this.#selection, `type=${TLS}`);
    return (subscriber) => this.#pool.subscribe(selection, subscriber);
  }

  /** Subscribes to all TLS Secrets and to the other Secrets that objects refer to. */
  whole(): Subscribe {
    const missing = this.#missing();
    const named = new Set(missing);
    this.#named = named;
    const others = missing.length > MOST_BY_NAME ? [this.#sifted(named)] : this.#byName(missing);
    return (subscriber) =>
      subscribeToAll([this.byType(), ...others], {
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
    if (isTls(secret)) this.#byType.add(key);
    else this.#byType.delete(key);
  }

  /** The referenced Secrets in the watched namespaces that are not among the TLS Secrets. */
  #missing(): readonly string[] {
    return [...this.#references.names()].filter((key) => !this.#byType.has(key) && this.#isSeen(key));
  }

  #isSeen(key: string): boolean {
    const { namespaces } = this.#selection;
    return POSSIBLE.test(key) && (namespaces.length === 0 || namespaces.includes(namespaceOf(key)));
  }

  /** Subscriptions to Secrets by name. They exclude TLS Secrets, which another watch covers. */
  #byName(names: readonly string[]): readonly Subscribe[] {
    return names.map((key) => {
      const namespace = namespaceOf(key);
      const claim = `metadata.name=${key.slice(namespace.length + 1)}`;
      const selection = allowedSecrets(
        { ...this.#selection, namespaces: [namespace] },
        claim,
        `type!=${TLS}`,
      );
      return (subscriber) => this.#pool.subscribe(selection, subscriber);
    });
  }

  #sifted(names: ReadonlySet<string>): Subscribe {
    const selection = allowedSecrets(this.#selection, `type!=${TLS}`);
    const filter = {
      key: JSON.stringify([...names].toSorted()),
      keep: ({ metadata }: KubeObject) => names.has(objectKey(metadata)),
    };
    return (subscriber) => this.#pool.subscribe(selection, subscriber, filter);
  }
}

function namespaceOf(key: string): string {
  return key.slice(0, key.indexOf('/'));
}

type Objects = Map<string, KubeObject>;

/**
 * Merges several subscriptions into one, which begins when all of them are complete. An object may move from one to another, and its two
 * events can arrive in any order, since each watch has its own connection. While two subscriptions have the object, the first one counts.
 */
export function subscribeToAll(parts: readonly Subscribe[], subscriber: Subscriber): () => void {
  const has: (Objects | undefined)[] = parts.map(() => undefined);
  const isComplete = (): boolean => !has.includes(undefined);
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
