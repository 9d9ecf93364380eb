import {
  formatPosition,
  isJsonObject,
  Refused,
  withNote,
  type JsonObject,
  type KubeObject,
  type ObjectProblem,
  type Position,
  type Problem,
  type YamlDocument,
  describeRef,
  refOf,
  type ObjectCheck,
  type ObjectChecks,
} from '@haptic/core/contract';
import type { Parsed } from '../files/tracked-file.ts';
import { isClusterScoped } from './kinds.ts';

/** A Kubernetes object and where it is written. */
export interface LocatedObject {
  readonly object: KubeObject;
  /** Group, kind, namespace and name: equal for all API versions of an object. */
  readonly identity: string;
  readonly position: Position;
  /** True if the written object was refused, and this one takes its place. */
  readonly isStandIn?: boolean;
}

/** The problems that an API server would report for an object. */
export type Admission = (object: KubeObject) => readonly ObjectProblem[];

export type StandIns = (object: KubeObject) => KubeObject | undefined;

type Path = readonly (string | number)[];

interface Reading {
  readonly document: YamlDocument;
  readonly admission: Admission;
  readonly problems: Problem[];
  readonly objects: Map<string, LocatedObject>;
  readonly refused: LocatedObject[];
}

function refuse({ document, problems }: Reading, path: Path, message: string): void {
  const position = document.locate(path);
  problems.push({
    where: formatPosition(position),
    message: withNote(message, position),
    excerpt: document.excerpt(position),
  });
}

export function identityOf({ apiVersion, kind, metadata }: KubeObject): string {
  const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  return [group, kind, metadata.namespace ?? '', metadata.name].join('\0');
}

/**
 * The object as the API server would store it: with the namespace `default` if it has none, and without a namespace if its kind
 * is cluster-scoped.
 */
function stored(object: KubeObject): KubeObject {
  const { namespace = 'default', ...metadata } = withTextAnnotations(object.metadata);
  const fields = object.kind === 'Secret' ? withEncodedData(object) : object;
  return { ...fields, metadata: isClusterScoped(object.kind) ? metadata : { ...metadata, namespace } };
}

/** Annotations such as `0` and `true` without quotes become texts, as Kustomize makes them. */
function withTextAnnotations(metadata: KubeObject['metadata']): KubeObject['metadata'] {
  const given: unknown = metadata.annotations;
  if (!isJsonObject(given) || Object.values(given).every((value) => typeof value === 'string'))
    return metadata;
  const texts = Object.entries(given).map(([name, value]) => [
    name,
    typeof value === 'string' ? value : value === null ? '' : JSON.stringify(value),
  ]);
  return { ...metadata, annotations: Object.fromEntries(texts) as Record<string, string> };
}

/** The texts in `stringData` of a Secret become base64 in `data`. */
function withEncodedData({ stringData, ...secret }: KubeObject): KubeObject {
  if (!isJsonObject(stringData)) return secret;
  const encoded = Object.entries(stringData).map(([key, text]) => {
    return [key, Buffer.from(typeof text === 'string' ? text : JSON.stringify(text)).toString('base64')];
  });
  const data = isJsonObject(secret['data']) ? secret['data'] : {};
  return { ...secret, data: { ...data, ...Object.fromEntries(encoded) } };
}

export function twiceProblem(first: LocatedObject, second: LocatedObject): Problem {
  return {
    where: formatPosition(second.position),
    message: `${describeRef(refOf(second.object))} is already defined at ${formatPosition(first.position)}`,
  };
}

const REQUIRED: readonly Path[] = [['apiVersion'], ['kind'], ['metadata', 'name']];

function textAt(value: JsonObject, path: Path): unknown {
  let current: unknown = value;
  for (const segment of path) current = isJsonObject(current) ? current[segment] : undefined;
  return current;
}

const isText = (value: unknown): boolean => typeof value === 'string' && value !== '';

function readObject(reading: Reading, value: JsonObject, path: Path): void {
  const { document, admission, problems, objects } = reading;
  const missing = REQUIRED.filter((field) => !isText(textAt(value, field)));
  if (missing.length > 0) {
    const names = missing.map((field) => field.join('.')).join(', ');
    refuse(
      reading,
      [...path, ...missing[0]!],
      `no Kubernetes object: ${names} ${missing.length > 1 ? 'are' : 'is'} missing or no text`,
    );
    return;
  }
  const namespace = textAt(value, ['metadata', 'namespace']);
  if (namespace !== undefined && !isText(namespace)) {
    refuse(reading, [...path, 'metadata', 'namespace'], 'metadata.namespace is no text');
    return;
  }
  const object = stored(value as unknown as KubeObject);
  const found = admission(object);
  for (const problem of found) {
    const field = problem.path.join('.');
    refuse(
      reading,
      [...path, ...problem.path],
      `${object.kind} ${object.metadata.name}: ${field}: ${problem.message}`,
    );
  }
  const located = { object, identity: identityOf(object), position: document.locate(path) };
  if (found.length > 0) return void reading.refused.push(located);
  const first = objects.get(located.identity);
  if (first === undefined) objects.set(located.identity, located);
  else problems.push(twiceProblem(first, located));
}

function readItems(reading: Reading, list: JsonObject, items: readonly unknown[], path: Path): void {
  const kind =
    typeof list['kind'] === 'string' && list['kind'] !== 'List'
      ? list['kind'].slice(0, -'List'.length)
      : undefined;
  for (const [index, item] of items.entries()) {
    // Items of a typed list need not repeat its apiVersion and kind.
    const typed =
      kind !== undefined && isJsonObject(item) ? { apiVersion: list['apiVersion'], kind, ...item } : item;
    readValue(reading, typed, [...path, 'items', index]);
  }
}

function readValue(reading: Reading, value: unknown, path: Path): void {
  if (!isJsonObject(value)) {
    refuse(reading, path, 'no Kubernetes object: expected a mapping');
    return;
  }
  const { apiVersion, kind, items } = value;
  // Skip kustomize's own files, which often lie beside the manifests.
  if (typeof apiVersion === 'string' && apiVersion.startsWith('kustomize.config.k8s.io/')) return;
  const isList = typeof kind === 'string' && kind.endsWith('List') && Array.isArray(items);
  if (isList) readItems(reading, value, items, path);
  else readObject(reading, value, path);
}

/**
 * Reads the Kubernetes objects of a file, with lists flattened. An invalid object does not affect the others. While the
 * file has errors, missing objects are kept from `before`, because the invalid part may be one of them.
 */
export function readObjects(
  documents: readonly (YamlDocument | Refused)[],
  admission: Admission,
  before: readonly LocatedObject[] = [],
  standInFor: StandIns = () => undefined,
): Parsed<readonly LocatedObject[]> {
  const problems: Problem[] = [];
  const objects = new Map<string, LocatedObject>();
  const refused: LocatedObject[] = [];
  for (const document of documents) {
    if (document instanceof Refused) problems.push(...document.problems);
    else readValue({ document, admission, problems, objects, refused }, document.value, []);
  }
  const missing = before.filter(({ identity }) => !objects.has(identity));
  if (problems.length > 0) for (const kept of missing) objects.set(kept.identity, kept);
  for (const located of refused) {
    const isServed = objects.has(located.identity) && !objects.get(located.identity)!.isStandIn;
    const object = isServed ? undefined : standInFor(located.object);
    if (object) objects.set(located.identity, { ...located, object, isStandIn: true });
  }
  return { value: [...objects.values()], problems, isSmaller: missing.length > 0 };
}

export class CheckRegistry implements ObjectChecks {
  readonly #checks: ObjectCheck[] = [];

  add(check: ObjectCheck): void {
    this.#checks.push(check);
  }

  problems(object: KubeObject): readonly ObjectProblem[] {
    return this.#of(object).flatMap((check) => check.problems(object));
  }

  readonly standIn: StandIns = (object) =>
    this.#of(object)
      .find((check) => check.standIn !== undefined)
      ?.standIn?.(object);

  #of(object: KubeObject): readonly ObjectCheck[] {
    return this.#checks.filter(
      ({ apiVersion, kind }) => apiVersion === object.apiVersion && kind === object.kind,
    );
  }
}
