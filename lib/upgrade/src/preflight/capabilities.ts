import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isJsonObject, readYaml, z, type KubeObject, type Log } from '@haptic/core/contract';
import { systemClock } from '@haptic/core/host';
import { Discovery, type KubeApi, type Resource } from '@haptic/kube';
import { objectsIn } from './objects-in.ts';
import { definedKinds, openApiKinds, type KindSchema } from './schemas.ts';

/** The kinds that the target cluster serves, and their schemas. */
export interface Capabilities {
  /** The address of the API server, or the folder. */
  readonly origin: string;
  readonly kubeVersion: string;
  readonly resources: readonly Omit<Resource, 'namespaced'>[];
  /** Whether the kinds of an API version are assumed to exist although no schema for them is available. */
  readonly isAssumed: (apiVersion: string) => boolean;
  /** The schemas of all kinds of an API version. @throws Error if they cannot be read */
  readonly schemas: (apiVersion: string) => Promise<readonly KindSchema[]>;
}

export async function clusterCapabilities(
  api: KubeApi,
  log: Log,
  signal: AbortSignal,
): Promise<Capabilities> {
  const discovery = new Discovery({ api, clock: systemClock, log });
  await discovery.refresh(signal);
  const version = z.object({ gitVersion: z.string() }).parse(await api.json({ path: '/version', signal }));
  const resources = discovery.resources;
  return {
    origin: api.server,
    kubeVersion: version.gitVersion,
    resources,
    isAssumed: () => false,
    async schemas(apiVersion) {
      if (!resources.some((served) => served.apiVersion === apiVersion)) return [];
      const path = `/openapi/v3/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}`;
      return openApiKinds(await api.json({ path, signal }), path);
    },
  };
}

/** Matches built-in API groups. CRD groups under `k8s.io`, such as `gateway.networking.k8s.io`, have one more DNS label. */
const BUILT_IN = /^(?:v1$|[a-z]+\/|(?:[a-z]+|rbac\.authorization|flowcontrol\.apiserver)\.k8s\.io\/)/;

/** Describes a cluster without contacting one: Kubernetes' built-in kinds, plus the CRDs and OpenAPI documents in `folder`. */
export async function folderCapabilities(folder: string, kubeVersion: string): Promise<Capabilities> {
  const definitions: KubeObject[] = [];
  const schemas: KindSchema[] = [];
  for (const name of await readdir(folder, { recursive: true })) {
    if (!/\.(?:ya?ml|json)$/i.test(name)) continue;
    const file = join(folder, name);
    for (const object of await readObjects(file)) {
      if (isDefinition(object)) definitions.push(object);
      // A document without `kind` is read as OpenAPI. Other objects, which CRD bundles often include, are skipped.
      else if (object.kind === '') schemas.push(...openApiKinds(object, file));
    }
  }
  const builtIn: Capabilities = {
    origin: folder,
    kubeVersion,
    resources: [],
    isAssumed: (apiVersion) => BUILT_IN.test(apiVersion),
    schemas: (apiVersion) => Promise.resolve(schemas.filter((of) => of.apiVersion === apiVersion)),
  };
  return withDefinitions(builtIn, definitions);
}

async function readObjects(file: string): Promise<readonly KubeObject[]> {
  const bytes = await readFile(file);
  // PowerShell redirects output as UTF-16 with a byte order mark.
  const text = new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : 'utf-8').decode(bytes);
  const documents = readYaml(file, text).map(({ value }) => value);
  if (!documents.some(isJsonObject)) throw new Error(`${file} has no object; did its export fail?`);
  return documents.flatMap(objectsIn);
}

export const isDefinition = ({ kind }: KubeObject): boolean => kind === 'CustomResourceDefinition';

/** The cluster's capabilities after applying these CRDs, which replace all known schemas of their API versions. */
export function withDefinitions(cluster: Capabilities, definitions: readonly KubeObject[]): Capabilities {
  const kinds = definitions.flatMap(definedKinds);
  const byVersion = Map.groupBy(kinds, ({ apiVersion }) => apiVersion);
  return {
    ...cluster,
    resources: [...cluster.resources, ...kinds],
    schemas: async (apiVersion) => byVersion.get(apiVersion) ?? (await cluster.schemas(apiVersion)),
  };
}
