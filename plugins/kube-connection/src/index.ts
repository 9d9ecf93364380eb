import { definePlugin, positiveMilliseconds, Refused } from '@haptic/core/contract';
import { Discovery, KUBE, KubeApi, loadKubeConfig } from '@haptic/kube';
import { z } from 'zod';

const options = z.strictObject({
  /** A kubeconfig file. Without one: the files of `KUBECONFIG`, else `~/.kube/config`, else the pod's service account. */
  kubeconfig: z.string().min(1).exactOptional(),
  /** The kubeconfig context; by default the current one. */
  context: z.string().min(1).exactOptional(),
  /** Namespace of the installation; that of the context or of the pod when absent. */
  namespace: z.string().min(1).exactOptional(),
  /** How often to ask the server which kinds it serves: milliseconds, or a text such as "10s". An unchanged answer has no body. */
  discoveryInterval: positiveMilliseconds.default(10_000),
});

/** The connection to the Kubernetes API, for the plugins that need one. */
export default definePlugin({
  name: 'kube-connection',
  apiVersion: 1,
  options,
  setup(context, { kubeconfig, context: kubeContext, namespace, discoveryInterval }) {
    const { log, clock, signal } = context;
    const config = loadKubeConfig({
      ...(kubeconfig !== undefined && { file: kubeconfig }),
      ...(kubeContext !== undefined && { context: kubeContext }),
    });
    const { server, contextName, userName, user } = config;
    const api = new KubeApi(config);
    context.onDispose(() => api.close());
    const home = namespace ?? api.namespace;
    if (home === undefined) {
      throw new Refused('the namespace of the installation is not known: set the option "namespace"');
    }
    log.info(
      {
        server,
        context: contextName,
        user: userName,
        ...(user.as && { impersonates: user.as }),
        namespace: home,
      },
      'uses this Kubernetes API server',
    );
    const discovery = new Discovery({ api, clock, log, interval: discoveryInterval });
    // An unreachable API server does not stop the start-up, so report it as a health problem.
    context.health('api server', () => discovery.problem && `${server}: ${discovery.problem}`);
    const listeners = new Set<() => void>();
    const changed = (): void => {
      for (const listener of listeners) listener();
    };
    context.provide(KUBE, {
      api,
      namespace: home,
      discovery,
      client: () => api.client(),
      onKindsChanged(listener) {
        listeners.add(listener);
        return () => void listeners.delete(listener);
      },
      async refreshKinds(refreshSignal) {
        if (await discovery.refresh(refreshSignal)) changed();
      },
    });
    const following = discovery.follow(changed, signal);
    context.onDispose(() => following);
  },
});
