import { canonicalJson, deepFreeze } from '@haptic/core/tools';
import {
  isJsonObject,
  readYaml,
  Refused,
  withNote,
  type JsonObject,
  type Provenance,
  type YamlDocument,
} from '@haptic/core/contract';
import type { RenderOutput } from '../templates/output.ts';
import type { Problems } from './problems.ts';
import { sameItems } from './same-declaration.ts';

interface Identified {
  readonly key: string;
  readonly resource: JsonObject;
  readonly provenance: Provenance;
}

function identify(value: unknown): { readonly key: string; readonly resource: JsonObject } | undefined {
  if (!isJsonObject(value)) return undefined;
  const { apiVersion, kind, metadata } = value;
  if (typeof apiVersion !== 'string' || typeof kind !== 'string') return undefined;
  if (!isJsonObject(metadata ?? null)) return undefined;
  const { name, namespace = '' } = metadata as JsonObject;
  if (typeof name !== 'string' || typeof namespace !== 'string') return undefined;
  return { key: canonicalJson([apiVersion, kind, namespace, name]), resource: deepFreeze(value) };
}

function parse(
  { name, text, provenance }: RenderOutput['k8sResources'][number],
  problems: Problems,
): readonly Identified[] {
  let documents: readonly YamlDocument[];
  try {
    documents = readYaml(name, text);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    for (const { where, message } of error.problems)
      problems.add(provenance, `resource "${name}" is no YAML: ${where}: ${message}`);
    return [];
  }
  return documents.flatMap((document): readonly Identified[] => {
    const identified = identify(document.value);
    if (identified !== undefined) return [{ ...identified, provenance }];
    const message = `resource "${name}" must have apiVersion, kind and metadata.name`;
    problems.add(provenance, withNote(message, document.locate(['metadata', 'name'])));
    return [];
  });
}

export interface BuiltResources {
  readonly declared: RenderOutput['k8sResources'];
  /** All objects in canonical order. */
  readonly all: readonly JsonObject[];
  /** The objects of each template, in order of declaration. */
  readonly byTemplate: ReadonlyMap<string, readonly JsonObject[]>;
}

/** Parses the Kubernetes objects that templates declare. */
export function buildResources(
  declared: RenderOutput['k8sResources'],
  memo: { resources: BuiltResources | undefined },
  problems: Problems,
): BuiltResources {
  const known = memo.resources;
  if (known && sameItems(known.declared, declared, (a, b) => a.name === b.name && a.text === b.text))
    return known;
  const { count } = problems;
  const found = new Map<string, Identified>();
  const byTemplate = new Map<string, readonly JsonObject[]>();
  for (const declaration of declared) {
    const made = parse(declaration, problems);
    byTemplate.set(declaration.name, Object.freeze(made.map(({ resource }) => resource)));
    for (const resource of made) {
      const first = found.get(resource.key);
      if (first === undefined) found.set(resource.key, resource);
      else problems.twice(`resource ${resource.key}`, first.provenance, resource.provenance);
    }
  }
  const all = [...found.values()].sort((a, b) => (a.key < b.key ? -1 : 1)).map(({ resource }) => resource);
  const built = { declared, all: Object.freeze(all), byTemplate };
  if (problems.count === count) memo.resources = built;
  return built;
}
