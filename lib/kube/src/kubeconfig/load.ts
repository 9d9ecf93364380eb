import { existsSync, readFileSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { Refused } from '@haptic/core/contract';
import {
  anonymous,
  mergeEntries,
  parseKubeConfig,
  type Entries,
  type Environment,
  type KubeConfig,
  type ExecPlugin,
  type User,
} from './file.ts';
import { proxyOf } from './proxy.ts';
import { tlsOf } from './tls.ts';

export type { KubeConfig };

export interface KubeConfigOptions {
  /** A kubeconfig file. Without one: the files of `KUBECONFIG`, else `~/.kube/config`, else the pod's service account. */
  readonly file?: string;
  readonly text?: string;
  /** The current context when absent. */
  readonly context?: string;
  readonly environment?: Environment;
  /** Folder of a pod's service account. */
  readonly serviceAccount?: string;
}

const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';

/**
 * Finds the API server and the credentials by the rules of client-go, so that kubectl in the same environment talks to the same
 * server. One difference: without any configuration kubectl tries http://localhost:8080, and this function refuses.
 *
 * @throws Refused when there is no usable configuration, naming the files. Never quotes their text.
 */
export function loadKubeConfig(options: KubeConfigOptions = {}): KubeConfig {
  const environment = options.environment ?? process.env;
  const files = options.file === undefined ? defaultFiles(environment) : [options.file];
  const source = options.text === undefined ? files.join(', ') : 'the given text';
  const folder = options.serviceAccount ?? SERVICE_ACCOUNT;
  // In a pod, tolerate an unreadable ~/.kube/config: the home folder may belong to another user.
  const mayBeClosed = !environment['KUBECONFIG'] && existsSync(join(folder, 'token'));
  const skipped = options.file === undefined ? ['ENOENT', ...(mayBeClosed ? ['EACCES', 'ENOTDIR'] : [])] : [];
  try {
    const entries =
      options.text === undefined
        ? mergeEntries(files.flatMap((file) => readEntries(file, skipped)))
        : parseKubeConfig(options.text);
    const contextName = options.context ?? entries.currentContext;
    if (contextName !== undefined) return selected(entries, contextName, environment);
    const own = options.text === undefined ? inCluster(environment, folder) : undefined;
    if (own !== undefined) return own;
    const missing = options.text === undefined && files.every((file) => !existsSync(file));
    throw new Error(
      missing ? 'there is no such file' : `no current context, only ${listed(entries.contexts)}`,
    );
  } catch (error) {
    throw new Refused(`kubeconfig from ${source}: ${(error as Error).message}`);
  }
}

function defaultFiles(environment: Environment): readonly string[] {
  const listedFiles = (environment['KUBECONFIG'] ?? '').split(delimiter).filter((file) => file !== '');
  return environment['KUBECONFIG']
    ? [...new Set(listedFiles)]
    : [join(environment['HOME'] ?? '', '.kube', 'config')];
}

/** @param skipped Codes of errors for which a file counts as missing. */
function readEntries(file: string, skipped: readonly string[]): readonly Entries[] {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    if (skipped.includes((error as NodeJS.ErrnoException).code ?? '')) return [];
    throw error;
  }
  return [withAbsolutePaths(parseKubeConfig(text), resolve(dirname(file)))];
}

/** Paths are relative to the file that has them; a command without a slash is looked up in PATH. */
function withAbsolutePaths(entries: Entries, folder: string): Entries {
  const absolute = (path: string | undefined): string | undefined => path && resolve(folder, path);
  for (const cluster of entries.clusters.values()) {
    cluster['certificate-authority'] = absolute(cluster['certificate-authority']);
  }
  for (const user of entries.users.values()) {
    for (const field of ['client-certificate', 'client-key', 'tokenFile'] as const) {
      user[field] = absolute(user[field]);
    }
    if (user.exec?.command?.includes('/')) user.exec.command = absolute(user.exec.command);
  }
  return entries;
}

function selected(entries: Entries, contextName: string, environment: Environment): KubeConfig {
  const context = entries.contexts.get(contextName);
  if (context === undefined) throw new Error(`no context "${contextName}", only ${listed(entries.contexts)}`);
  const cluster = entries.clusters.get(context.cluster ?? '');
  if (cluster?.server === undefined) {
    throw new Error(
      `context "${contextName}" needs a cluster with a server, and "${context.cluster ?? ''}" is none`,
    );
  }
  const config: KubeConfig = {
    server: serverUrl(cluster.server),
    contextName,
    namespace: context.namespace,
    cluster,
    userName: context.user ?? '',
    user: entries.users.get(context.user ?? '') ?? anonymous,
    environment,
  };
  assertUsable(config);
  return config;
}

function listed(entries: ReadonlyMap<string, unknown>): string {
  return [...entries.keys()].join(', ') || 'none';
}

/** Normalises the server's URL. Without a scheme, plain http is assumed. */
function serverUrl(server: string): string {
  const url = new URL(/^https?:\/\//i.test(server) ? server : `http://${server}`);
  // Strips credentials, because logs show this URL.
  [url.username, url.password, url.search, url.hash] = ['', '', '', ''];
  return url.href.replace(/\/+$/, '');
}

/** Undefined outside of a pod that has a service account. */
function inCluster(environment: Environment, folder: string): KubeConfig | undefined {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port, POD_NAMESPACE } = environment;
  const tokenFile = join(folder, 'token');
  if (!host || !port || !existsSync(tokenFile)) return undefined;
  const [authority, namespace] = [join(folder, 'ca.crt'), join(folder, 'namespace')];
  const entries = parseKubeConfig(
    JSON.stringify({
      clusters: [
        {
          name: 'in-cluster',
          cluster: {
            server: `https://${host.includes(':') ? `[${host}]` : host}:${port}`,
            'certificate-authority': existsSync(authority) ? authority : undefined,
          },
        },
      ],
      users: [{ name: 'service account', user: { tokenFile } }],
      contexts: [
        {
          name: 'in-cluster',
          context: {
            cluster: 'in-cluster',
            user: 'service account',
            namespace:
              POD_NAMESPACE || (existsSync(namespace) ? readFileSync(namespace, 'utf8').trim() : undefined),
          },
        },
      ],
    }),
  );
  return selected(entries, 'in-cluster', environment);
}

/** API versions of exec plugins that client-go knows. */
const EXEC_VERSIONS = ['client.authentication.k8s.io/v1', 'client.authentication.k8s.io/v1beta1'];

/** @throws Error for every combination of fields that client-go refuses, and for files that cannot be read. */
function assertUsable(config: KubeConfig): void {
  const { cluster, user } = config;
  const problems = [
    both(cluster, 'certificate-authority', 'certificate-authority-data'),
    cluster['insecure-skip-tls-verify'] &&
      (cluster['certificate-authority'] ?? cluster['certificate-authority-data']) !== undefined &&
      'insecure-skip-tls-verify does not go with a certificate authority',
    ...userProblems(user),
    ...(user.exec ? execProblems(user.exec) : []),
  ].filter((problem) => typeof problem === 'string');
  if (problems.length > 0) throw new Error(`context "${config.contextName}": ${problems.join('; ')}`);
  proxyOf(config);
  tlsOf(config);
}

function userProblems(user: User): readonly (string | false)[] {
  const certificate = user['client-certificate'] ?? user['client-certificate-data'];
  const key = user['client-key'] ?? user['client-key-data'];
  const hasPassword = (user.username ?? user.password) !== undefined;
  const impersonates = user['as-uid'] ?? [...user['as-groups'], ...Object.keys(user['as-user-extra'])][0];
  return [
    both(user, 'client-certificate', 'client-certificate-data'),
    certificate !== undefined && both(user, 'client-key', 'client-key-data'),
    certificate !== undefined &&
      key === undefined &&
      'a client certificate needs client-key or client-key-data',
    hasPassword &&
      (user.token ?? user.tokenFile) !== undefined &&
      'a token does not go with username and password',
    user.token === undefined &&
      user.tokenFile !== undefined &&
      !existsSync(user.tokenFile) &&
      `tokenFile: there is no ${user.tokenFile}`,
    impersonates !== undefined && user.as === undefined && 'as-uid, as-groups and as-user-extra need "as"',
    Boolean(user.exec && user['auth-provider']) && 'exec does not go with auth-provider',
    Boolean(user['auth-provider']) &&
      user['auth-provider']?.name !== 'oidc' &&
      `auth-provider "${user['auth-provider']?.name}" is not supported, use an exec plugin`,
  ];
}

function execProblems({
  command,
  apiVersion = '',
  interactiveMode,
}: ExecPlugin): readonly (string | false)[] {
  const needsMode = apiVersion === EXEC_VERSIONS[0];
  return [
    command === undefined && 'exec needs a command',
    !EXEC_VERSIONS.includes(apiVersion) &&
      `exec.apiVersion "${apiVersion}" is none of ${EXEC_VERSIONS.join(', ')}`,
    (interactiveMode !== undefined || needsMode) &&
      !['Never', 'IfAvailable', 'Always'].includes(interactiveMode ?? '') &&
      `exec.interactiveMode "${interactiveMode ?? ''}" is none of Never, IfAvailable, Always`,
  ];
}

function both<T extends object>(entry: T, one: keyof T & string, other: keyof T & string): string | false {
  return entry[one] !== undefined && entry[other] !== undefined && `${one} does not go with ${other}`;
}
