import {
  Cancelled,
  Outage,
  Refused,
  type Clock,
  type ControllerAccess,
  type DeletionReview,
  type KubeObject,
  type Log,
  type ObjectInterests,
  type RenderInput,
} from '@haptic/core/contract';
import type { Credentials } from '@haptic/tls';
import {
  applyObject,
  Backoff,
  FIELD_MANAGER,
  getObject,
  mergeObject,
  type CallOptions,
  type KubeApi,
  type ObjectKey,
  type Resource,
} from '@haptic/kube';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { DELETIONS } from './server.ts';
import { webhookConfiguration } from './webhook-configuration.ts';
import { askUnready } from './webhook-service.ts';

const configurations: Resource = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  resource: 'validatingwebhookconfigurations',
  kind: 'ValidatingWebhookConfiguration',
  namespaced: false,
};

/** Where API servers find the webhook. */
export interface WebhookPlace {
  /** The ValidatingWebhookConfiguration, which exists already. */
  readonly configuration: string;
  /** @param below Is added to the webhook's path. */
  readonly clientConfig: (below: string) => Readonly<Record<string, unknown>>;
  /** The webhook's Service; absent if it is reached by URL. */
  readonly service?: { readonly namespace: string; readonly name: string };
  /** Host name or address that API servers expect in the certificate. */
  readonly host: string;
  /** File with the CAs that signed the certificate. */
  readonly ca: string;
}

export interface WebhookRegistrationOptions {
  readonly place: WebhookPlace;
  readonly api: KubeApi;
  readonly controller: Pick<ControllerAccess, 'served' | 'status'>;
  readonly interests: () => Pick<ObjectInterests, 'isWanted'> | undefined;
  readonly deletions: () => Pick<DeletionReview, 'watches'> | undefined;
  readonly credentials: () => Pick<Credentials, 'leaf'>;
  readonly leads: () => boolean;
  /** Objects of the installation itself, which are never sent to the webhook. */
  readonly own: { readonly namespace: string; readonly names: readonly string[] };
  readonly deadlineMs: number;
  readonly clock: Clock;
  readonly log: Log;
}

const TIMEOUT_MS = 5_000;
/** Interval at which the ValidatingWebhookConfiguration is reconciled. */
const INTERVAL_MS = 5_000;

/**
 * Keeps the webhooks of a ValidatingWebhookConfiguration equal to the serving configuration. Only the leader writes. The object itself
 * belongs to the chart, so that an uninstall removes it: it is never created here.
 */
export class WebhookRegistration {
  readonly #options: WebhookRegistrationOptions;
  readonly #outage: Outage;
  readonly #backoff = new Backoff({ first: 500, most: 30_000, random: Math.random });
  /** The webhooks last written, and the object's resourceVersion after that write. */
  #written: { readonly webhooks: unknown; readonly version: string | undefined } | undefined;
  #problem: string | undefined;

  constructor(options: WebhookRegistrationOptions) {
    this.#options = options;
    this.#outage = new Outage(options.clock);
  }

  /** Why the webhooks could not be written; undefined if they are current or another controller leads. */
  get problem(): string | undefined {
    return this.#options.leads() ? this.#problem : undefined;
  }

  /** Resolves when the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options;
    while (!signal.aborted) {
      let pause = INTERVAL_MS;
      try {
        await this.compare(signal);
        this.#problem = undefined;
        this.#backoff.reset();
        this.#outage.end();
      } catch (error) {
        if (error instanceof Cancelled) continue;
        this.#problem = (error as Error).message;
        if (this.#outage.isNews(this.#problem)) log.warn({ err: error }, 'cannot register the webhook');
        pause = this.#backoff.next(error);
      }
      await clock.sleep(pause, signal).catch(() => {});
    }
  }

  /** Updates the ValidatingWebhookConfiguration if the desired webhooks changed, or if another client changed the object. */
  async compare(signal: AbortSignal): Promise<void> {
    const { api, controller, leads, log, place } = this.#options;
    const served = controller.served();
    // Before a configuration is accepted, a registered webhook would deny all changes.
    if (!leads() || served === undefined) return;
    this.#checkCertificate();
    const webhooks = await this.#webhooks(served);
    const key = { resource: configurations, name: place.configuration };
    const options = { signal, timeout: TIMEOUT_MS };
    const { phase, problem } = controller.status();
    const isUnready = phase === 'waiting' && problem !== undefined;
    if (place.service !== undefined && (await askUnready(api, place.service, isUnready, options))) {
      log.info({ ...place.service, unready: isUnready }, 'changed which controllers the webhook asks');
    }
    const live = await getObject(api, key, options);
    if (live === undefined) {
      throw new Refused(`the ValidatingWebhookConfiguration ${place.configuration} does not exist`);
    }
    const { uid, resourceVersion } = live.metadata;
    const isCurrent = this.#written?.version === resourceVersion;
    if (isCurrent && isDeepStrictEqual(this.#written?.webhooks, webhooks)) return;
    // Include the `uid`, so that server-side apply does not recreate a deleted object.
    const fields = { metadata: { uid }, webhooks };
    const applied = await applyObject(api, key, fields, {
      ...options,
      fieldManager: FIELD_MANAGER,
      force: true,
    });
    const ours = (applied['webhooks'] as readonly object[]).filter((one) =>
      namesOf(webhooks).includes(nameOf(one)),
    );
    const { metadata } = await this.#removeOthers(key, applied, ours, options);
    this.#written = { webhooks, version: metadata.resourceVersion };
    if (metadata.resourceVersion === resourceVersion) return;
    log.info({ configuration: place.configuration, webhooks: namesOf(webhooks) }, 'registered the webhook');
  }

  /** Removes webhooks that another client added, which server-side apply leaves in place. */
  async #removeOthers(
    key: ObjectKey,
    applied: KubeObject,
    ours: readonly object[],
    options: CallOptions,
  ): Promise<KubeObject> {
    if (ours.length === (applied['webhooks'] as readonly object[]).length) return applied;
    const { resourceVersion } = applied.metadata;
    const fields = { metadata: { resourceVersion }, webhooks: ours };
    return await mergeObject(this.#options.api, key, fields, { ...options, fieldManager: FIELD_MANAGER });
  }

  /** Checks that the certificate covers the webhook's host. Otherwise API servers would refuse it and deny all changes. */
  #checkCertificate(): void {
    const { credentials, place } = this.#options;
    const { leaf } = credentials();
    const name = isIP(place.host) === 0 ? leaf.checkHost(place.host) : leaf.checkIP(place.host);
    if (name !== undefined) return;
    const names = leaf.subjectAltName ?? 'no names';
    throw new Refused(`the certificate of the webhook is not valid for ${place.host}, it has ${names}`);
  }

  async #webhooks({ config, view }: RenderInput): Promise<readonly object[]> {
    const { interests, deletions, own, place, deadlineMs } = this.#options;
    const caBundle = (await readFile(place.ca)).toString('base64');
    const classes = Object.entries(config.watchedResources)
      .filter(([name, { resources }]) => resources === 'ingressclasses' && view.watches.includes(name))
      .flatMap(([name]) => view.watch(name).list())
      .map(({ metadata }) => metadata.name);
    const target = {
      name: place.configuration,
      clientConfig: { ...place.clientConfig(''), caBundle },
      ingressClasses: ['', ...new Set(classes)].toSorted().filter((name) => isOwnClass(name, interests())),
      own,
      deadlineMs,
      deletions: {
        watches: deletions()?.watches(config) ?? [],
        clientConfig: { ...place.clientConfig(DELETIONS), caBundle },
      },
    };
    const made = webhookConfiguration(target, config.watchedResources);
    return (made as { readonly webhooks: readonly object[] }).webhooks;
  }
}

/** Whether this installation serves an Ingress class. The empty name stands for Ingresses without a class. */
function isOwnClass(name: string, interests: Pick<ObjectInterests, 'isWanted'> | undefined): boolean {
  const example: KubeObject = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: 'example', namespace: 'default' },
    spec: name === '' ? {} : { ingressClassName: name },
  };
  const resource = { group: 'networking.k8s.io', version: 'v1', resource: 'ingresses' };
  return interests?.isWanted(resource, example) ?? true;
}

function namesOf(webhooks: readonly object[]): readonly unknown[] {
  return webhooks.map(nameOf);
}

function nameOf(webhook: object): unknown {
  return (webhook as { readonly name: unknown }).name;
}
