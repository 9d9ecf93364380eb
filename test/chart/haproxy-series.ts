import { familiesOf } from '@haptic/prometheus/testing';
import { haproxyBinary } from '../../tools/haproxy/index.ts';
import { freePort } from '../haproxy/free-port.ts';
import { startSite } from '../support/proxy.ts';

/** The metrics that HAProxy exports of itself and its frontends, by name with their labels. */
export async function haproxySeries(
  scopes: readonly string[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const port = await freePort();
  const settings = { metrics: { bind: `127.0.0.1:${port}` } };
  const site = await startSite(
    { minor: '3.4', binary: await haproxyBinary('3.4') },
    { config: { settings } },
  );
  const scope = scopes.map((name) => `scope=${name}`).join('&');
  const answer = await fetch(`http://127.0.0.1:${port}/metrics?${scope}`);
  const families = familiesOf(await answer.text());
  await site.stop();
  return new Map(
    families.map(({ name, samples }) => [name, [...new Set(samples.flatMap(({ labels }) => labels))]]),
  );
}
