import type { ConfigVersion, JsonObject, Log } from '@haptic/core/contract';
import { messageOf } from '@haptic/core/tools';
import type { KubeConnection, Occurrence } from '@haptic/kube';
import { configRef } from '../names.ts';
import { Attempts, isPassing } from '../writing/attempts.ts';
import { Gone } from '../writing/tombstones.ts';
import type { Inventory } from '../writing/inventory.ts';
import { canOwn } from '../writing/owner.ts';
import type { Pass } from '../writing/writer.ts';
import { type AppliedResource, type appliedResources, resourceKey } from './applied-resources.ts';
import { declaredResource, type DeclaredResource } from './declared-resources.ts';
import { applyOwn, deleteOwn, Foreign } from './own-resource.ts';

export interface DesiredResources {
  readonly declared: readonly JsonObject[];
  readonly config: ConfigVersion;
  /** The live resourceVersion of each declared object, if a watch knows it. An object is applied again when its version changes. */
  readonly versions?: ReadonlyMap<JsonObject, string | undefined>;
}

export interface ResourceWriterOptions {
  readonly kube: Pick<KubeConnection, 'api' | 'discovery'>;
  readonly inventory: Inventory<typeof appliedResources>;
  /** Called with all current problems that a user must resolve. */
  readonly problems: (all: readonly Occurrence[]) => void;
  readonly log: Log;
}

/**
 * Applies the objects that templates or plugins declare, and deletes those that are not declared any longer. Each object is recorded in the
 * state store before it is applied, so that a later leader can delete it. Objects without the installation's label are never touched.
 * Objects that the config owns are not written while it is gone.
 */
export class ResourceWriter {
  readonly #options: ResourceWriterOptions;
  readonly #attempts: Attempts;
  /** By object, the manifest that was last applied successfully. */
  readonly #right = new Map<string, string>();
  readonly #gone = new Gone();
  /** This write pass's problems by object. After a transient error, an object keeps its problem from the last complete pass. */
  #problems = new Map<string, Occurrence>();
  #problemsBefore: ReadonlyMap<string, Occurrence> = new Map();
  #config: ConfigVersion | undefined;

  constructor(parts: ResourceWriterOptions) {
    this.#options = parts;
    this.#attempts = new Attempts({
      log: parts.log,
      sentence: 'a declared resource could not be written',
      failed: (name, error) => this.#note(name, error),
    });
  }

  /** @throws Later if objects remain to be written */
  async write(desired: DesiredResources, pass: Pass): Promise<void> {
    const { config } = desired;
    const { inventory } = this.#options;
    const { signal, term, thorough } = pass;
    if (thorough) this.#right.clear();
    this.#config = config;
    this.#problems = new Map();
    const { objects: known } = await inventory.read(term);
    const { resources, unknown } = await this.#read(desired);
    const wanted = new Map(resources.map((resource) => [resourceKey(resource.place), resource]));
    const all = new Map<string, AppliedResource>();
    for (const place of [...known, ...resources.map(({ place }) => place)])
      all.set(resourceKey(place), place);
    await inventory.write({ version: 1, objects: [...all.values()] }, signal);

    for (const [key, resource] of wanted) {
      await this.#attempts.make(key, () => this.#apply(key, resource, config, signal));
    }
    const lost = known
      .map((place) => [resourceKey(place), place] as const)
      .filter(([key]) => !wanted.has(key));
    // Delete nothing while a template declares an invalid object: it may stand for one of the objects that would be deleted.
    const due = unknown > 0 ? [] : this.#gone.due(new Map(lost), pass);
    for (const [key, place] of due) {
      this.#right.delete(key);
      const isGone = await this.#attempts.make(key, () => this.#prune(place, config, signal));
      if (isGone && this.#gone.add(key, pass)) all.delete(key);
    }
    this.#options.problems([...this.#problems.values()]);
    this.#problemsBefore = this.#problems;
    await inventory.write({ version: 1, objects: [...all.values()] }, signal);
    this.#attempts.end();
  }

  async #read({ declared, config, versions }: DesiredResources): Promise<{
    readonly resources: readonly DeclaredResource[];
    readonly unknown: number;
  }> {
    const { discovery } = this.#options.kube;
    const resources: DeclaredResource[] = [];
    for (const [index, object] of declared.entries()) {
      await this.#attempts.make(`declared resource ${index + 1}`, async () => {
        resources.push({
          ...declaredResource(object, config, discovery),
          liveVersion: versions?.get(object),
        });
      });
    }
    return { resources, unknown: declared.length - resources.length };
  }

  async #apply(
    key: string,
    resource: DeclaredResource,
    config: ConfigVersion,
    signal: AbortSignal,
  ): Promise<void> {
    const text = JSON.stringify([config.uid, resource.fields, resource.liveVersion]);
    if (this.#right.get(key) === text) return;
    const { api } = this.#options.kube;
    if (resource.isOwned && !(await canOwn(api, config, signal))) return;
    await applyOwn(api, resource, config, signal);
    this.#right.set(key, text);
  }

  async #prune(place: AppliedResource, config: ConfigVersion, signal: AbortSignal): Promise<void> {
    const { kube, log } = this.#options;
    const isDeleted = await deleteOwn(kube.api, place, config, signal);
    if (isDeleted) log.info({ object: resourceKey(place) }, 'deleted a resource that is no longer declared');
  }

  #note(name: string, error: unknown): void {
    const before = this.#problemsBefore.get(name);
    if (!isPassing(error)) this.#problems.set(name, this.#problemOf(name, error));
    else if (before !== undefined) this.#problems.set(name, before);
  }

  #problemOf(name: string, error: unknown): Occurrence {
    const words = messageOf(error);
    return {
      regarding: configRef(this.#config!),
      type: 'Warning',
      reason: error instanceof Foreign ? 'ResourceConflict' : 'ResourceNotWritten',
      action: 'Apply',
      note: `${name}: ${words}`,
    };
  }
}
