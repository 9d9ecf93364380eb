import {
  serviceKey,
  type JsonObject,
  type KubeObject,
  type RenderInput,
  type ServiceKey,
} from '@haptic/core/contract';
import type { Occurrence } from '@haptic/kube';

type Fields = Readonly<Record<string, unknown>>;

export interface StatusStamp {
  /** The generation that the status describes. */
  readonly generation: number;
  /** The `lastTransitionTime` of conditions that change. */
  readonly time: string;
}

/** A plugin's part of the status of an object. */
export interface PluginStatus {
  readonly object: KubeObject;
  /**
   * A fingerprint of the desired status, which is written when this or the object's generation changes. Empty if the plugin only removes
   * entries that it wrote earlier.
   */
  readonly content: string;
  /** The fields to replace in the live status. Pure. */
  fields(live: Fields, stamp: StatusStamp): Fields;
}

/** An object that a plugin needs in the cluster. */
export interface PluginResource {
  readonly object: JsonObject;
  /** The object as last seen by a watch. If another client changes or deletes it, it is applied again. */
  readonly live: KubeObject | undefined;
}

/** What a plugin writes to the cluster. Both functions are pure. */
export interface Publication {
  /** The statuses to write. @param input The input of the last render that passed validation. */
  statuses(input: RenderInput): readonly PluginStatus[];
  /** The objects to apply; undefined if the configuration disables them. @param input The live state, even while renders are refused. */
  resources(input: RenderInput): readonly PluginResource[] | undefined;
}

export interface Publications {
  /** Plugins add their publication during `setup`. */
  add(publication: Publication): void;
  /** Has `statuses` asked again, because a status has changed without a render. */
  statusesChanged?(): void;
  /** Writes an Event about something that no render reports. Only the leader does. */
  record?(occurrence: Occurrence): void;
}
export const PUBLICATIONS: ServiceKey<Publications> = serviceKey('publications');
