import { LineCounter, parseDocument } from 'yaml';
import { z } from 'zod';

/** client-go reads `null` and an empty text as an absent field. */
const text = z
  .string()
  .nullish()
  .transform((value) => value || undefined);
const flag = z
  .boolean()
  .nullish()
  .transform((value) => value ?? false);
/** PEM text, encoded as base64. */
const pem = text.transform((value, context) => {
  const encoded = value?.replace(/[\r\n]/g, '');
  if (encoded === undefined) return undefined;
  if (z.base64().safeParse(encoded).success) return Buffer.from(encoded, 'base64').toString();
  context.addIssue({ code: 'custom', message: 'expected base64' });
  return z.NEVER;
});

function list<T extends z.ZodType>(item: T) {
  return z
    .array(item)
    .nullish()
    .transform((items) => items ?? []);
}

const cluster = z.object({
  server: text,
  'tls-server-name': text,
  'insecure-skip-tls-verify': flag,
  'certificate-authority': text,
  'certificate-authority-data': pem,
  'proxy-url': text,
  extensions: list(z.object({ name: z.string(), extension: z.unknown() })),
});

const execPlugin = z.object({
  command: text,
  args: list(z.string()),
  env: list(z.object({ name: z.string(), value: z.string().default('') })),
  apiVersion: text,
  provideClusterInfo: flag,
  interactiveMode: text,
});

const user = z.object({
  'client-certificate': text,
  'client-certificate-data': pem,
  'client-key': text,
  'client-key-data': pem,
  token: text,
  tokenFile: text,
  as: text,
  'as-uid': text,
  'as-groups': list(z.string()),
  'as-user-extra': z
    .record(z.string(), list(z.string()))
    .nullish()
    .transform((extra) => extra ?? {}),
  username: text,
  password: text,
  'auth-provider': z
    .object({ name: z.string(), config: z.record(z.string(), z.string()).nullish() })
    .nullish(),
  exec: execPlugin.nullish(),
});

const context = z.object({ cluster: text, user: text, namespace: text });

export type Cluster = z.output<typeof cluster>;
export type User = z.output<typeof user>;
export type ExecPlugin = z.output<typeof execPlugin>;

const kubeconfigFile = z.object({
  'current-context': text,
  clusters: list(z.object({ name: z.string(), cluster: cluster.nullish() })),
  users: list(z.object({ name: z.string(), user: user.nullish() })),
  contexts: list(z.object({ name: z.string(), context: context.nullish() })),
});

/** The user that client-go assumes for an entry without content, and for a missing entry. */
export const anonymous: User = user.parse({});

/** The entries of one kubeconfig, or of several that were merged. */
export interface Entries {
  readonly currentContext: string | undefined;
  readonly clusters: ReadonlyMap<string, Cluster>;
  readonly users: ReadonlyMap<string, User>;
  readonly contexts: ReadonlyMap<string, z.output<typeof context>>;
}

/** @throws Error with the position of the fault, but without the text there: it may be a secret. */
export function parseKubeConfig(source: string): Entries {
  const lines = new LineCounter();
  const document = parseDocument(source, { version: '1.1', prettyErrors: false, lineCounter: lines });
  const [error] = document.errors;
  if (error !== undefined)
    throw new Error(`no YAML: line ${lines.linePos(error.pos[0]).line}: ${error.code}`);
  const parsed = kubeconfigFile.safeParse(document.toJS() ?? {});
  if (!parsed.success) {
    throw new Error(
      parsed.error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`).join('; '),
    );
  }
  const { clusters, users, contexts, 'current-context': currentContext } = parsed.data;
  return {
    currentContext,
    clusters: byName('clusters', clusters, (entry) => entry.cluster ?? cluster.parse({})),
    users: byName('users', users, (entry) => entry.user ?? anonymous),
    contexts: byName('contexts', contexts, (entry) => entry.context ?? context.parse({})),
  };
}

function byName<E extends { readonly name: string }, T>(
  where: string,
  entries: readonly E[],
  content: (entry: E) => T,
): ReadonlyMap<string, T> {
  const found = new Map<string, T>();
  for (const entry of entries) {
    if (found.has(entry.name)) throw new Error(`${where}: the name "${entry.name}" is there twice`);
    found.set(entry.name, content(entry));
  }
  return found;
}

/** As client-go: the first file that has an entry wins, with the whole entry. */
export function mergeEntries(files: readonly Entries[]): Entries {
  const lastFirst = files.toReversed();
  return {
    currentContext: files.map(({ currentContext }) => currentContext).find((name) => name !== undefined),
    clusters: new Map(lastFirst.flatMap(({ clusters }) => [...clusters])),
    users: new Map(lastFirst.flatMap(({ users }) => [...users])),
    contexts: new Map(lastFirst.flatMap(({ contexts }) => [...contexts])),
  };
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** One context of a kubeconfig with its cluster and user. */
export interface KubeConfig {
  /** URL without a trailing slash. */
  readonly server: string;
  readonly contextName: string;
  readonly namespace: string | undefined;
  readonly cluster: Cluster;
  readonly userName: string;
  readonly user: User;
  /** Environment variables, for proxy settings and exec credential plugins. */
  readonly environment: Environment;
}
