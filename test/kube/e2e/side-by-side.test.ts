import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { currentMinor, withOwnClusters } from '../../cluster/index.ts';
import { haptic, root } from '../../e2e/haptic-process.ts';
import { until } from '../../haproxy/until.ts';
import { WebhookPlace } from '../admission/webhook.ts';
import { ingress, ingressClass, service } from '../../support/objects.ts';
import { Installation, type Controller } from '../../support/installation.ts';

const patience = { deadlineMs: 30_000 };
const [theirs, ours] = [{ ip: '192.0.2.1' }, { ip: '192.0.2.44' }];
const ofNginx = { ingressClassName: 'nginx' };
const nginxClass = {
  ...ingressClass,
  metadata: { name: 'nginx', annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' } },
  spec: { controller: 'k8s.io/ingress-nginx' },
};

/** A route to a Service without endpoints. Hosts that are not served get 404. */
const ROUTED = 503;

withOwnClusters((start) => {
  test('the class nginx is reported on, served beside its controller, adopted and given back', async () => {
    const [{ kubectl }, haproxy] = [await kubePrograms(currentMinor), await haproxyBinary('3.4')];
    const installation = await Installation.open(
      (await start({ controllers: false })).access,
      kubectl,
      'default',
    );
    const field = (name: string, path: string): Promise<string> =>
      installation.kubectlRun(['get', 'ingress', name, '-o', `jsonpath={${path}}`]);
    const untilAddress = (name: string, address: object): Promise<boolean> =>
      until(
        async () => (await field(name, '.status.loadBalancer.ingress')) === JSON.stringify([address]),
        patience,
      );
    // What ingress-nginx does to an Ingress.
    const writeStatus = (...addresses: object[]): Promise<string> =>
      installation.kubectlRun([
        'patch',
        'ingress/shop',
        '--subresource=status',
        '--type=merge',
        '-p',
        JSON.stringify({ status: { loadBalancer: { ingress: addresses } } }),
      ]);
    const admission = (spec: object): Promise<string> =>
      installation
        .kubectlRun(
          ['create', '--dry-run=server', '-f', '-'],
          JSON.stringify(ingress('bad', { host: '*.bad.test', service: 'app', spec })),
        )
        .then(() => 'admitted', String);
    const untilDenied = (spec: object): Promise<boolean> =>
      until(async () => (await admission(spec)).includes('is not allowed'), patience);

    await installation.install();
    await installation.apply(
      {
        apiVersion: 'admissionregistration.k8s.io/v1',
        kind: 'ValidatingWebhookConfiguration',
        metadata: { name: 'haptic' },
      },
      ingress('classless', { host: 'classless.test', service: 'app', spec: { ingressClassName: undefined } }),
      ingressClass,
      nginxClass,
      service('app'),
      ingress('shop', { host: 'shop.test', service: 'app', spec: ofNginx }),
      ingress('third', { host: 'third.test', service: 'app', spec: { ingressClassName: 'traefik' } }),
      ingress('with-us', { host: 'own.test', service: 'app' }),
    );
    await writeStatus(theirs);
    const version = await field('shop', '.metadata.resourceVersion');

    const report = await haptic([
      'migrate',
      '--kubeconfig',
      installation.kubeconfig,
      '--no-requests',
      '--output',
      'json',
    ]);
    expect(JSON.parse(report.stdout)).toMatchObject({
      ingresses: ['classless', 'shop'].map((name) => ({ name, controller: 'ingress-nginx' })),
      skipped: [{ name: 'third' }, { name: 'with-us' }],
    });

    const pod = await installation.startPod('haproxy-0', haproxy);
    const plugins = await pluginsOf(installation);
    const run = (options: object): Promise<Controller> =>
      installation.startController([pod], {
        haproxy,
        kubeconfig: installation.kubeconfig,
        plugins: [...plugins, { use: '@haptic/ingress', options }],
      });

    const beside = await run({ shadowClasses: ['nginx'] });
    await installation.untilAnswers(pod, 'own.test', ROUTED, beside);
    await untilAddress('with-us', ours);
    await untilDenied({});
    const answers = ['shop.test', 'classless.test', 'third.test'].map((host) =>
      installation.answer(pod, host),
    );
    expect(await Promise.all(answers)).toEqual([ROUTED, ROUTED, 404]);
    await stop(beside);
    // Not even an outage of HAPTIC disturbs the users of the other controller.
    expect(await admission(ofNginx)).toBe('admitted');
    expect(await field('shop', '.metadata.resourceVersion')).toBe(version);

    const alone = await run({ adoptClasses: ['nginx'] });
    await untilAddress('shop', ours);
    await untilDenied(ofNginx);
    await stop(alone);

    await writeStatus(ours, theirs);
    await run({ shadowClasses: ['nginx'] });
    await untilAddress('shop', theirs);
    await until(async () => (await admission(ofNginx)) === 'admitted', patience);
    expect(await installation.answer(pod, 'shop.test')).toBe(ROUTED);
  });
});

async function pluginsOf({ at }: Installation): Promise<object[]> {
  const { port, tls, ca } = await WebhookPlace.open(at.dir);
  const register = {
    configuration: 'haptic',
    ca: join(at.dir, 'ca.crt'),
    url: `https://127.0.0.1:${port}/validate`,
  };
  await writeFile(register.ca, ca);
  return [
    { use: '@haptic/publish', options: { addresses: [ours] } },
    { use: `${root}/examples/plugins/no-wildcard-hosts.mjs`, options: { allow: ['*.shop.test'] } },
    { use: '@haptic/admission', enabled: true, options: { host: '127.0.0.1', port, tls, register } },
  ];
}

async function stop({ pid, ended }: Controller): Promise<void> {
  process.kill(pid, 'SIGTERM');
  await ended;
}
