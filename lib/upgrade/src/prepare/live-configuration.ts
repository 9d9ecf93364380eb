import { Held, Refused, Retry, type KubeObject, type RejectionReason } from '@haptic/core/contract';
import { getObject } from '@haptic/kube';
import {
  libraryRefs,
  readInstallation,
  type Installation,
  type Workload,
} from '../preflight/installation.ts';
import { passLoadGate, type GateOptions } from '../preflight/load-gate.ts';
import type { DeploymentOptions } from './deployment.ts';

export interface LiveOptions extends DeploymentOptions {
  readonly gate: Omit<GateOptions, 'skipValidators' | 'signal'>;
}

export function readLive(deployment: Workload, { api, signal }: DeploymentOptions): Promise<Installation> {
  const { namespace } = deployment.metadata;
  return readInstallation(deployment, (resource, name) =>
    getObject(api, { resource, namespace, name }, { signal }),
  );
}

/** Why this version's controllers could not start on the live configuration, if so. @throws Error if the check is inconclusive */
export async function liveProblem(
  live: Installation,
  { gate, progress, signal }: LiveOptions,
): Promise<string | undefined> {
  const refs = libraryRefs(live.config);
  try {
    const { skippedValidators } = await passLoadGate(live, {
      ...gate,
      skipValidators: 'unreachable',
      signal,
    });
    for (const name of skippedValidators)
      progress(`validator ${name} of the live configuration does not run here: skipped`);
  } catch (error) {
    // More problems than missing libraries means that a library has another revision than the config pins: an update is under way.
    if (error instanceof Held && error.problems.length > refs.length - live.libraries.length)
      throw new Retry(
        `the live configuration is in the middle of a change; finish it or roll it back:\n${error.message}`,
      );
    if (error instanceof Refused) return error.message;
    throw error;
  }
  return publishedRefusal(live.config!);
}

const VERDICTS: readonly RejectionReason[] = ['HAProxyValidationFailed', 'LoadGateFailed'];

/** The refusal in the config's status. It reveals a configuration that passes its tests but fails on the live objects. */
function publishedRefusal({ metadata, status }: KubeObject): string | undefined {
  const { conditions = [] } = (status ?? {}) as {
    readonly conditions?: readonly {
      readonly reason: RejectionReason;
      readonly message: string;
      readonly observedGeneration: number;
    }[];
  };
  return conditions.find(
    ({ reason, observedGeneration }) =>
      VERDICTS.includes(reason) && observedGeneration === metadata.generation,
  )?.message;
}

/** @throws Retry if an object was changed, replaced, created or deleted */
export function checkSameSources(before: Installation, after: Installation): void {
  const [old, current] = [versionsOf(before), versionsOf(after)];
  const changed = [...new Set([...old.keys(), ...current.keys()])].filter(
    (name) => old.get(name) !== current.get(name),
  );
  if (changed.length > 0) throw new Retry(`${changed.join(', ')} changed during the preparation; try again`);
}

function versionsOf({ config, libraries, host }: Installation): ReadonlyMap<string, string> {
  const objects = [config, ...libraries, host].filter((object) => object !== undefined);
  return new Map(
    objects.map(({ kind, metadata: { name, uid, generation, resourceVersion } }) => [
      `${kind} ${name}`,
      // Fall back to the resourceVersion for a ConfigMap, which has no generation.
      `${uid} ${generation ?? resourceVersion}`,
    ]),
  );
}
