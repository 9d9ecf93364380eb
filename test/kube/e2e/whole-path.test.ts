import { describe, expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { ingress, ingressClass, service, slice } from '../../support/objects.ts';
import { startOrigins, whyNoOrigins } from './origins.ts';
import { Installation } from '../../support/installation.ts';

const noOrigins = await whyNoOrigins();

const SLOW = 180_000;

forEachCluster(
  (cluster, programs) => {
    describe.skipIf(noOrigins !== undefined)(
      `an installation${noOrigins === undefined ? '' : ` (${noOrigins})`}`,
      () => {
        test('serves applied objects and their changes', { timeout: SLOW }, async () => {
          await using namespace = await cluster().namespace();
          const haproxy = await haproxyBinary('3.4');
          const installation = await Installation.open(cluster(), programs.kubectl, namespace.name);
          const { addresses, port } = await startOrigins(2);
          const [first = '', second = ''] = addresses;
          await installation.install({}, 'all');
          const pod = await installation.startPod('haproxy-0', haproxy);
          const controller = await installation.startController([pod], { haproxy });
          // All namespaces are watched, so the host names must be unique.
          const [app, renamed] = ['app', 'renamed'].map((name) => `${name}.${namespace.name}`) as [
            string,
            string,
          ];
          const untilAnswers = (host: string, wanted: string | number): Promise<void> =>
            installation.untilAnswers(pod, host, wanted, controller);

          await installation.apply(
            ingressClass,
            ingress('app', { host: app }),
            service('app'),
            slice('app', [first], port),
          );
          await untilAnswers(app, first);
          await untilAnswers(`other.${namespace.name}`, 404);

          await installation.apply(slice('app', [second], port));
          await untilAnswers(app, second);
          await installation.apply(ingress('app', { host: renamed }));
          await untilAnswers(renamed, second);
          await untilAnswers(app, 404);
          await installation.kubectlRun(['delete', 'ingress', 'app']);
          await untilAnswers(renamed, 404);

          const errors = controller.log().filter(({ level }) => level === 'error');
          expect(errors).toEqual([]);
          process.kill(controller.pid, 'SIGTERM');
          expect(await controller.ended).toBe(0);
        });
      },
    );
  },
  ['1.37'],
);
