import type { KubeObject } from '@haptic/core/contract';
import { up, type Up } from '../e2e/haptic-process.ts';
import { renameIntoPlace } from '../e2e/site.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { asYaml, kubeObject } from '../support/objects.ts';

/** Runs `haptic up` on a folder with these objects. */
export async function serveFolder(
  haproxy: string,
  objects: readonly KubeObject[],
  settings: object = {},
): Promise<Up> {
  const [dir, config] = [await tempDir(), await tempDir()];
  const own = kubeObject('haproxy-haptic.org/v1alpha1', 'HAProxyTemplateConfig', 'own', {
    spec: { settings },
  });
  await renameIntoPlace(dir, 'all.yaml', asYaml(objects));
  await renameIntoPlace(config, 'config.yaml', asYaml([own]));
  return up({ haproxy, resources: [dir], args: [`--config=${config}`] });
}
