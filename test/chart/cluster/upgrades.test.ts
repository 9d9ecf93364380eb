import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { currentMinor, forEachCluster } from '../../cluster/index.ts';
import { onCleanup } from '../../haproxy/cleanup.ts';
import { sharedDefinitions } from '../../kube/definitions.ts';
import { profile } from '../helm.ts';
import { helms, LiveRelease, slimChart } from './live-release.ts';

const ON = '--set=service.http3=true';
const TCP = ['80/TCP', '443/TCP'];
const BOTH = [...TCP, '443/UDP'];
/** The last chart that had the port 8443 twice. */
const former = join(import.meta.dirname, '../../releases/0.3.2/chart');

interface Port {
  readonly port: number;
  readonly protocol: string;
  readonly nodePort: number;
}

const portsOf = async (release: LiveRelease): Promise<readonly Port[]> =>
  (await release.service()).spec.ports;
const listed = async (release: LiveRelease): Promise<readonly string[]> =>
  (await portsOf(release)).map(({ port, protocol }) => `${port}/${protocol}`);

// upgrades.soak.test.ts has all pairs of profiles.
forEachCluster(
  (cluster) => {
    beforeAll(() => sharedDefinitions(cluster().api));

    describe.each(helms)('Helm $version', ({ version, binary }) => {
      async function newRelease(): Promise<LiveRelease> {
        const namespace = await cluster().namespace();
        // A class belongs to the whole cluster, which other tests use, too.
        const { name } = namespace;
        const flags = [`--set=ingressClass.name=${name}`];
        const release = new LiveRelease(cluster(), {
          name,
          flags,
          binary: await binary(),
          chart: await slimChart(),
        });
        onCleanup(async () => {
          await release.helm('uninstall');
          await namespace[Symbol.asyncDispose]();
        });
        return release;
      }

      test('switches HTTP/3 on and off, and rolls back, without another address or port of the nodes', async () => {
        const release = await newRelease();
        await release.apply([]);
        const [installed, { spec }] = [await release.objects(), await release.service()];
        const nodePort: unknown = spec.ports[1].nodePort;
        await release.apply([ON]);
        expect(await listed(release)).toEqual(BOTH);
        expect((await portsOf(release)).slice(1)).toMatchObject([{ nodePort }, { nodePort }]);
        await release.apply([]);
        expect(await release.objects()).toEqual(installed);
        expect((await release.service()).spec).toEqual(spec);
        await release.helm('rollback');
        expect(await listed(release)).toEqual(BOTH);
        expect(Object.keys(await release.objects())).toEqual(Object.keys(installed));
      });

      test("comes back from the host's network to the objects of a new installation", async () => {
        const release = await newRelease();
        await release.apply([profile('eks')]);
        const installed = await release.objects();
        await expect(release.apply([])).rejects.toThrow('Another class is another load balancer');
        const controller = '--set=ingressClass.controllerName=example.com/other';
        await expect(release.apply([profile('eks'), controller])).rejects.toThrow(
          'kubectl delete ingressclass',
        );
        await release.apply([profile('host-network')]);
        await release.apply([profile('eks')]);
        expect(await release.objects()).toEqual(installed);
      });

      test.runIf(version === 3)(
        'without hooks refuses HTTP/3, keeps HTTPS, and names the patch',
        async () => {
          const release = await newRelease();
          await release.apply([]);
          const refusal = await release.apply([ON, '--no-hooks']).then(String, String);
          expect(refusal).toContain('service.http3 needs the hooks for this upgrade');
          expect(await listed(release)).toEqual(TCP);
          // As after `--atomic`. The API server refuses the patch of the first rollback, which would leave no TCP.
          await expect(release.helm('rollback', '1')).rejects.toThrow('name: Required value');
          expect(await listed(release)).toEqual(TCP);
          await release.helm('rollback', '1');
          const patch = /--patch '(.*?)'/.exec(refusal)![1]!.replaceAll('\\', '');
          const contentType = 'application/merge-patch+json';
          const body = JSON.parse(patch) as object;
          await cluster().api.json({ method: 'PATCH', path: release.servicePath(), contentType, body });
          await release.apply([ON, '--no-hooks']);
          expect(await listed(release)).toEqual(BOTH);
        },
      );

      test.runIf(version === 3)('keeps HTTPS of a release that 0.3 installed with HTTP/3', async () => {
        const release = await newRelease();
        await release.apply([ON], await slimChart(former));
        await expect(release.apply([ON, '--set=haproxy.hostPorts.https=443'])).rejects.toThrow(
          '--cascade=orphan',
        );
        await release.apply([ON, '--no-hooks']);
        expect(await listed(release)).toEqual(BOTH);
        await release.apply([]);
        expect(await listed(release)).toEqual(TCP);
        const path = `/apis/apps/v1/namespaces/${release.name}/deployments/haptic-haproxy`;
        expect(await cluster().api.json({ path })).toHaveProperty(
          'spec.template.spec.containers.0.ports',
          expect.arrayContaining([{ name: 'https', protocol: 'TCP', containerPort: 8443 }]),
        );
      });
    });
  },
  [currentMinor],
);
