import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { helmBinary } from '../../../tools/kube/index.ts';
import { haptic } from '../../e2e/haptic-process.ts';
import { isSoak } from '../../support/soak.ts';
import { currentMinor, forEachCluster } from '../../cluster/index.ts';
import { request } from '../../haproxy/raw-request.ts';
import { until } from '../../haproxy/until.ts';
import { configObject, libraryObjects } from '../../support/config-objects.ts';
import { Installation } from '../../support/installation.ts';
import { ingress, ingressClass, service, slice } from '../../support/objects.ts';
import { validatedWatch, WebhookPlace } from '../admission/webhook.ts';
import { controllerRules } from '../rbac/controller-rules.ts';
import { startOrigins, whyNoOrigins } from './origins.ts';

const noOrigins = await whyNoOrigins();
const WAIT = { deadlineMs: 120_000 };
const LIBRARIES = 'base features features-access features-backends features-http ingress annotations'.split(
  ' ',
);
const ACCEPT = 'impact.haproxy-haptic.org/accept';
/** 25 requests, which HAProxy samples all. */
const TRAFFIC = [
  ...Array<string>(3).fill('/cart/4711?token=qu3ry'),
  '/rare',
  ...Array<string>(21).fill('/news/today'),
];

/** The output of a dry run of kubectl, with its warnings. */
async function dryRun(
  { kubectl, kubeconfig, namespace, at }: Installation,
  object: object,
  verb = ['apply'],
): Promise<string> {
  const flags = [
    `--kubeconfig=${kubeconfig}`,
    `--namespace=${namespace}`,
    `--cache-dir=${at.dir}/kube-cache`,
  ];
  const options = {
    input: JSON.stringify(object),
    env: at.env,
    extendEnv: false,
    reject: false,
    timeout: 60_000,
  };
  return (await execa(kubectl, [...flags, ...verb, '--dry-run=server', '-f', '-'], options)).stderr;
}

forEachCluster(
  (cluster, programs) => {
    test.skipIf(noOrigins !== undefined)(
      'admission warns of a deleted path with its share, and denies above a threshold',
      { timeout: 360_000 },
      async () => {
        await using own = await cluster().namespace();
        await using foreign = await cluster().namespace();
        const haproxy = await haproxyBinary('3.4');
        const shop = await Installation.open(cluster(), programs.kubectl, own.name);
        const blog = await Installation.open(cluster(), programs.kubectl, foreign.name);
        const namespaces = [own.name, foreign.name];
        const { addresses, port } = await startOrigins(1);
        await shop.install();
        const libraries = libraryObjects(own.name, 'its own', LIBRARIES);
        const watches = libraries.flatMap(({ spec }) =>
          Object.entries((spec as { watchedResources?: object }).watchedResources ?? {}),
        );
        const watchedResources = Object.fromEntries(
          watches.map(([name, watch]) => [name, { ...(watch as object), namespaces }]),
        );
        const settings = { listeners: { i80: { bind: `127.0.0.1:${shop.port}` } } };
        await shop.apply(...libraries, configObject(own.name, libraries, { settings, watchedResources }));
        const site = (paths: readonly string[], annotations = {}) =>
          ingress('shop', { paths: Object.fromEntries(paths.map((path) => [path, 'web'])), annotations });
        await shop.apply(
          ingressClass,
          site(['/news', '/cart', '/rare', '/unused']),
          ingress('idle', { service: 'web' }),
          service('web'),
          slice('web', addresses, port),
        );
        await blog.apply(service('blog'), slice('blog', addresses, port));
        const pod = await shop.startPod('haproxy-0', haproxy);
        const webhook = await WebhookPlace.open(shop.at.dir);
        const plugins = [
          { use: '@haptic/impact', options: { denyAbovePercent: 10 } },
          {
            use: '@haptic/admission',
            enabled: true,
            options: { host: '127.0.0.1', port: webhook.port, tls: webhook.tls, deadline: '29s' },
          },
        ];
        const kubeconfig = await shop.controllerKubeconfig(controllerRules(LIBRARIES));
        const controller = await shop.startController([pod], { haproxy, plugins, kubeconfig });
        await shop.untilAnswers(pod, 'first.test', 404, controller);
        await webhook.register(
          cluster(),
          `haptic-${own.name}`,
          {
            ingresses: validatedWatch({ namespaces }),
            services: validatedWatch({
              namespaces,
              apiVersions: ['v1'],
              resources: 'services',
              admission: false,
            }),
          },
          { withDeletions: true, deadlineMs: 29_000 },
        );
        const page = `http://127.0.0.1:${String(controller.log().find(({ msg }) => msg === 'answers probes')!['port'])}`;
        const sample = async () => await (await fetch(`${page}/impact/v1/sample`, { method: 'POST' })).text();
        await until(
          async () =>
            (await request(pod.port, { host: 'first.test' })) && (await sample()).includes('first.test'),
          WAIT,
        );
        const send = async (): Promise<void> => {
          await sample();
          for (const path of TRAFFIC)
            expect((await request(pod.port, { host: 'shop.test', path })).status).toBe(200);
        };
        const withoutCart = ['/news', '/rare'];
        const warning =
          /12 % of the requests to shop\.test in the last [\w ]+ \(GET \/cart\/…\) would get 404/;

        await send();
        // API servers take a moment to follow a new webhook.
        await until(async () => (await dryRun(shop, site(withoutCart))) !== '', WAIT);
        expect(await dryRun(shop, ingress('idle', { paths: { '/other': 'web' } }))).toBe('');
        expect(await dryRun(shop, site(withoutCart))).toMatch(
          new RegExp(`^Warning: impact: ${warning.source}; the sample is small$`),
        );
        for (let round = 0; round < 7; round++) await send();
        expect(await dryRun(shop, site(['/news', '/cart', '/rare']))).toBe('');
        expect(await dryRun(shop, site(['/news', '/cart']))).toMatch(
          /^Warning: impact: 4 % .* would get 404$/,
        );
        const denial = new RegExp(`denied the request: impact: ${warning.source}; more than 10 %.*${ACCEPT}`);
        expect(await dryRun(shop, site(withoutCart))).toMatch(denial);
        expect(await dryRun(shop, site(withoutCart, { [ACCEPT]: 'moved' }))).toMatch(
          new RegExp(`^Warning: impact: ${warning.source}$`),
        );
        await shop.apply(site(['/news', '/cart', '/rare'], { [ACCEPT]: 'earlier' }));
        await until(
          async () => denial.test(await dryRun(shop, site(withoutCart, { [ACCEPT]: 'earlier' }))),
          WAIT,
        );

        const deleted = (object: object, ...flags: string[]) => dryRun(shop, object, ['delete', ...flags]);
        const all = (status: number) => `impact: 100 % of the requests to shop\\.test .* would get ${status}`;
        expect(await deleted(ingress('idle'))).toBe('');
        expect(await deleted(service('web'))).toMatch(new RegExp(`denied the request: ${all(503)}; `));
        // The annotation for changes, which the Ingress still has, does not count.
        const refusal = await deleted(site([]));
        expect(refusal).toMatch(new RegExp(`denied the request: ${all(404)}; more than 10 %`));
        expect(await deleted(site([]), '--force')).toMatch(new RegExp(`^Warning: ${all(404)}$`, 'm'));
        await shop.kubectlRun(['annotate', 'ingress/shop', `${ACCEPT}-deletion=closed`]);
        expect(await deleted(site([]))).toMatch(new RegExp(`^Warning: ${all(404)}$`));
        await shop.kubectlRun(['annotate', 'service/web', 'meta.helm.sh/release-name=shop']);
        expect(await deleted(service('web'))).toMatch(new RegExp(`^Warning: ${all(503)}$`));

        const annotations = { 'haproxy-haptic.org/allow-list': '127.0.0.1' };
        const guarded = ingress('rare', {
          host: 'shop.test',
          paths: { '/rare': 'web' },
          pathType: 'Exact',
          annotations,
        });
        await shop.apply(guarded);
        const exposure = /denied the request: impact: 4 % .* would no longer .*; requests would lose a guard/;
        await expect.poll(() => deleted(guarded), { timeout: WAIT.deadlineMs }).toMatch(exposure);
        await shop.kubectlRun(['delete', 'ingress/rare', '--force']);

        const takeover = await dryRun(
          blog,
          ingress('blog', { host: 'shop.test', paths: { '/news/today': 'blog' } }),
        );
        expect(takeover).toMatch(
          /denied the request: impact: 84 % of the requests to shop\.test [\w ]+ \(not served by this namespace\) would be answered differently; more/,
        );
        expect(takeover).not.toMatch(new RegExp(`${own.name}/|GET|\\bweb:`));
        if (isSoak) {
          const values = join(shop.at.dir, 'values.json');
          await writeFile(values, JSON.stringify({ watchNamespaces: [foreign.name] }));
          const flags = [
            `--values=${values}`,
            `--namespace=${own.name}`,
            `--kubeconfig=${shop.kubeconfig}`,
            `--controller=${page}`,
          ];
          const { stdout, stderr } = await haptic([
            'preflight',
            ...flags,
            `--helm=${await helmBinary()}`,
            `--haproxy=${haproxy}`,
          ]);
          expect(stdout + stderr).toMatch(
            /warning: 100 % of the requests to shop\.test .* \(GET \/news\/….*\) would get 404/,
          );
        }
        expect(controller.stdout() + controller.stderr()).not.toMatch(/4711|qu3ry|cannot tell the impact/);
      },
    );
  },
  [currentMinor],
);
