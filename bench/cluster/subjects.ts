import { dirname, join } from 'node:path';
import { missingFlags } from '../../cli/src/small-process.ts';
import type { Running } from '../../test/e2e/haptic-process.ts';
import { runtimeCommand } from '../../test/haproxy/runtime-command.ts';
import type { World } from '../../test/kube/e2e/world.ts';
import { counted } from '../../test/kube/scale/metrics.ts';
import { haproxyBinary } from '../../tools/haproxy/index.ts';
import { startTraefik, TRAEFIK_VERSION, traefikBinary } from './traefik.ts';

/** An ingress controller to measure. It serves on the port of the world. */
export interface Subject {
  readonly name: string;
  /** `spec.controller` of its IngressClass. */
  readonly classController: string;
  /** Does everything that does not count as the start of the controller. */
  prepare(world: World): Promise<() => Promise<Started>>;
}

export interface Started {
  readonly controller: Running;
  readonly haproxy?: { reloads(): Promise<number>; reload(): Promise<void> };
}

export function haptic(version: string): Subject {
  return {
    name: `HAPTIC, HAProxy ${version}`,
    classController: 'haproxy-haptic.org/ingress-controller',
    async prepare(world) {
      const haproxy = await haproxyBinary(version);
      await world.install({}, 'all');
      const pod = await world.startPod('haproxy-0', haproxy);
      const kubeconfig = await world.controllerKubeconfig();
      const nodeArgs = missingFlags('run', 'main.js', {
        execArgv: [],
        nodeOptions: process.env['NODE_OPTIONS'] ?? '',
      });
      const reload = async (): Promise<void> => {
        const answer = await runtimeCommand(join(dirname(pod.socketPath), 'master.sock'), 'reload');
        if (!answer.includes('Success=1')) throw new Error(`HAProxy did not reload: ${answer}`);
      };
      return async () => {
        const controller = await world.startController([pod], { haproxy, kubeconfig, nodeArgs });
        const reloads = (): Promise<number> => counted(controller, 'haptic_haproxy_reloads_total');
        return { controller, haproxy: { reloads, reload } };
      };
    },
  };
}

export const traefik: Subject = {
  name: `Traefik ${TRAEFIK_VERSION}`,
  classController: 'traefik.io/ingress-controller',
  async prepare({ kubeconfig, port }) {
    const binary = await traefikBinary();
    return async () => ({ controller: await startTraefik(binary, kubeconfig, port) });
  },
};
