import type { KubeObject } from '@haptic/core/contract';
import { configMapResource, deleteObject, getObject, type KubeApi } from '@haptic/kube';

/** Current leader term. A new leader writes it first, which invalidates the resourceVersion of its predecessor's late requests. */
export const TERM = 'haproxy-haptic.org/term';

export interface FormerConfigMapOptions {
  readonly api: KubeApi;
  readonly namespace: string;
  readonly name: string;
}

interface CallLimits {
  readonly timeout: number;
  readonly signal?: AbortSignal | undefined;
}

/**
 * The ConfigMap in which releases up to 0.1.0 kept the state. The leader moves its documents into the Secret and deletes it. If it exists
 * again later, such a release has run in between, for example after a rollback.
 */
export class FormerConfigMap {
  readonly #options: FormerConfigMapOptions;

  constructor(options: FormerConfigMapOptions) {
    this.#options = options;
  }

  read(limits: CallLimits): Promise<KubeObject | undefined> {
    return getObject(this.#options.api, this.#key, limits);
  }

  async remove({ metadata }: KubeObject, limits: CallLimits): Promise<void> {
    const { uid, resourceVersion } = metadata;
    await deleteObject(
      this.#options.api,
      this.#key,
      { ...(uid && { uid }), ...(resourceVersion && { resourceVersion }) },
      limits,
    );
  }

  get #key() {
    return { resource: configMapResource, namespace: this.#options.namespace, name: this.#options.name };
  }
}

/** Whether the legacy ConfigMap is newer than the Secret. False if an old leader's delayed write recreated it after migration. */
export function isNewer(configMap: KubeObject, secret: KubeObject | undefined): boolean {
  const [theirs, ours] = [epochOf(configMap), epochOf(secret)];
  return ours === undefined || theirs === undefined || theirs >= ours;
}

function epochOf(object: KubeObject | undefined): number | undefined {
  const epoch = Number.parseInt(object?.metadata.annotations?.[TERM] ?? '', 10);
  return Number.isNaN(epoch) ? undefined : epoch;
}

/** The documents in the format of a Secret. */
export function secretData({ data, binaryData }: KubeObject): Readonly<Record<string, string>> {
  const texts = Object.entries((data ?? {}) as Readonly<Record<string, string>>);
  return {
    ...Object.fromEntries(texts.map(([name, text]) => [name, Buffer.from(text).toString('base64')])),
    ...(binaryData as Readonly<Record<string, string>> | undefined),
  };
}
