import * as library from '@kubernetes/client-node';
import type { Credentials } from './kubeconfig/credentials.ts';

/** The library `@kubernetes/client-node` with the host's server, identity and connections. */
export interface LibraryClient {
  /** For `makeApiClient(library.CoreV1Api)`, `Watch` and `Log`. */
  readonly kubeConfig: library.KubeConfig;
  readonly objects: library.KubernetesObjectApi;
  /** The module itself, so that a plugin needs no copy of it. */
  readonly library: typeof library;
}

interface Connection {
  readonly server: string;
  readonly namespace: string | undefined;
  credentials(): Promise<Credentials>;
}

/** The library's own reader of kubeconfigs differs from kubectl, so this one holds no credentials and asks the host for each request. */
class HostKubeConfig extends library.KubeConfig {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    super();
    const { server, namespace } = connection;
    const name = 'haptic';
    this.#connection = connection;
    this.loadFromOptions({
      clusters: [{ name, server }],
      users: [{ name }],
      contexts: [{ name, cluster: name, user: name, namespace }],
      currentContext: name,
    });
  }

  override async applySecurityAuthentication(request: library.RequestContext): Promise<void> {
    const { headers, dispatcher } = await this.#connection.credentials();
    const { origin } = new URL(this.#connection.server);
    // Set below `fetch`, which would join repeated headers such as Impersonate-Group. It also follows redirects, so the origin is checked.
    request.setDispatcher(
      dispatcher.compose((dispatch) => (options, handler) => {
        if (new URL(options.origin ?? origin).origin !== origin)
          throw new Error(
            `refused a request to ${String(options.origin)}: the credentials are for ${origin}`,
          );
        return dispatch({ ...options, headers: { ...(options.headers as object), ...headers } }, handler);
      }),
    );
  }

  override applyToHTTPSOptions(): Promise<void> {
    return Promise.reject(
      new Error(
        "the library's exec, attach and port-forward cannot use the host's connection; see KubeApi.portForward",
      ),
    );
  }
}

export function libraryClient(connection: Connection): LibraryClient {
  const kubeConfig = new HostKubeConfig(connection);
  return { kubeConfig, objects: library.KubernetesObjectApi.makeApiClient(kubeConfig), library };
}
