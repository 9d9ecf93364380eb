import { Refused, Retry } from '@haptic/core/contract';
import { controllerOf, type Workload } from '../preflight/installation.ts';
import { checkBuilds, type Build } from './builds.ts';
import { controllerPods, imageOf } from './controller-pods.ts';
import { getDeployment, keyOf, rolledOut, setImage } from './deployment.ts';
import { releaseFields } from './field-owner.ts';
import { checkSameSources, liveProblem, readLive, type LiveOptions } from './live-configuration.ts';

export interface PrepareOptions extends LiveOptions {
  /** The build of this program. */
  readonly build: Build;
}

export interface Preparation {
  readonly outcome: 'first-install' | 'current' | 'prepared' | 'recovery';
  readonly summary: string;
}

/**
 * Moves the controllers to the image of the incoming Deployment while they still have their old templates, so that no
 * old controller loads templates that need the new version.
 *
 * @throws Error if the release must not be applied
 */
export async function prepare(incoming: Workload, options: PrepareOptions): Promise<Preparation> {
  const { build, progress, signal } = options;
  const { name } = incoming.metadata;
  const container = controllerOf(incoming.spec.template.spec);
  const deployment = await getDeployment(incoming, options);
  if (deployment === undefined)
    return { outcome: 'first-install', summary: `nothing to prepare: there is no Deployment ${name}` };
  // Release field ownership first, in case an earlier run was killed right after patching the image.
  await releaseFields(keyOf(deployment), deployment, options);
  const hasImage = imageOf(deployment) === container.image;
  if (hasImage && (await isCurrent(deployment, options)))
    return { outcome: 'current', summary: 'nothing to prepare: no controller runs another build' };

  const live = await readLive(deployment, options);
  const problem = await liveProblem(live, options);
  checkSameSources(live, await readLive(deployment, options));
  if (problem !== undefined) {
    const summary = `the release replaces controllers and templates together, since the live configuration is invalid: ${problem}`;
    return { outcome: 'recovery', summary };
  }
  if (deployment.spec.paused)
    throw new Refused(`Deployment ${name} is paused; continue it: kubectl rollout resume deployment/${name}`);

  progress(`the live configuration is valid; controllers move to ${container.image}`);
  const patched = hasImage ? deployment : await setImage(deployment, container, options);
  progress('the new image stays if the preparation stops from here on; try again then, or roll back');
  const pods = await rolledOut(patched, options);
  await checkBuilds(pods, build, signal);
  checkSameSources(live, await readLive(deployment, options));
  return { outcome: 'prepared', summary: `all controllers run ${container.image}` };
}

/** Whether every running controller is known to have this build. @throws Refused if a pod with the new image has another build */
async function isCurrent(deployment: Workload, { api, build, signal }: PrepareOptions): Promise<boolean> {
  const pods = await controllerPods(api, deployment, signal);
  const updated = pods.filter(({ isOld }) => !isOld);
  try {
    await checkBuilds(updated, build, signal);
  } catch (error) {
    // The pod may be starting. It is asked again when it is available.
    if (error instanceof Retry) return false;
    throw error;
  }
  return updated.length === pods.length;
}
