import type { MergedConfig } from './config.ts';
import type { ContentReader } from './contents.ts';
import type { JsonObject } from './object.ts';
import type { Meter } from './observability.ts';
import type { FleetFacts } from './render-input.ts';
import { serviceKey, type ServiceKey } from './service-key.ts';
import type { TrafficProbe } from './traffic-probe.ts';
import type { StoreView } from './view.ts';

/**
 * Provided by the metrics plugin. The host and all plugins then measure with it. The plugin should be first in the order, so
 * that no measurement is lost.
 */
export const METER: ServiceKey<Meter> = serviceKey('meter');

/**
 * Stores small documents, so that they survive a restart. Writes are atomic: after a crash a document has its old or its new
 * content. Documents never contain data of Secrets.
 *
 * A document is JSON that begins with the `version` of its format. Before an older release replaces a document of a newer one,
 * the store keeps the newer document under another name: see `nameOfNewer`.
 */
export interface StateStore {
  /** Undefined if the document does not exist. @throws Retry if the store is unreachable */
  read(name: string): Promise<string | undefined>;
  /** Resolves when the document is durable. @throws Retry if the store is unreachable; Cancelled when the signal aborts first */
  write(name: string, document: string, signal?: AbortSignal): Promise<void>;
}
/** The service that persists the controller's state. If no plugin provides it, state is lost when the process ends. */
export const STATE_STORE: ServiceKey<StateStore> = serviceKey('state-store');

/** A private folder that survives restarts, for plugins that store files. */
export const KEPT_FOLDER: ServiceKey<string> = serviceKey('kept-folder');

/** Provided by the core. A source plugin calls `changed` when the config or a library may have changed, to have them loaded again. */
export interface ConfigChanges {
  changed(): void;
}
export const CONFIG_CHANGES: ServiceKey<ConfigChanges> = serviceKey('config-changes');

/** The HAProxy binary used for validation. Provided by the plugin that runs `haproxy -c`. */
export interface ValidatorBinary {
  version(): Promise<string>;
  /** Milliseconds that HAProxy takes to check the served files: the median of the last checks. Undefined before the first. */
  checkMs?(): number | undefined;
  /** Starts HAProxy on rendered files for tests that send requests. Absent if the validator cannot. */
  readonly probe?: TrafficProbe;
}
export const VALIDATOR_BINARY: ServiceKey<ValidatorBinary> = serviceKey('judge-binary');

export interface MemberDoc {
  readonly name: string;
  readonly doc: string;
}

/** The data from which a plugin builds a global variable for templates. Equal inputs must give an equal value. */
export interface GlobalInput {
  readonly view: StoreView;
  readonly config: MergedConfig;
  readonly settings: JsonObject;
  readonly fleet: FleetFacts;
  readonly contents: ContentReader;
}

/**
 * An object that templates read by name. `build` runs at most once in a render, at the first use. Return identical objects for
 * unchanged parts, because `memo` compares them by identity.
 */
export interface TemplateGlobal {
  readonly name: string;
  readonly doc: string;
  /** Templates that read other members are refused when the configuration loads. */
  readonly members: readonly MemberDoc[];
  build(input: GlobalInput): object;
}

/** A function that templates call by name. */
export interface TemplateHelper {
  readonly name: string;
  /** `name(a, b?) → type`, for listings. */
  readonly signature: string;
  readonly doc: string;
  readonly minArgs: number;
  readonly maxArgs: number;
  call(...args: readonly unknown[]): unknown;
}

/** Provided by the core. Plugins add names for templates during `setup`. */
export interface TemplateNames {
  global(global: TemplateGlobal): void;
  helper(helper: TemplateHelper): void;
}
export const TEMPLATE_NAMES: ServiceKey<TemplateNames> = serviceKey('template-names');
