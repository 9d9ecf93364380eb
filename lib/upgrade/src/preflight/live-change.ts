import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  redactText,
  Refused,
  RESOURCE_SOURCE,
  VALIDATOR_BINARY,
  type ConfigSource,
  type Finding,
  type RenderedInput,
} from '@haptic/core/contract';
import { systemClock } from '@haptic/core/host';
import type { Controller } from '@haptic/core/runtime';
import { Watching } from '@haptic/core/store';
import { messageOf, TimeLimit, unlessAborted } from '@haptic/core/tools';
import { objectsIn, PROMISES_WATCH } from '@haptic/impact/promises';
import { getObject, type KubeApi } from '@haptic/kube';
import { readConfiguration, sourcesOf, type Installation } from './installation.ts';
import { paths, type GateOptions } from './load-gate.ts';
import { validatingController } from './validating-controller.ts';

/** Says what the step from one render of this controller to another does to real requests. */
export type SampleWarnings = (
  controller: Controller,
  renders: { readonly before: RenderedInput; readonly after: RenderedInput },
) => Promise<readonly string[]>;

/** Reads the sample of requests. Undefined if there is none. */
export type TrafficWarnings = (signal: AbortSignal) => Promise<SampleWarnings | undefined>;

export interface LiveChangeOptions extends GateOptions {
  readonly traffic?: TrafficWarnings | undefined;
  readonly api: KubeApi;
  /** Until the whole command times out. */
  readonly remainingMs: number;
  readonly connection: NonNullable<GateOptions['connection']> & { readonly namespace: string };
}

type Reviewed = Pick<Finding, 'judge' | 'severity' | 'message'>;

/** The rollout of the controllers needs the rest of the Job's time. */
const SHARE_OF_TIME = 1 / 3;
const LONGEST_MS = 60_000;
const POLL_MS = 100;

/**
 * Renders the live objects with the live configuration and with the release's, and asks the hook `reviewConfig`. A comparison that
 * fails refuses nothing, so that a broken installation never blocks its own repair.
 *
 * @throws Refused with the errors of the taps
 */
export async function reviewLiveChange(
  incoming: Installation,
  options: LiveChangeOptions,
): Promise<{ readonly summary: string; readonly warnings: readonly string[] }> {
  const limitMs = Math.min(LONGEST_MS, Math.max(0, options.remainingMs) * SHARE_OF_TIME);
  using limit = new TimeLimit(limitMs, options.signal);
  let findings: readonly Reviewed[];
  try {
    findings = await review(incoming, { ...options, signal: limit.signal });
  } catch (error) {
    options.signal.throwIfAborted();
    const why = limit.expired
      ? `it takes longer than ${Math.round(limitMs / 1000)} s`
      : redactText(messageOf(error));
    return { summary: `not compared with the live installation: ${why}`, warnings: [] };
  }
  const { error: errors = [], warning = [] } = Object.groupBy(findings, ({ severity }) => severity);
  if (errors.length > 0) throw new Refused(errors.map(({ judge, message }) => ({ where: judge, message })));
  return { summary: 'compared with the live installation', warnings: warning.map(({ message }) => message) };
}

async function review(incoming: Installation, options: LiveChangeOptions): Promise<readonly Reviewed[]> {
  const { api, connection, signal } = options;
  const { configName } = incoming;
  const live = await readConfiguration(configName, (resource, name) =>
    getObject(api, { resource, namespace: connection.namespace, name }, { signal }),
  );
  const sources = sourcesOf(live);
  await using folder = await mkdtempDisposable(join(tmpdir(), 'haptic-host-'));
  const ofCluster = { ...options, connection: { ...connection, configName } };
  await using controller = await validatingController(incoming.host, undefined, folder.path, ofCluster);
  const { reviewConfig } = controller.host.hooks;
  if (reviewConfig.taps.length === 0) throw new Error('no plugin asks for it');
  // The first watches stay open, so that the second render need not list the cluster again.
  using watches = new DisposableStack();
  const traffic = await options.traffic?.(signal);
  const isWanted =
    traffic !== undefined ||
    reviewConfig.taps.some(({ name }) => name !== 'impact') ||
    (await hasPromises(controller, sourcesOf(incoming), watches, options));
  if (!isWanted) throw new Error('there are no promises, and no sample of requests');
  const before = await render(controller, sources, watches, options);
  const after = await render(controller, sourcesOf(incoming), watches, options);
  const findings: Reviewed[] = [];
  const change = { before: () => Promise.resolve(before), after };
  await reviewConfig.promise(
    change,
    { add: (one) => void findings.push(one) },
    { signal, caller: 'preflight' },
  );
  for (const message of (await traffic?.(controller, { before, after })) ?? [])
    findings.push({ judge: 'impact', severity: 'warning', message });
  return findings;
}

/** Lists only this kind. */
async function hasPromises(
  controller: Controller,
  sources: readonly ConfigSource[],
  watches: DisposableStack,
  { log, signal }: LiveChangeOptions,
): Promise<boolean> {
  const watch = controller.pipeline.merge({ sources }).watchedResources[PROMISES_WATCH];
  if (watch === undefined) return false;
  const watching = new Watching(controller.host.use(RESOURCE_SOURCE), { [PROMISES_WATCH]: watch }, log);
  watches.defer(() => watching.stop());
  await untilSynced(controller, watching, signal);
  return objectsIn({ view: watching.view() }, PROMISES_WATCH).length > 0;
}

async function render(
  controller: Controller,
  sources: readonly ConfigSource[],
  watches: DisposableStack,
  { log, signal }: LiveChangeOptions,
): Promise<RenderedInput> {
  const { pipeline, host } = controller;
  const merged = pipeline.merge({ sources });
  const watching = new Watching(host.use(RESOURCE_SOURCE), merged.watchedResources, log);
  watches.defer(() => watching.stop());
  await untilSynced(controller, watching, signal);
  const { config } = pipeline.prepare(merged, ({ watch }) => watching.isServed(watch));
  const fleet = { paths, haproxyVersion: await host.use(VALIDATOR_BINARY).version() };
  const input = { config, view: watching.view(), fleet };
  return { input, rendered: await pipeline.render(input, { signal, caller: 'preflight' }) };
}

/** A watch without its right would try again for ever. @throws Error with the missing rights */
async function untilSynced({ host }: Controller, watching: Watching, signal: AbortSignal): Promise<void> {
  const synced = watching.synced().then(() => true);
  while (!(await unlessAborted(Promise.race([synced, systemClock.sleep(POLL_MS)]), signal))) {
    const { problem } = (await host.health()).find(({ name }) => name === 'watched resources') ?? {};
    if (problem !== undefined) throw new Error(problem);
  }
}
