import type { MergedConfig } from '../contract/index.ts';
import { fleetFacts, type OnceOptions } from '../pipeline/index.ts';
import type { TestReport } from './outcome.ts';
import type { TestObserver } from './stage.ts';
import { testConfig } from './test-config.ts';

export interface ValidateOptions {
  /** Only these tests. */
  readonly only?: readonly string[] | undefined;
  readonly observer?: TestObserver | undefined;
}

/** A configuration that merges and compiles, with the results of its tests. */
export interface Validated {
  readonly config: MergedConfig;
  readonly report: TestReport;
}

/** Loads, merges and compiles the configuration, and runs its tests, which use only their fixtures. @throws Refused */
export async function validateOnce(
  options: OnceOptions,
  signal: AbortSignal,
  { only, observer }: ValidateOptions,
): Promise<Validated> {
  const { pipeline, hooks, validator, clock } = options;
  const context = { signal, caller: 'validate' } as const;
  const merged = pipeline.merge(await pipeline.load(context));
  const fleet = await fleetFacts({ ...options, fleet: undefined });
  // Tests may use every kind of object, because fixtures need no API server.
  const served = (): boolean => true;
  const under = { pipeline, hooks, clock, merged, served, fleet, validator };
  const selected = { ...(only && { only }), ...(observer && { observer }) };
  return { config: merged, report: await testConfig({ ...under, ...selected }, context) };
}
