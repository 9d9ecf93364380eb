import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeObject } from '@haptic/core/contract';
import { systemClock } from '@haptic/core/host';
import { memoryLog } from '@haptic/core/testing';
import { configResource, Reflector, type KubeApi } from '@haptic/kube';
import type { Pod } from '../release.ts';

/** A controller that stops answers for five more seconds. */
const POLL_MS = 2_000;

/** Every sign of a rejected configuration during the work: in the status of the config, and in the metrics and logs of all controllers. */
export async function rejectionsDuring(
  api: KubeApi,
  namespace: string,
  work: () => Promise<unknown>,
): Promise<readonly string[]> {
  const signs = new Set<string>();
  const note = (configs: readonly KubeObject[]): void => {
    for (const status of configs.map((config) => JSON.stringify(config['status'] ?? {})))
      if (status.includes('"False"')) signs.add(`status ${status}`);
  };
  // A single watch would end when the definition of the kind is updated.
  const reflector = new Reflector({
    api,
    namespace,
    resource: configResource,
    clock: systemClock,
    log: memoryLog(),
    handler: { replace: note, apply: ({ upserts }) => note(upserts), notServed: () => undefined },
  });
  const stop = new AbortController();
  const watching = reflector.run(stop.signal);
  await reflector.synced;

  const path = `/api/v1/namespaces/${namespace}/pods`;
  async function ask({ metadata: { name }, status: { podIP } }: Pod): Promise<void> {
    if (podIP === undefined) return;
    const log = await text(
      await api.stream({ path: `${path}/${name}/log`, query: { container: 'controller' } }),
    );
    for (const line of log.split('\n'))
      if (line.includes('configuration was rejected')) signs.add(`log ${line}`);
    const metrics = await fetch(`http://${podIP}:9090/metrics`, { signal: AbortSignal.timeout(POLL_MS) });
    for (const [line] of (await metrics.text()).matchAll(/^haptic_config_rejected_total\S* [1-9].*/gm))
      signs.add(`metric ${line}`);
  }

  const working = work();
  const ended = Promise.allSettled([working]).then(() => true);
  try {
    for (let isOver = false; !isOver;) {
      isOver = await Promise.race([ended, sleep(POLL_MS, false)]);
      const query = { labelSelector: 'app.kubernetes.io/component=controller' };
      const { items } = (await api.json({ path, query })) as { readonly items: readonly Pod[] };
      // Pods start and end meanwhile.
      await Promise.allSettled(items.map(ask));
    }
  } finally {
    stop.abort();
    await watching;
  }
  await working;
  return [...signs];
}
