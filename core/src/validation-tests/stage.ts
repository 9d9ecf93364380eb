import type { Fixtures, MergedConfig } from '../contract/config.ts';
import type { ValidatorKind, Verdict } from '../contract/finding.ts';
import type { JsonObject } from '../contract/object.ts';
import type { Clock } from '../contract/observability.ts';
import type { StandIn } from '../contract/render-input.ts';
import type { Rendered } from '../contract/render-plan.ts';
import type { TrafficProbe } from '../contract/traffic-probe.ts';
import type { PreparedTest } from './prepare-test.ts';
import type { TestResult } from './outcome.ts';

/** The input for one render of a test, with optional overrides. */
export interface TestRender {
  readonly prepared: PreparedTest;
  readonly fixtures?: Fixtures;
  readonly settings?: JsonObject;
  /** Set when the render is for a test HAProxy that receives real requests. */
  readonly probe?: { readonly workerSocket: string; readonly standIn: StandIn };
  /** Prepares the configuration again, so that no cached result of an earlier render is used. */
  readonly anew?: boolean;
}

/** Callbacks that observe a test run. Their errors are not caught. */
export interface TestObserver {
  /** Called after the render of a test, before it is judged. */
  readonly rendered?: (name: string, rendered: Rendered) => void;
  readonly finished?: (result: TestResult, counts: { readonly done: number; readonly all: number }) => void;
}

export interface TestStage {
  /** The configuration under test, without the entries that need resource kinds which the cluster lacks. */
  readonly config: MergedConfig;
  /** Runs only these tests. @throws Refused for an unknown name */
  readonly only?: readonly string[];
  /** @throws Refused, Cancelled */
  readonly render: (render: TestRender) => Promise<Rendered>;
  /** Asks validators of these kinds about the render of a test. */
  readonly validate: (
    rendered: Rendered,
    prepared: PreparedTest,
    kinds: readonly ValidatorKind[],
  ) => Promise<Verdict>;
  /** Version of the validator's HAProxy. Tests for newer versions are skipped. If undefined, none are. */
  readonly haproxyVersion?: string;
  /** Why HAProxy is unavailable; undefined if it is available. */
  readonly noHaproxy?: string;
  readonly probe?: TrafficProbe;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  readonly concurrency?: number;
  readonly observer?: TestObserver;
}
