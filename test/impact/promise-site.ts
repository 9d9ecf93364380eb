import { basename } from 'node:path';
import {
  ADMISSION_LIMITS,
  ALWAYS_LEADER,
  CONFIG_CHANGES,
  definePlugin,
  mergeJson,
  RESOURCE_SOURCE,
  STATE_STORE,
  z,
  type JsonObject,
  type KubeObject,
  type ProposalOptions,
  type RenderedInput,
  type StoreSink,
  type WatchContent,
} from '@haptic/core/contract';
import { enabledPlugins, readHostConfig } from '@haptic/core/host';
import { startController, type Controller } from '@haptic/core/runtime';
import { memoryLog } from '@haptic/core/testing';
import type { Occurrence } from '@haptic/kube';
import { onceOnlyPreset } from '@haptic/presets';
import { shippedLibraries } from '@haptic/presets/shipped-libraries';
import { PUBLICATIONS, type Publication } from '@haptic/publish';
import { pluralOf } from '../../plugins/source-file/src/objects/kinds.ts';
import { fleetPlugin, memoryFleet } from '../core/memory-fleet.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { library } from '../routing/libraries.ts';
import { kubeObject } from '../support/objects.ts';

/** @param id `namespace/name` @param requests The expected answer of each URL, or whole requests. */
export function promise(
  id: string,
  requests: Readonly<Record<string, object>> | readonly object[],
): KubeObject {
  const [namespace = '', name = ''] = id.split('/');
  const list = Array.isArray(requests)
    ? requests
    : Object.entries(requests).map(([url, expect]) => ({ url, expect }));
  return kubeObject(
    'haproxy-haptic.org/v1alpha1',
    'HAProxyPromise',
    name,
    { spec: { requests: list } },
    { namespace },
  );
}

const BASE = {
  settings: { listeners: { i80: { bind: ':8080' } }, ssl: { listeners: { 'i80-tls': { bind: ':8443' } } } },
  controller: { debounce: '0s' },
};

const WAIT = { deadlineMs: 120_000 };

function isOf({ resources, fieldSelector }: WatchContent, object: KubeObject): boolean {
  return (
    pluralOf(object.kind) === resources &&
    (fieldSelector !== 'type=kubernetes.io/tls' || object['type'] === 'kubernetes.io/tls')
  );
}

export interface SiteOptions {
  readonly haproxy: string;
  readonly objects: readonly KubeObject[];
  readonly config?: object;
  readonly without?: string;
  /** The documents of the state store, which outlive a controller. */
  readonly state?: Map<string, string>;
}

/** A running controller with the shipped plugins and libraries and a real HAProxy as validator. Objects and pods are in memory. */
export class PromiseSite {
  readonly log = memoryLog();
  /** A loaded machine must not leave a promise undecided. */
  readonly limits = { deadlineMs: 240_000, skipsUnchangedCertificates: false };
  readonly events: Occurrence[] = [];
  controller!: Controller;
  stop!: () => Promise<void>;
  readonly #objects: readonly KubeObject[];
  readonly #publications: Publication[] = [];
  #spec: object;
  #store!: { readonly sink: StoreSink; readonly watches: Readonly<Record<string, WatchContent>> };
  #changed = (): void => {};
  #verdict = Promise.withResolvers<string>();

  private constructor({ objects, config = {} }: SiteOptions) {
    this.#objects = objects;
    this.#spec = config;
  }

  static async start(options: SiteOptions): Promise<PromiseSite> {
    const site = new PromiseSite(options);
    const preset = onceOnlyPreset({ haproxy: options.haproxy }, { resources: [] });
    const shipped = await enabledPlugins(preset, await readHostConfig({ folder: await tempDir() }));
    const plugins = [
      { plugin: await site.#source(options.state) },
      ...shipped.filter(({ plugin: { name } }) => name !== 'source-file' && name !== options.without),
      fleetPlugin(memoryFleet(), { current: ALWAYS_LEADER }),
    ];
    const controller = (site.controller = await startController({ plugins, log: site.log }));
    const stop = new AbortController();
    const running = controller.run(stop.signal);
    let stopped: Promise<void> | undefined;
    site.stop = () => {
      stop.abort();
      return (stopped ??= running.then(() => controller.close()));
    };
    onCleanup(site.stop);
    const verdict = await site.#verdict.promise;
    if (verdict !== 'accepted') throw new Error(verdict);
    await until(() => controller.status().rendered !== undefined, WAIT);
    return site;
  }

  get render(): RenderedInput {
    const { input, rendered } = this.controller.status();
    return { input: input!, rendered: rendered! };
  }

  /** The answer of admission: `denied: …`, `warned: …` or `admitted`. */
  async propose(
    object: KubeObject,
    {
      deletes = false,
      isReal = false,
      ...options
    }: ProposalOptions & { deletes?: boolean; isReal?: boolean } = {},
  ): Promise<string> {
    const [watch = ''] = this.#watchesOf(object);
    const { namespace = '', name } = object.metadata;
    const proposal = deletes ? { watch, delete: { namespace, name } } : { watch, object };
    const end = Promise.withResolvers<boolean>();
    const given = { ...options, ...(isReal && { admitted: end.promise }) };
    const answer = await this.controller.validateProposal(proposal, new AbortController().signal, given);
    end.resolve(answer.allowed);
    if (!answer.allowed) return `denied: ${answer.error.message}`;
    const warnings = answer.findings.filter(({ judge }) => judge === 'promise').map(({ message }) => message);
    return warnings.length === 0 ? 'admitted' : `warned: ${warnings.join('\n')}`;
  }

  /** Changes an object past admission. */
  put(object: KubeObject): void {
    for (const watch of this.#watchesOf(object))
      this.#store.sink.apply(watch, { upserts: [object], deletes: [] });
  }

  /** The verdict of the load gate on another config: `accepted`, or the error. */
  configure(config: object): Promise<string> {
    this.#spec = config;
    this.#verdict = Promise.withResolvers();
    this.#changed();
    return this.#verdict.promise;
  }

  /** The status that the controller would write over `live`. */
  status(name: string, live = {}): Readonly<Record<string, unknown>> | undefined {
    const statuses = this.#publications.flatMap((one) => one.statuses(this.render.input));
    const own = statuses.find(
      ({ object }) => object.kind === 'HAProxyPromise' && object.metadata.name === name,
    );
    return own?.fields(live, { generation: 1, time: '2030-01-01T00:00:00Z' });
  }

  /** `False Broken: …` */
  condition(name: string): string {
    const [found] = (this.status(name)?.['conditions'] ?? []) as readonly Record<string, string>[];
    return found ? `${found['status']} ${found['reason']}: ${found['message']}` : 'none';
  }

  #watchesOf(object: KubeObject): readonly string[] {
    return Object.entries(this.#store.watches).flatMap(([name, watch]) => (isOf(watch, object) ? name : []));
  }

  async #source(state: SiteOptions['state']) {
    const libraries = await Promise.all(shippedLibraries.map((path) => library(basename(path, '.yaml'))));
    const lean = libraries.map((one) => ({ ...one, spec: { ...(one.spec as object), validationTests: {} } }));
    return definePlugin({
      name: 'memory',
      apiVersion: 1,
      options: z.strictObject({}),
      setup: ({ name, hooks, use, provide }) => {
        this.#changed = () => use(CONFIG_CHANGES).changed();
        hooks.load.tap(name, (collector) =>
          collector.provide([
            ...lean,
            { kind: 'config', name: 'config', spec: mergeJson(BASE, this.#spec as JsonObject) },
          ]),
        );
        hooks.configAccepted.tap(name, () => this.#verdict.resolve('accepted'));
        hooks.configRejected.tap(name, ({ message }) => this.#verdict.resolve(message));
        provide(PUBLICATIONS, {
          add: (one) => void this.#publications.push(one),
          record: (one) => void this.events.push(one),
        });
        if (state !== undefined)
          provide(STATE_STORE, {
            read: async (key) => state.get(key),
            write: async (key, document) => void state.set(key, document),
          });
        provide(ADMISSION_LIMITS, this.limits);
        provide(RESOURCE_SOURCE, {
          watch: (watches, sink) => {
            this.#store = { sink, watches };
            for (const [watch, content] of Object.entries(watches))
              sink.replace(
                watch,
                this.#objects.filter((object) => isOf(content, object)),
              );
            return Promise.resolve();
          },
        });
      },
    });
  }
}
