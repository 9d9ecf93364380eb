import { setTimeout as sleep } from 'node:timers/promises';
import { collectionPath, type Resource } from '@haptic/kube';
import { gateway, gatewayClass, GROUP, route, to } from '../../../test/support/gateway-objects.ts';
import { cleanUp } from '../../../test/haproxy/cleanup.ts';
import { until } from '../../../test/haproxy/until.ts';
import { configObject, libraryObject } from '../../../test/support/config-objects.ts';
import { service, slice } from '../../../test/support/objects.ts';
import { controllerRules } from '../../../test/kube/rbac/controller-rules.ts';
import { percentile, timeUntil } from '../../../test/kube/scale/measure.ts';
import { counted } from '../../../test/kube/scale/metrics.ts';
import { manyAtOnce, resources, siteHost, siteName } from '../../../test/kube/scale/objects.ts';
import { installedCommand } from '../../../test/program/index.ts';
import { conformanceSuite } from '../../conformance/index.ts';
import { haproxyBinary } from '../../haproxy/index.ts';
import { Sites } from './sites.ts';

/** `http-routes.ts [ROUTES]` measures the time from the API server's answer for one more HTTPRoute to its first 200. */
const ROUTES = Number(process.argv[2] ?? 5000);
const SERVICES = 100;
const SAMPLES = 100;
const LIBRARIES = ['base', 'ingress', 'ssl', 'gateway'];
const httpRoutes = { apiVersion: `${GROUP}/v1`, resource: 'httproutes', kind: 'HTTPRoute', namespaced: true };

await using stack = new AsyncDisposableStack();
stack.defer(cleanUp);
const sites = await Sites.open(0, 'example.test/none');
const { installation, origins } = sites;
const {
  namespace,
  cluster: { api },
} = installation;

const create = (resource: Resource, body: object) =>
  api.json({ method: 'POST', path: collectionPath(resource, namespace), body });
const addRoute = (site: number) =>
  create(
    httpRoutes,
    route(`${namespace}/${siteName(site)}`, [to(siteName(site % SERVICES))], { hostnames: [siteHost(site)] }),
  );

async function install(): Promise<void> {
  await installation.kubectlRun(['apply', '--server-side', '-f', (await conformanceSuite()).definitions]);
  await installation.install();
  const libraries = LIBRARIES.map((name) => libraryObject(namespace, name));
  const settings = { listeners: { i80: { bind: `127.0.0.2:${installation.port}` } } };
  const main = gateway(`${namespace}/main`, [{ port: installation.port }], {
    addresses: [{ value: '127.0.0.1' }],
  });
  await installation.apply(
    ...libraries,
    configObject(namespace, libraries, { settings }),
    gatewayClass,
    main,
  );
  await manyAtOnce(SERVICES, async (site) => {
    await create(resources.services, service(siteName(site)));
    await create(resources.slices, slice(siteName(site), origins.addresses, origins.port));
  });
  await manyAtOnce(ROUTES, addRoute);
}

async function hasStatus(name: string): Promise<boolean> {
  return (
    'status' in ((await api.json({ path: `${collectionPath(httpRoutes, namespace)}/${name}` })) as object)
  );
}

await install();
const haproxy = await haproxyBinary('3.4');
const kubeconfig = await installation.controllerKubeconfig(controllerRules(LIBRARIES, { also: ['gateway'] }));
const controller = await installation.startController(
  [await installation.startPod('haproxy-0', haproxy, { haptic: installedCommand })],
  {
    haptic: installedCommand,
    haproxy,
    kubeconfig,
  },
);
const last = Array.from({ length: ROUTES }, (_, site) => siteName(site))
  .toSorted()
  .at(-1)!;
await until(() => hasStatus(last), { deadlineMs: 30_000 + 20 * ROUTES, what: 'all routes have a status' });

const reloads = (): Promise<number> => counted(controller, 'haptic_haproxy_reloads_total');
const before = await until(reloads);
const times: number[] = [];
for (let site = ROUTES; site < ROUTES + SAMPLES; site += 1) {
  await sleep(150);
  await addRoute(site);
  times.push(
    await timeUntil(async () => typeof (await sites.answer(site)) === 'string', {
      since: performance.now(),
      deadlineMs: 60_000,
    }),
  );
}
console.table([
  {
    routes: ROUTES,
    p50Ms: percentile(times, 0.5),
    p99Ms: percentile(times, 0.99),
    reloads: (await reloads()) - before,
  },
]);
