import { Retry, type KubeObject } from '@haptic/core/contract';
import {
  configResource,
  createObject,
  getObject,
  isApiError,
  objectPath,
  replaceObject,
  secretResource,
  type KubeApi,
  type Manifest,
} from '@haptic/kube';
import type { Renewal, SideSecret, Situation } from './next-renewal.ts';
import type { Texts } from './side-certificate.ts';

/** When a CA was last added to `ca.crt`. */
const TRUSTED_SINCE = 'haproxy-haptic.org/authority-added';

/** Set by cert-manager on the Secrets that it fills. It stays when the Certificate is deleted. */
const ISSUER_KIND = 'cert-manager.io/issuer-kind';

const TIMEOUT_MS = 5_000;

/** Identifies one of the installation's Secrets: that of the CA, of the agents, of the controllers, or of the HTTPS defaults. */
export type SecretUse = Renewal['secret'] | 'https';

type SecretChange = Pick<Renewal, 'texts' | 'trustedSince'> & { readonly secret: SecretUse };

export function secretName(name: string, use: SecretUse): string {
  if (use === 'https') return `${name}-https`;
  return use === 'authority' ? `${name}-ca` : `${name}-${use}-tls`;
}

export interface InstallationSecretsOptions {
  readonly api: KubeApi;
  readonly namespace: string;
  /** Name of the installation. */
  readonly name: string;
  /** Name of the HAProxyTemplateConfig, which owns the Secrets: Kubernetes deletes them together with it. */
  readonly config: string;
}

interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
}

interface LiveObject {
  readonly metadata: {
    readonly uid?: string;
    readonly deletionTimestamp?: string;
    readonly ownerReferences?: readonly OwnerReference[];
  };
}

/** The Secrets as read at one moment. */
export interface FoundSecrets extends Omit<Situation, 'leads'> {
  readonly owner: OwnerReference;
  readonly objects: Partial<Readonly<Record<SecretUse, KubeObject>>>;
}

/** Reads and writes the Secrets of an installation. A write fails if another process changed the Secret since it was read. */
export class InstallationSecrets {
  readonly #options: InstallationSecretsOptions;

  constructor(options: InstallationSecretsOptions) {
    this.#options = options;
  }

  /** @throws ApiError, Retry */
  async read(signal: AbortSignal): Promise<FoundSecrets> {
    const { now, owner } = await this.#readConfig(signal);
    const [authority, agent, controller] = await Promise.all([
      this.readOne('authority', signal),
      this.readOne('agent', signal),
      this.readOne('controller', signal),
    ]);
    return {
      now,
      owner,
      objects: {
        ...(authority && { authority }),
        ...(agent && { agent }),
        ...(controller && { controller }),
      },
      ...(authority && { authority: textsOf(authority) }),
      ...(agent && { agent: sideSecret(agent) }),
      ...(controller && { controller: sideSecret(controller) }),
    };
  }

  /** @throws ApiError, Retry */
  async readHttps(signal: AbortSignal): Promise<FoundSecrets> {
    const [config, https] = await Promise.all([this.#readConfig(signal), this.readOne('https', signal)]);
    return { ...config, objects: https ? { https } : {} };
  }

  readOne(use: SecretUse, signal: AbortSignal): Promise<KubeObject | undefined> {
    return getObject(this.#options.api, this.#key(use), { signal, timeout: TIMEOUT_MS });
  }

  /** @returns false if another process wrote first */
  async write(
    { owner, objects }: FoundSecrets,
    renewal: SecretChange,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { secret, texts, trustedSince } = renewal;
    const before = objects[secret];
    const data = { ...(before?.['data'] as Texts | undefined) };
    for (const [key, text] of Object.entries(texts)) {
      if (text === undefined) delete data[key];
      else data[key] = Buffer.from(text).toString('base64');
    }
    const annotations =
      trustedSince === undefined ? {} : { [TRUSTED_SINCE]: new Date(trustedSince).toISOString() };
    return await this.#put(secret, before, { data, annotations, owner }, signal);
  }

  /** Makes the config the owner of Secrets that it does not own yet, such as after it was created again. */
  async own({ owner, objects }: FoundSecrets, signal: AbortSignal): Promise<void> {
    for (const [use, object] of Object.entries(objects) as [SecretUse, KubeObject][]) {
      if (ownersOf(object).some(({ uid }) => uid === owner.uid)) continue;
      await this.#put(
        use,
        object,
        { data: object['data'] as Texts | undefined, annotations: {}, owner },
        signal,
      );
    }
  }

  #key(use: SecretUse) {
    const { namespace, name } = this.#options;
    return { resource: secretResource, namespace, name: secretName(name, use) };
  }

  async #put(
    use: SecretUse,
    before: KubeObject | undefined,
    { data, annotations, owner }: { data: Texts | undefined; annotations: Texts; owner: OwnerReference },
    signal: AbortSignal,
  ): Promise<boolean> {
    const { api } = this.#options;
    const { namespace, name } = this.#key(use);
    const others = before === undefined ? [] : ownersOf(before).filter(({ kind }) => kind !== owner.kind);
    const metadata = {
      ...before?.metadata,
      namespace,
      name,
      annotations: { ...before?.metadata.annotations, ...annotations },
      ownerReferences: [...others, owner],
    };
    // Internal certificates use the type `Opaque`, which hides them from templates that watch `kubernetes.io/tls` Secrets.
    const type = use === 'https' ? 'kubernetes.io/tls' : 'Opaque';
    const options = { signal, timeout: TIMEOUT_MS };
    const secret = { type, metadata, data } satisfies Manifest['Secret'];
    try {
      if (before === undefined) await createObject(api, secretResource, secret, options);
      else await replaceObject(api, this.#key(use), { ...before, metadata, data }, options);
      return true;
    } catch (error) {
      if (isApiError(error, 409) || isApiError(error, 404)) return false;
      throw error;
    }
  }

  /** Reads the config object and the API server's time, which is used so that a wrong local clock does no harm. */
  async #readConfig(signal: AbortSignal): Promise<{ now: number; owner: OwnerReference }> {
    const { api, namespace, config: name } = this.#options;
    const { apiVersion, kind } = configResource;
    const request = { path: objectPath(configResource, namespace, name), signal, timeout: TIMEOUT_MS };
    const answer = await api.answer(request).catch((error: unknown) => {
      if (isApiError(error, 404)) return undefined;
      throw error;
    });
    const { uid, deletionTimestamp } = (answer?.body as LiveObject | undefined)?.metadata ?? {};
    if (answer === undefined || uid === undefined || deletionTimestamp !== undefined) {
      throw new Retry(`no certificates are made before there is a ${kind} ${namespace}/${name}`);
    }
    return { now: serverTime(answer.headers['date']), owner: { apiVersion, kind, name, uid } };
  }
}

/** Parses the API server's `Date` header to milliseconds since the Unix epoch. Falls back to the local clock. */
function serverTime(date: string | string[] | undefined): number {
  const time = typeof date === 'string' ? Date.parse(date) : Number.NaN;
  return Number.isNaN(time) ? Date.now() : time;
}

function ownersOf({ metadata }: KubeObject): readonly OwnerReference[] {
  return (metadata as LiveObject['metadata']).ownerReferences ?? [];
}

/** The decoded data of a Secret. */
export function textsOf(secret: KubeObject): Texts {
  const data = (secret['data'] ?? {}) as Texts;
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]),
  );
}

function sideSecret(secret: KubeObject): SideSecret {
  const since = Date.parse(secret.metadata.annotations?.[TRUSTED_SINCE] ?? '');
  const kind = secret.metadata.annotations?.[ISSUER_KIND] || 'Issuer';
  return {
    texts: textsOf(secret),
    trustedSince: Number.isNaN(since) ? undefined : since,
    hasSharedIssuer: kind !== 'Issuer',
  };
}
