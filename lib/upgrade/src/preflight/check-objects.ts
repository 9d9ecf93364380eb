import { Refused, type KubeObject, type Problem } from '@haptic/core/contract';
import type { Capabilities } from './capabilities.ts';
import { fieldProblems } from './schemas.ts';

/**
 * Checks the objects of a Helm release against the schemas of the cluster.
 *
 * @returns the objects that were not checked, because their kind is assumed to exist but has no available schema
 * @throws Refused with all problems
 */
export async function checkObjects(
  objects: readonly KubeObject[],
  cluster: Capabilities,
): Promise<readonly KubeObject[]> {
  const problems: Problem[] = [];
  const unchecked: KubeObject[] = [];
  for (const [apiVersion, ofVersion] of Map.groupBy(objects, (object) => object.apiVersion)) {
    const schemas = await cluster.schemas(apiVersion);
    for (const object of ofVersion) {
      const schema = schemas.find(({ kind }) => kind === object.kind);
      if (schema !== undefined) problems.push(...fieldProblems(object, schema));
      else if (cluster.isAssumed(apiVersion)) unchecked.push(object);
      else {
        const message = `${cluster.origin} has no kind ${object.kind} in ${apiVersion}; add its definition first`;
        problems.push({ where: `${object.kind} ${object.metadata.name}`, message });
      }
    }
  }
  if (problems.length > 0) throw new Refused(problems);
  return unchecked;
}
