import { dirname, join } from 'node:path';
import type { Running } from '../../../test/e2e/haptic-process.ts';
import { freePort } from '../../../test/haproxy/free-port.ts';
import { runtimeCommand } from '../../../test/haproxy/runtime-command.ts';
import { configObject, libraryObject, testsOf } from '../../../test/support/config-objects.ts';
import type { Installation } from '../../../test/support/installation.ts';
import { counted } from '../../../test/kube/scale/metrics.ts';
import { installedCommand } from '../../../test/program/index.ts';
import { haproxyBinary } from '../../haproxy/index.ts';
import { startTraefik, TRAEFIK_VERSION, traefikBinary } from './traefik.ts';

/** An ingress controller to measure. It serves on the port of the world. */
export interface Subject {
  readonly name: string;
  /** `spec.controller` of its IngressClass. */
  readonly classController: string;
  /** Does everything that does not count as the start of the controller. */
  prepare(installation: Installation): Promise<() => Promise<Started>>;
}

export interface Started {
  readonly controller: Running;
  readonly haproxy?: { reloads(): Promise<number>; reload(): Promise<void> };
}

/** The default libraries of the chart. They run with their validation tests. */
const LIBRARIES =
  'base features features-access features-backends features-http ingress ssl annotations'.split(' ');

async function install(installation: Installation, more: object = {}): Promise<void> {
  const libraries = LIBRARIES.map((name) => libraryObject(installation.namespace, name, testsOf(name)));
  const settings = {
    listeners: { i80: { bind: `127.0.0.1:${installation.port}` } },
    ssl: {
      listeners: { 'i80-tls': { bind: `127.0.0.1:${await freePort()}` } },
      redirect: { enabled: false },
    },
    ...more,
  };
  await installation.install();
  await installation.apply(...libraries, configObject(installation.namespace, libraries, { settings }));
}

interface Additions {
  readonly nodeArgs?: readonly string[];
  readonly plugins?: readonly object[];
  readonly settings?: object;
}

export function haptic(version: string, { settings, ...additions }: Additions = {}): Subject {
  return {
    name: `HAPTIC, HAProxy ${version}`,
    classController: 'haproxy-haptic.org/ingress-controller',
    async prepare(installation) {
      const haproxy = await haproxyBinary(version);
      await install(installation, settings);
      const pod = await installation.startPod('haproxy-0', haproxy, { haptic: installedCommand });
      const kubeconfig = await installation.controllerKubeconfig();
      const reload = async (): Promise<void> => {
        const answer = await runtimeCommand(join(dirname(pod.socketPath), 'master.sock'), 'reload');
        if (!answer.includes('Success=1')) throw new Error(`HAProxy did not reload: ${answer}`);
      };
      return async () => {
        const controller = await installation.startController([pod], {
          haproxy,
          kubeconfig,
          haptic: installedCommand,
          ...additions,
        });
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
