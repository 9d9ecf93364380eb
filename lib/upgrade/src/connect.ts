import { KubeApi, loadKubeConfig } from '@haptic/kube';

export interface KubeconfigChoice {
  readonly kubeconfig?: string;
  readonly context?: string;
}

export function connect({ kubeconfig: file, context }: KubeconfigChoice): KubeApi & AsyncDisposable {
  const api = new KubeApi(loadKubeConfig({ ...(file && { file }), ...(context && { context }) }));
  return Object.assign(api, { [Symbol.asyncDispose]: () => api.close() });
}
