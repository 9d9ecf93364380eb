import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PREVIEWS, type ConfigSet } from '@haptic/core/contract';
import type { Controller } from '@haptic/core/runtime';
import { impactOnSample } from '@haptic/impact/effects';
import { diffWithPromises } from '@haptic/inspect/answers';
import type { DiffReport } from '@haptic/inspect/client';
import { connect } from '@haptic/upgrade/connect';
import { compose } from '@haptic/presets/compose';
import { clusterCapabilities } from '@haptic/upgrade/preflight/capabilities';
import { readInstallation, sourcesOf, type Workload } from '@haptic/upgrade/preflight/installation';
import { validatingController, validatingPreset } from '@haptic/upgrade/preflight/validating-controller';
import { renderChart } from '@haptic/upgrade/preflight/render-chart';
import { findControllers } from './cluster.ts';
import { openFolders } from './folders.ts';
import { render, type Run } from './render.ts';
import { sampleOf } from './sample.ts';
import type { DiffTarget } from './target.ts';

/**
 * Compares the configuration of a cluster with that of the shipped chart or of a folder. Templates can read Secrets, so they run in
 * this process, with the rights of the user. Plugins come from the user's files, never from the cluster.
 */
export async function diffRelease(run: Run<DiffTarget>): Promise<DiffReport> {
  const { flags, signal } = run;
  const { kubeconfig, context, haproxy, helm, values = [], newConfig, hostConfig } = flags;
  await using api = connect(flags);
  const { namespace, configName, image, release } = (await findControllers(api, flags, signal))[0]!;
  const version = flags.haproxyVersion ?? /-haproxy(\d+\.\d+)/.exec(image)?.[1]?.concat('.0');
  const log = run.log;
  const options = {
    haproxy,
    haproxyOptional: true,
    connection: { kubeconfig, context, namespace, configName },
    log,
  };
  if (newConfig !== undefined) {
    await using files = await openFolders({ config: newConfig }, run);
    await using controller = await compose({ preset: validatingPreset(undefined, options), hostConfig, log });
    return await compare(controller, await files.pipeline.load({ signal, caller: 'validate' }), version, run);
  }
  const objects = await renderChart(
    { helm, release, namespace, values },
    await clusterCapabilities(api, log, signal),
    signal,
  );
  const deployment = objects.find(
    ({ kind, metadata }) => kind === 'Deployment' && metadata.name.endsWith('-controller'),
  );
  const incoming = await readInstallation(deployment as Workload, ({ kind }, name) =>
    Promise.resolve(objects.find((object) => object.kind === kind && object.metadata.name === name)),
  );
  await using folder = await mkdtempDisposable(join(tmpdir(), 'haptic-host-'));
  await using controller = await validatingController(incoming.host, undefined, folder.path, options);
  return await compare(controller, { sources: sourcesOf(incoming) }, version, run);
}

async function compare(
  controller: Controller,
  set: ConfigSet,
  haproxyVersion: string | undefined,
  run: Run<DiffTarget>,
): Promise<DiffReport> {
  const live = await controller.pipeline.load({ signal: run.signal, caller: 'validate' });
  using keep = new DisposableStack();
  const before = await render(controller, { set: live, keep, haproxyVersion }, run);
  const after = await render(controller, { set, before, haproxyVersion }, run);
  const sample = await sampleOf(run.flags, run.log, run.signal);
  const traffic = sample && (await impactOnSample(before, after, sample));
  const options = {
    before,
    after,
    previews: controller.host.use(PREVIEWS),
    pods: [],
    text: run.flags.text ?? false,
  };
  const report = await diffWithPromises(controller.host, options, run.signal);
  return { ...report, ...(traffic && { traffic }) };
}
