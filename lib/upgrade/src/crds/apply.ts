import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readYaml, Refused, type KubeObject } from '@haptic/core/contract';
import { systemClock } from '@haptic/core/host';
import { compareVersions } from '@haptic/core/tools';
import { applyObject, FIELD_MANAGER, getObject, isApiError, type KubeApi, type Resource } from '@haptic/kube';
import { shippedChart } from '@haptic/presets/shipped-chart';
import { packageVersion } from '@haptic/presets/version';
import { foreignDefinition } from './foreign.ts';

export const definitionResource: Resource = {
  apiVersion: 'apiextensions.k8s.io/v1',
  resource: 'customresourcedefinitions',
  kind: 'CustomResourceDefinition',
  namespaced: false,
};

/** Annotation on a CRD: the HAPTIC version that applied it. */
const APPLIED_BY = 'haproxy-haptic.org/version';
const POLL_MS = 200;

export interface AppliedDefinition {
  readonly name: string;
  /** `kept`: the CRD was left alone because a newer release had applied it. */
  readonly outcome: 'created' | 'updated' | 'unchanged' | 'kept';
  readonly version: string;
}

export async function shippedDefinitions(): Promise<readonly KubeObject[]> {
  const folder = join(shippedChart, 'crds');
  const files = (await readdir(folder)).toSorted();
  const read = async (file: string): Promise<KubeObject> =>
    readYaml(file, await readFile(join(folder, file), 'utf8'))[0]!.value as KubeObject;
  return await Promise.all(files.map(read));
}

/** @throws Refused if the cluster has another program's definition under one of these names. Call it before any is applied. */
export async function refuseForeign(
  api: KubeApi,
  definitions: readonly KubeObject[],
  signal: AbortSignal,
): Promise<void> {
  const problems = [];
  for (const definition of definitions) {
    const live = await getObject(
      api,
      { resource: definitionResource, name: definition.metadata.name },
      { signal },
    );
    const problem = live && newerVersion(live) === undefined && foreignDefinition(live, definition);
    if (problem) problems.push(problem);
  }
  if (problems.length > 0) throw new Refused(problems);
}

function newerVersion({ metadata }: KubeObject): string | undefined {
  const version = metadata.annotations?.[APPLIED_BY] ?? '';
  return /^\d/.test(version) && compareVersions(version, packageVersion) > 0 ? version : undefined;
}

/**
 * Applies a CRD and waits until it is served. Never downgrades a CRD: all installations of a cluster share it, and the API server would
 * drop the newer fields from their configurations.
 */
export async function applyDefinition(
  api: KubeApi,
  definition: KubeObject,
  signal: AbortSignal,
): Promise<AppliedDefinition> {
  const { name } = definition.metadata;
  const key = { resource: definitionResource, name };
  const found = await getObject(api, key, { signal });
  const version = found && newerVersion(found);
  if (version !== undefined) return { name, outcome: 'kept', version };
  const problem = found && foreignDefinition(found, definition);
  if (problem !== undefined) throw new Refused([problem]);
  const before = found?.metadata;

  const metadata = {
    annotations: { [APPLIED_BY]: packageVersion },
    resourceVersion: before?.resourceVersion,
  };
  const options = { fieldManager: FIELD_MANAGER, force: true, signal };
  let live: KubeObject | undefined;
  try {
    live = await applyObject(api, key, { metadata, spec: definition['spec'] }, options);
  } catch (error) {
    if (isApiError(error, 409)) return await applyDefinition(api, definition, signal);
    throw error;
  }
  const change = live.metadata.generation === before?.generation ? 'unchanged' : 'updated';
  while (!isEstablished(live)) {
    await systemClock.sleep(POLL_MS, signal).catch(() => {
      throw new Error(`the API server does not serve ${name}; see its conditions`);
    });
    live = await getObject(api, key, { signal });
  }
  return { name, outcome: before === undefined ? 'created' : change, version: packageVersion };
}

function isEstablished(definition: KubeObject | undefined): boolean {
  const { conditions } = (definition?.['status'] ?? {}) as {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[] | null;
  };
  return conditions?.some(({ type, status }) => type === 'Established' && status === 'True') ?? false;
}
