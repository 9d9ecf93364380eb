import type { MergedConfig } from './config.ts';
import type { Contents } from './contents.ts';
import type { Digest, RenderPlan } from './render-plan.ts';
import type { StoreView } from './view.ts';

/** The state of the HAProxy pods that templates can read. A change means a new render. */
export interface FleetFacts {
  /** The lowest version among the pods, such as `3.4.7`. Without pods, the version of the controller's own HAProxy. */
  readonly haproxyVersion: string;
  readonly paths: {
    /** The base directory of the files in a pod. */
    readonly base: string;
    /** The absolute path of the worker's `stats socket`. */
    readonly workerSocket: string;
  };
}

/**
 * A `defaults` profile that no backend uses at the moment. It stays in the file, so that a new backend with it needs no reload.
 */
export interface RetainedProfile {
  readonly name: string;
  /** Name of the parent `defaults` section. */
  readonly base: string;
  /** Text of the section. */
  readonly text: string;
  readonly secret: boolean;
  /** Digest of template-written sections such as `global`. This `defaults` section may depend on them, so it is dropped if they change. */
  readonly core: Digest;
}

/** The address of a stub server that replaces all backend servers in validation tests. */
export interface StandIn {
  /** IP address. */
  readonly address: string;
  readonly port: number;
}

/** The complete input of a render. Equal inputs give equal results. */
export interface RenderInput {
  readonly config: MergedConfig;
  readonly view: StoreView;
  readonly fleet: FleetFacts;
  /** Contents of URLs; none if absent. */
  readonly contents?: Contents;
  /** The last accepted plan, which templates read as `current`. */
  readonly current?: RenderPlan;
  /**
   * The plan last sent to pods, if not fully validated yet. Before HAProxy 3.4, a new backend takes over a pre-declared empty one to avoid
   * a reload. The render keeps this plan's assignments, so that pods need few changes.
   */
  readonly dispatched?: RenderPlan;
  /** False: every backend has its own name and all spare ones are empty, as at a reload. */
  readonly assignsSpares?: boolean;
  /** A stub that replaces all backend servers, so that a test HAProxy connects to no other machine. */
  readonly standIn?: StandIn;
  /** Unused `defaults` profiles to keep in the file. They are selected between renders, because a render must not depend on time. */
  readonly retainedProfiles?: readonly RetainedProfile[];
}
