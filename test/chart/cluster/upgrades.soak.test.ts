import { readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { withOwnClusters, type ClusterAccess } from '../../cluster/index.ts';
import { until } from '../../haproxy/until.ts';
import { sharedDefinitions } from '../../kube/definitions.ts';
import { profile, profiles } from '../helm.ts';
import { foreignDefinitions } from './foreign-definitions.ts';
import { helms, LiveRelease, slimChart } from './live-release.ts';

const FOREIGN = [
  '/apis/cert-manager.io/v1/certificates',
  ...['podmonitors', 'servicemonitors', 'prometheusrules'].map(
    (kind) => `/apis/monitoring.coreos.com/v1/${kind}`,
  ),
];

/** A walk in which each name follows each other one once. It starts with the first. */
function allPairs(names: readonly string[]): readonly string[] {
  const left = new Map(names.map((name) => [name, names.filter((other) => other !== name)]));
  const [path, walk] = [names.slice(0, 1), [] as string[]];
  while (path.length > 0) {
    const next = left.get(path.at(-1)!)!.pop();
    if (next === undefined) walk.unshift(path.pop()!);
    else path.push(next);
  }
  return walk;
}

/** Where the values leave a node port to the cluster, it keeps the one that the Service had. */
function withAnyChosenPort(objects: object): object {
  return JSON.parse(JSON.stringify(objects), (key, value: unknown) =>
    key === 'nodePort' && value === 'chosen' ? expect.anything() : value,
  ) as object;
}

async function prepare({ api }: ClusterAccess): Promise<void> {
  await sharedDefinitions(api);
  for (const file of await foreignDefinitions()) {
    const body = parse(await readFile(file, 'utf8')) as object;
    await api.json({ method: 'POST', path: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', body });
  }
  await until(() => Promise.all(FOREIGN.map((path) => api.json({ path }))), { what: 'the kinds are served' });
}

withOwnClusters((start) => {
  describe.each(helms)('Helm $version', ({ binary }) => {
    test('an upgrade from each profile to each other one gives the objects of a new installation', async () => {
      const { access } = await start({ controllers: true });
      await prepare(access);
      const options = { binary: await binary(), chart: await slimChart() };
      const release = new LiveRelease(access, { ...options, name: (await access.namespace()).name });
      const names = process.env['HAPTIC_PROFILES']?.split(',') ?? profiles.map(({ name }) => name);
      const installed = new Map<string, object>();
      for (const name of names.toReversed()) {
        await release.helm('uninstall', '--ignore-not-found');
        await release.apply([profile(name)]);
        installed.set(name, withAnyChosenPort(await release.objects(FOREIGN)));
      }

      const walk = allPairs(names);
      expect(walk).toHaveLength(names.length * (names.length - 1) + 1);
      let replaced = 0;
      for (const [step, name] of walk.slice(1).entries()) {
        await release.apply([profile(name)]).catch(async (error: Error) => {
          // Kubernetes cannot change the class of a load balancer. The refusal says what to do.
          const [, service] =
            /Another class is another load balancer.* delete service ([\w-]+)/.exec(error.message) ?? [];
          if (service === undefined) throw new Error(`from ${walk[step]} to ${name}`, { cause: error });
          replaced += 1;
          await access.api.json({ method: 'DELETE', path: release.servicePath(service) });
          await release.apply([profile(name)]);
        });
        expect
          .soft(await release.objects(FOREIGN), `from ${walk[step]} to ${name}`)
          .toEqual(installed.get(name));
      }
      console.log(`${walk.length - 1} upgrades, ${replaced} of them after the deletion of a load balancer`);
    }, 7_200_000);
  });
});
