import { CertificateAuthority } from '../../../test/cluster/certificates.ts';
import { percentile, timeUntil } from '../../../test/kube/scale/measure.ts';
import { manyAtOnce } from '../../../test/kube/scale/objects.ts';
import { secureGet } from '../../../test/routing/tls-client.ts';
import { tlsSecret } from '../../../test/routing/tls-secrets.ts';
import { object, route, to } from '../../../test/support/gateway-objects.ts';
import { kubeObject } from '../../../test/support/objects.ts';
import { fromNow, type Scenario } from './routes.ts';
import type { Testbed } from './testbed.ts';

const FEW = 25;
const SETS_OF_NAMESPACE = 50;
const ROUTES_OF_SET = 16;

const namespaceOf = (index: number): string => `team-${Math.floor(index / SETS_OF_NAMESPACE)}`;

async function addRoutes(testbed: Testbed, index: number): Promise<void> {
  const [namespace, name] = [namespaceOf(index), `app-${index}`];
  const spec = { parentRefs: [{ kind: 'ListenerSet', name }], hostnames: [`${name}.test`] };
  await testbed.addService(namespace, name);
  for (let path = 0; path < ROUTES_OF_SET; path += 1)
    await testbed.create(
      route(
        `${namespace}/${name}-${path}`,
        [{ ...to(name), matches: [{ path: { value: `/${path}` } }] }],
        spec,
      ),
    );
}

function addSet(testbed: Testbed, index: number): Promise<void> {
  const name = `app-${index}`;
  const tls = { certificateRefs: [{ name: 'certificate' }] };
  const listeners = [{ name, hostname: `${name}.test`, protocol: 'HTTPS', port: testbed.tlsPort, tls }];
  const parentRef = { namespace: testbed.namespace, name: 'main' };
  return testbed.create(object('ListenerSet', `${namespaceOf(index)}/${name}`, { parentRef, listeners }));
}

function untilServed({ tlsPort }: Testbed, index: number): Promise<number> {
  const ask = () => secureGet(tlsPort, `app-${index}.test`, { path: '/0' }).catch(() => undefined);
  return timeUntil(async () => (await ask())?.status === 200, fromNow());
}

/**
 * ListenerSets with an HTTPS listener, a Service and 16 routes each, and a certificate for each 50. Measures how soon one more set is
 * served whose routes wait for it, among 25 sets and among all.
 */
export const listenersets: Scenario = async (testbed, { sets, samples }) => {
  const authority = await CertificateAuthority.create('sets');
  await manyAtOnce(Math.ceil((Math.max(sets, FEW) + 2 * samples) / SETS_OF_NAMESPACE), async (index) => {
    const namespace = namespaceOf(index * SETS_OF_NAMESPACE);
    await testbed.create(kubeObject('v1', 'Namespace', namespace));
    await testbed.create(
      tlsSecret(
        namespace,
        'certificate',
        await authority.issue({ commonName: namespace, names: ['*.test'] }),
      ),
    );
  });
  let count = 0;
  const among = async (size: number) => {
    const first = count;
    await manyAtOnce(size - first, (index) =>
      addSet(testbed, first + index).then(() => addRoutes(testbed, first + index)),
    );
    count = Math.max(size, first);
    await untilServed(testbed, count - 1);
    for (let index = 0; index < count; index += SETS_OF_NAMESPACE)
      await testbed.untilRoutesHaveStatuses(namespaceOf(index));
    await testbed.atRest();
    const [times, spent, before] = [[] as number[], [] as number[], await testbed.reloads()];
    for (; times.length < samples; count += 1) {
      await addRoutes(testbed, count);
      await testbed.atRest();
      const start = await testbed.spentMs();
      await addSet(testbed, count);
      times.push(await untilServed(testbed, count));
      spent.push((await testbed.spentMs()) - start);
      console.error(
        `set ${count + 1}: ${times.at(-1)!.toFixed(0)} ms, ${spent.at(-1)!.toFixed(0)} ms of processor time`,
      );
    }
    return {
      ms: percentile(times, 0.5),
      cpuMs: percentile(spent, 0.5),
      reloads: (await testbed.reloads()) - before,
    };
  };
  const few = await among(FEW);
  const many = await among(sets);
  const times = {
    among25Ms: few.ms,
    amongAllMs: many.ms,
    ratio: many.ms / few.ms,
    among25CpuMs: few.cpuMs,
    amongAllCpuMs: many.cpuMs,
  };
  return { sets, routes: sets * ROUTES_OF_SET, ...times, reloads: many.reloads, ...(await testbed.atRest()) };
};
