import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { runtimeCommand } from '../haproxy/runtime-command.ts';
import { until } from '../haproxy/until.ts';
import { countedSite, type CountedSite } from '../traffic/counted-site.ts';
import type { Valkey } from './valkey.ts';

/** The test is a trusted proxy, so X-Forwarded-For chooses the client's address. */
export function limitSettings(limitStore: object, more: object = {}): object {
  return { settings: { trustedProxies: ['127.0.0.1'], features: { limitStore }, ...more } };
}

export function untilStore(pod: CountedSite, up: 0 | 1): Promise<unknown> {
  const isSo = async () => (await pod.scrape()).of('haptic_limit_store_up')[0]?.value === up;
  return until(isSo, { deadlineMs: 30_000 });
}

/** `haptic up` as one pod of an installation that counts in this Valkey. */
export async function limitedPod(
  binary: string,
  objects: readonly object[],
  { url, secret }: Valkey,
  store: object = {},
  args: readonly string[] = [],
): Promise<CountedSite> {
  const env = { HAPTIC_LIMIT_STORE_SECRET: secret };
  const pod = await countedSite(binary, { objects, config: limitSettings({ url, ...store }), env, args });
  await untilStore(pod, 1);
  return pod;
}

export async function socketOf({ dir }: CountedSite, name: string): Promise<string> {
  const paths = await readdir(dir, { recursive: true });
  return join(
    dir,
    paths.find((path) => path.endsWith(`/${name}`))!,
  );
}

/** How often the newest worker has asked the agent by HTTP. */
export async function questionsByHttp(pod: CountedSite): Promise<number> {
  const table = await runtimeCommand(await socketOf(pod, 'worker.sock'), 'show stat _limit_counter 2 -1');
  return Number(table.split('\n')[1]!.split(',')[7]);
}
