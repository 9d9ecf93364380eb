import { expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { until } from '../../haproxy/until.ts';
import { validatedWatch, WebhookPlace } from '../admission/webhook.ts';
import { configObject, libraryObjects } from './installation.ts';
import { ingress, ingressClass, service, slice } from './objects.ts';
import { startOrigins, whyNoOrigins } from './origins.ts';
import { World } from './world.ts';

const LIBRARIES = [
  'base',
  'features',
  'features-access',
  'features-backends',
  'features-http',
  'ingress',
  'annotations',
];
const noOrigins = await whyNoOrigins();

function annotated(annotations: object): object {
  return { ...ingress('app', 'app.test', 'app'), metadata: { name: 'app', annotations } };
}

forEachCluster(
  (cluster, programs) => {
    test.skipIf(noOrigins)(
      'a dialect that is switched on follows its Secret, and admission denies wrong values',
      { timeout: 300_000 },
      async () => {
        await using namespace = await cluster().namespace();
        const haproxy = await haproxyBinary('3.4');
        const world = await World.open(cluster(), programs.kubectl, namespace.name);
        const webhook = await WebhookPlace.open(world.at.dir);
        const { addresses, port } = await startOrigins(1);
        const configure = (names: readonly string[]): Promise<unknown> => {
          const libraries = libraryObjects(namespace.name, 'its own', names);
          const settings = { listeners: { i80: { bind: `127.0.0.1:${world.port}` } } };
          return world.apply(...libraries, configObject(namespace.name, libraries, { settings }));
        };
        const secret = {
          apiVersion: 'v1',
          kind: 'Secret',
          metadata: { name: 'users' },
          stringData: { auth: 'jane::secret' },
        };
        const auth = {
          'nginx.ingress.kubernetes.io/auth-type': 'basic',
          'nginx.ingress.kubernetes.io/auth-secret': 'users',
        };
        await world.install();
        await configure(LIBRARIES);
        await world.apply(
          ingressClass,
          annotated(auth),
          secret,
          service('app'),
          slice('app', addresses, port),
        );
        const pod = await world.startPod('haproxy-0', haproxy);
        const options = { host: '127.0.0.1', port: webhook.port, tls: webhook.tls };
        const controller = await world.startController([pod], {
          haproxy,
          plugins: [{ use: '@haptic/admission', enabled: true, options }],
        });
        const answers = (wanted: string | number) => world.untilAnswers(pod, 'app.test', wanted, controller);
        await answers(addresses[0]!);

        await configure([...LIBRARIES, 'annotations-ingress-nginx']);
        await answers(401);
        await world.kubectlRun(['delete', 'secret', 'users']);
        await answers(503);
        await until(
          async () => /AnnotationObjectMissing.*no Secret/.test(await world.kubectlRun(['get', 'events'])),
          { what: 'the Event', deadlineMs: 60_000 },
        );

        await webhook.register(cluster(), `haptic-${namespace.name}`, {
          ingresses: validatedWatch({ namespaces: [namespace.name] }),
        });
        const propose = (annotation: string): Promise<string> =>
          world
            .kubectlRun([
              'annotate',
              'ingress',
              'app',
              annotation,
              '--dry-run=server',
              '--warnings-as-errors',
            ])
            .catch((error: { stderr: string }) => error.stderr);
        const wrong = 'nginx.ingress.kubernetes.io/proxy-read-timeout=60s';
        await until(async () => (await propose(wrong)).includes('denied'), {
          what: 'the webhook',
          deadlineMs: 60_000,
        });
        expect(await propose(wrong)).toContain(
          'proxy-read-timeout: expected seconds without a unit, at least 1, got "60s"',
        );
        expect(await propose('haproxy-haptic.org/timeout-server=60s')).toMatch(/^Warning: .*no Secret/);

        await world.apply(secret);
        await answers(401);
      },
    );
  },
  ['1.37'],
);
