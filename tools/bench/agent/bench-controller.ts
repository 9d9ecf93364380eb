import { join } from 'node:path';
import { FLEET, type Hooks, type KubeObject, type Outcome, type Rendered } from '@haptic/core/contract';
import { createHooks, Host } from '@haptic/core/host';
import { memoryLog } from '@haptic/core/testing';
import deployAgent from '@haptic/deploy-agent';
import { diff } from '@haptic/renderer/plan';
import { until } from '../../../test/haproxy/until.ts';
import { sites, withModels } from '../../../test/render/sites.ts';
import type { BenchPod } from './bench-pod.ts';

/** The renderer with the default libraries, and the plugin that deploys, for one pod. */
export async function benchController({ dir, port, tlsPort }: BenchPod) {
  const pods = [{ name: 'pod', socketPath: join(dir, 'agent.sock'), tokenFile: join(dir, 'token') }];
  const plugins = [{ plugin: deployAgent, options: { mode: 'static', pods } }];
  const host = await Host.start<Hooks>({ hooks: createHooks(), observers: [], plugins, log: memoryLog() });
  const fleet = host.use(FLEET);
  const version = await until(() => fleet.facts().haproxyVersion, { what: 'the agent answers' });
  const world = await sites(await withModels(), version, [], {
    listeners: { i80: { bind: `127.0.0.1:${port}` } },
    ssl: { listeners: { 'i80-tls': { bind: `127.0.0.1:${tlsPort}` } } },
    spareBackends: 100,
  });
  const render = world.renderer();
  const call = { signal: new AbortController().signal, caller: 'reconcile' } as const;
  let last: Rendered | undefined;
  return {
    /** Renders and plans a change. `deploy` calls the hook of that name. */
    async prepare(objects: readonly KubeObject[]) {
      world.apply(objects);
      const rendered = await render({
        fleet: { ...fleet.facts(), haproxyVersion: version },
        ...(last && { current: last.plan }),
      });
      const plan = diff({ next: rendered.plan, pod: fleet.pods()[0]! });
      const expected = last === undefined ? 'reload' : 'runtime';
      last = rendered;
      const deploy = async (): Promise<void> => {
        const outcomes: Outcome[] = [];
        const add = (outcome: Outcome): void => void outcomes.push(outcome);
        await host.hooks.deploy.promise(
          { rendered, plans: [plan], validated: false },
          { outcomes, add },
          call,
        );
        if (outcomes[0]?.result !== expected)
          throw new Error(`expected ${expected}: ${JSON.stringify(outcomes)}`);
      };
      return { rendered, plan, deploy };
    },
    [Symbol.asyncDispose]: () => host.close(),
  };
}
