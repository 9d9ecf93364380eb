import { Bug, Cancelled, Refused, Retry, type KubeObject, type StateStore } from '@haptic/core/contract';
import { messageOf } from '@haptic/core/tools';
import {
  createObject,
  FIELD_MANAGER,
  getObject,
  isApiError,
  mergeObject,
  refusalOf,
  secretResource,
  type KubeApi,
  type Manifest,
} from '@haptic/kube';
import { checkSum, documentOf, replacingData, type DocumentData } from './document-data.ts';
import { FormerConfigMap, isNewer, secretData, TERM } from './former-config-map.ts';

/** Document names are constants of this project, and valid keys of a Secret. */
const NAME = /^[a-z][a-z0-9-]{0,63}$/;

/** Request timeout, shorter than the process's shutdown deadline. Milliseconds. */
const TIMEOUT_MS = 5_000;
/** Attempts when other processes write at the same time, which happens only briefly when the leader changes. */
const MAX_ATTEMPTS = 5;

/** A change of the Secret. */
interface Change {
  readonly data?: DocumentData;
  readonly annotations?: Readonly<Record<string, string>>;
}

export interface SecretStoreOptions {
  readonly api: KubeApi;
  readonly namespace: string;
  readonly name: string;
}

/**
 * Stores documents as keys of one Secret, not a ConfigMap, because the copy of the accepted configuration may contain passwords. Writes are
 * sequential and demand the last known resourceVersion, so a late request of another process changes nothing.
 */
export class SecretStore implements StateStore {
  readonly #options: SecretStoreOptions;
  readonly #former: FormerConfigMap;
  /** The authentication and RBAC errors of the last read and write. */
  readonly #refusals = new Map<'read' | 'written', string>();
  #known: KubeObject | undefined;
  /** The state ConfigMap of an earlier release, which the leader must migrate into the Secret. */
  #configMap: KubeObject | undefined;
  #term: { readonly mark: string; readonly signal: AbortSignal } | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(parts: SecretStoreOptions) {
    this.#options = parts;
    this.#former = new FormerConfigMap(parts);
  }

  /** The current authentication and RBAC errors. Those of writes count only while this process leads. */
  get problem(): string | undefined {
    const writes = this.#term?.signal.aborted !== true;
    const current = [...this.#refusals].filter(([what]) => what === 'read' || writes);
    return current.map(([, problem]) => problem).join('; ') || undefined;
  }

  async read(name: string): Promise<string | undefined> {
    checkName(name);
    const found = await this.#inSequence(() => this.#readMarked());
    return found === undefined ? undefined : documentOf(name, found);
  }

  async write(name: string, document: string, signal?: AbortSignal): Promise<void> {
    await this.replace(name, () => document, signal);
  }

  /**
   * Replaces a document with the result of `change`; undefined leaves it unchanged.
   * @throws Retry if the server does not answer, Refused if a right is missing or the document is too large
   */
  async replace(
    name: string,
    change: (current: string | undefined) => string | undefined,
    signal?: AbortSignal,
  ): Promise<void> {
    checkName(name);
    await this.#inSequence(async () => {
      for (let conflicts = 0; conflicts < MAX_ATTEMPTS; conflicts++) {
        if (await this.#tryWrite(name, change, signal)) return;
      }
      throw new Retry(`other clients keep changing ${this.#place}`);
    });
  }

  /**
   * Begins a leader term. The next read or write fetches the Secret again and first writes `mark` to an annotation. That changes the
   * resourceVersion, so that delayed writes of previous leaders fail.
   */
  begin(mark: string, signal: AbortSignal): void {
    void this.#inSequence(async () => {
      this.#known = undefined;
      this.#refusals.delete('written');
      this.#term = { mark, signal };
    });
  }

  /** Resolves when no request is running. */
  async idle(): Promise<void> {
    await this.#last;
  }

  #inSequence<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#last.then(work);
    this.#last = done.catch(() => undefined);
    return done;
  }

  get #place(): string {
    return `Secret ${this.#options.namespace}/${this.#options.name}`;
  }

  get #key() {
    return { resource: secretResource, namespace: this.#options.namespace, name: this.#options.name };
  }

  /** Returns false if another process changed the Secret first. */
  async #tryWrite(
    name: string,
    change: (current: string | undefined) => string | undefined,
    signal: AbortSignal | undefined,
  ): Promise<boolean> {
    const found = await this.#markTerm(this.#known ?? (await this.#fetch(signal)));
    if (found === 'changed') return false;
    const current = found === undefined ? undefined : documentOf(name, found);
    const document = change(current);
    if (document === undefined || document === current) return true;
    const data = replacingData(name, current, document);
    if (found !== undefined) checkSum(found, data);
    try {
      this.#known = await this.#ask('written', () => this.#send(found, { data }, signal));
      return true;
    } catch (error) {
      this.#known = undefined;
      if (isApiError(error, 409) || isApiError(error, 404)) return false;
      throw error;
    }
  }

  #send(
    found: KubeObject | undefined,
    { annotations, data = {} }: Change,
    signal: AbortSignal | undefined,
  ): Promise<KubeObject> {
    const { api, namespace, name } = this.#options;
    const options = { timeout: TIMEOUT_MS, signal };
    if (found === undefined) {
      const object = {
        type: 'Opaque',
        metadata: { namespace, name, annotations },
        data: present(data),
      } satisfies Manifest['Secret'];
      return createObject(api, secretResource, object, options);
    }
    const { uid, resourceVersion } = found.metadata;
    const fields = { metadata: { uid, resourceVersion, annotations }, data } satisfies Manifest['Secret'];
    return mergeObject(api, this.#key, fields, { fieldManager: FIELD_MANAGER, ...options });
  }

  async #readMarked(): Promise<KubeObject | undefined> {
    for (let conflicts = 0; conflicts < MAX_ATTEMPTS; conflicts++) {
      const found = await this.#fetch();
      // If RBAC forbids writing the leader term to the Secret, read it anyway. The next write reports the missing permission.
      const marked = await this.#markTerm(found).catch((error: unknown) => {
        if (error instanceof Refused) return found;
        throw error;
      });
      if (marked !== 'changed') return this.#formerDocuments(marked) ?? marked;
    }
    throw new Retry(`other clients keep changing ${this.#place}`);
  }

  /** The documents of the legacy ConfigMap, if it is newer than the Secret. */
  #formerDocuments(secret: KubeObject | undefined): KubeObject | undefined {
    const former = this.#configMap;
    if (former === undefined || !isNewer(former, secret)) return undefined;
    return { ...former, data: secretData(former) };
  }

  /** Marks the Secret with the current leader term, and migrates the documents of the legacy ConfigMap into it. */
  async #markTerm(found: KubeObject | undefined): Promise<KubeObject | undefined | 'changed'> {
    const { mark, signal } = this.#term ?? {};
    if (mark === undefined || signal!.aborted) return found;
    const former = this.#configMap;
    if (former === undefined && found?.metadata.annotations?.[TERM] === mark) return found;
    const replaced = Object.keys(found?.['data'] ?? {}).map((name) => [name, null] as const);
    const documents = this.#formerDocuments(found)?.['data'] as DocumentData | undefined;
    const data = documents && { ...Object.fromEntries(replaced), ...documents };
    try {
      const change = { annotations: { [TERM]: mark }, ...(data && { data }) };
      const written = await this.#ask('written', () => this.#send(found, change, signal));
      // Delete the old ConfigMap before any other write, so that one found later is known to be newer than the Secret.
      if (former !== undefined)
        await this.#ask('written', () => this.#former.remove(former, { timeout: TIMEOUT_MS, signal }));
      this.#configMap = undefined;
      this.#known = written;
      return written;
    } catch (error) {
      this.#known = undefined;
      if (isApiError(error, 409) || isApiError(error, 404)) return 'changed';
      throw error;
    }
  }

  async #fetch(signal?: AbortSignal): Promise<KubeObject | undefined> {
    const limits = { timeout: TIMEOUT_MS, signal };
    return await this.#ask('read', async () => {
      // Read the legacy ConfigMap before the Secret, so that a concurrent migration cannot hide the documents from both reads.
      const configMap = await this.#former.read(limits);
      this.#configMap = configMap && Object.keys(secretData(configMap)).length > 0 ? configMap : undefined;
      this.#known = await getObject(this.#options.api, this.#key, limits);
      return this.#known;
    });
  }

  /** Runs a request, and records an authentication or RBAC error for the health check. */
  async #ask<T>(what: 'read' | 'written', request: () => Promise<T>): Promise<T> {
    try {
      const answer = await request();
      this.#refusals.delete(what);
      return answer;
    } catch (error) {
      if (error instanceof Cancelled || error instanceof Retry) throw error;
      if (isApiError(error, 409) || isApiError(error, 404)) throw error;
      const problem = `${this.#place} cannot be ${what}: ${messageOf(error)}`;
      if (refusalOf(error) !== undefined || isApiError(error, 422)) this.#refusals.set(what, problem);
      if (isApiError(error, 403) || isApiError(error, 422)) throw new Refused(problem);
      throw new Retry(`${this.#place} cannot be reached`, { cause: error });
    }
  }
}

function checkName(name: string): void {
  if (!NAME.test(name)) throw new Bug(`"${name}" is no name of a document`);
}

function present(entries: Readonly<Record<string, string | null>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(entries).flatMap(([name, text]) => (text === null ? [] : [[name, text]])),
  );
}
