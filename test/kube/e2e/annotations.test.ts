import { expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { until } from '../../haproxy/until.ts';
import { validatedWatch, WebhookPlace } from '../admission/webhook.ts';
import { configObject, libraryObjects } from '../../support/config-objects.ts';
import { ingress, ingressClass, service, slice } from '../../support/objects.ts';
import { startOrigins, whyNoOrigins } from './origins.ts';
import { Installation } from '../../support/installation.ts';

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
  return { ...ingress('app', { host: 'app.test' }), metadata: { name: 'app', annotations } };
}

forEachCluster(
  (cluster, programs) => {
    test.skipIf(noOrigins)(
      'a dialect that is switched on follows its Secret, and admission denies wrong values',
      { timeout: 300_000 },
      async () => {
        await using namespace = await cluster().namespace();
        const haproxy = await haproxyBinary('3.4');
        const installation = await Installation.open(cluster(), programs.kubectl, namespace.name);
        const webhook = await WebhookPlace.open(installation.at.dir);
        const { addresses, port } = await startOrigins(1);
        const configure = (names: readonly string[]): Promise<unknown> => {
          const libraries = libraryObjects(namespace.name, 'its own', names);
          const settings = { listeners: { i80: { bind: `127.0.0.1:${installation.port}` } } };
          return installation.apply(...libraries, configObject(namespace.name, libraries, { settings }));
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
        await installation.install();
        await configure(LIBRARIES);
        await installation.apply(
          ingressClass,
          annotated(auth),
          secret,
          service('app'),
          slice('app', addresses, port),
        );
        const pod = await installation.startPod('haproxy-0', haproxy);
        const options = { host: '127.0.0.1', port: webhook.port, tls: webhook.tls };
        const controller = await installation.startController([pod], {
          haproxy,
          plugins: [{ use: '@haptic/admission', enabled: true, options }],
        });
        const answers = (wanted: string | number) =>
          installation.untilAnswers(pod, 'app.test', wanted, controller);
        await answers(addresses[0]!);

        await configure([...LIBRARIES, 'annotations-ingress-nginx']);
        await answers(401);
        await installation.kubectlRun(['delete', 'secret', 'users']);
        await answers(503);
        await until(
          async () =>
            /AnnotationObjectMissing.*no Secret/.test(await installation.kubectlRun(['get', 'events'])),
          { what: 'the Event', deadlineMs: 60_000 },
        );

        await webhook.register(cluster(), `haptic-${namespace.name}`, {
          ingresses: validatedWatch({ namespaces: [namespace.name] }),
        });
        const propose = (annotation: string): Promise<string> =>
          installation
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

        await installation.apply(secret);
        await answers(401);
      },
    );
  },
  ['1.37'],
);
