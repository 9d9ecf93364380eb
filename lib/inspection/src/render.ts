import {
  VALIDATOR_BINARY,
  OBJECT_FILES,
  PREVIEWS,
  RESOURCE_SOURCE,
  type ConfigSet,
  type Log,
} from '@haptic/core/contract';
import type { Controller } from '@haptic/core/runtime';
import { Watching } from '@haptic/core/store';
import { unlessAborted } from '@haptic/core/tools';
import { Served } from '@haptic/inspect/answers';
import { COMPILATIONS } from '@haptic/routing';
import type { Target } from './target.ts';

/** The paths on HAProxy pods that a local render assumes. `haptic render` uses the same ones. */
const paths = { base: '/etc/haproxy', workerSocket: '/var/run/haproxy/worker.sock' };

export interface Run<Flags = Target> {
  readonly flags: Flags;
  readonly log: Log;
  /** Shows what takes time; `undefined` when it has ended. */
  readonly progress: ((text: string | undefined) => void) | undefined;
  readonly signal: AbortSignal;
}

export interface RenderOptions {
  readonly set: ConfigSet;
  /** Reads the Kubernetes objects through this controller instead of the one that renders. */
  readonly objects?: Controller;
  /** The render that this one would replace. Templates read it as `current`. */
  readonly before?: Served;
  /** Keeps the watches open, so that a second render need not list a cluster again. */
  readonly keep?: DisposableStack;
  readonly haproxyVersion?: string | undefined;
}

/**
 * Renders in this process. Use one `controller` for renders that are compared: each controller generates its own self-signed certificate,
 * which would show up as a difference.
 */
export async function render(controller: Controller, options: RenderOptions, run: Run): Promise<Served> {
  const { pipeline, host } = controller;
  const { set, objects = controller, before } = options;
  const { signal, progress } = run;
  const merged = pipeline.merge(set);
  progress?.('reading the objects …');
  const watching = new Watching(objects.host.use(RESOURCE_SOURCE), merged.watchedResources, run.log);
  try {
    await unlessAborted(watching.synced(), signal);
    const { config } = pipeline.prepare(merged, ({ watch }) => watching.isServed(watch));
    const haproxyVersion =
      options.haproxyVersion ?? (await host.tryUse(VALIDATOR_BINARY)?.version()) ?? '3.4.0';
    const input = {
      config,
      view: watching.view(),
      fleet: { haproxyVersion, paths },
      ...(before && { current: before.plan }),
    };
    const rendered = await pipeline.render(input, { signal, caller: 'validate' });
    const compiled = host.tryUse(COMPILATIONS)?.of(host.use(PREVIEWS).asRendered(input));
    return new Served({ input, rendered, compiled, files: objects.host.tryUse(OBJECT_FILES) });
  } finally {
    if (options.keep) options.keep.defer(() => watching.stop());
    else watching.stop();
    progress?.(undefined);
  }
}
