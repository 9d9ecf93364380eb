import { isJsonObject } from './merge-json.ts';

/** Another ingress controller has the same name, API group and prefix of annotations, with other meanings. */
export const GO_PROJECT = 'the Go project that is also called HAPTIC';

/** One message for a spec that has any of these fields of the Go project, in place of an error for each field. */
export function goFormProblem(spec: unknown, fields: readonly string[]): string | undefined {
  const found = isJsonObject(spec) ? fields.filter((field) => Object.hasOwn(spec, field)) : [];
  if (found.length === 0) return undefined;
  return `this is the form of ${GO_PROJECT} (it has ${found.join(', ')}). This program shares its names, but cannot read it; see docs/project/go-project.md`;
}
