import { readFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import {
  isJsonObject,
  mergeJson,
  OBJECT_CHECKS,
  readDocuments,
  readYaml,
  Refused,
  type JsonObject,
  type KubeObject,
  type Problem,
  type YamlDocument,
} from '@haptic/core/contract';
import type { Controller } from '@haptic/core/runtime';
import { canonicalJson } from '@haptic/core/tools';
import { listFiles, readObjects, type Admission, type CheckRegistry } from '@haptic/source-file/reading';
import { at, objectAt, textAt } from '../fields.ts';
import { installationsIn } from '../installation/find.ts';
import { Inventory, RESOURCES } from '../inventory.ts';
import { chartObjects } from './chart-objects.ts';
import { Kustomizations, type File } from './kustomize.ts';
import { releaseIn, releaseOf, type Release, type Sources } from './releases.ts';
import type { Variables } from './variables.ts';

const KINDS = Object.keys(RESOURCES);
/** Parsing is slow, and most files of a repository have none of these words. */
const MAY_MATTER = new RegExp(
  `kind["']?\\s*:\\s*["']?(?:${KINDS.join('|')}|List|Kustomization)|nginx|haproxy|^(?:controller|tcp|udp|defaultBackend):`,
  'm',
);
/** Text whose loss may cost an Ingress or a setting. */
const MATTERS = /kind["']?\s*:\s*["']?Ingress\b|ingress-nginx|ingress\.kubernetes\.io\//;
const OF_DIALECT =
  /(?:ingress\.kubernetes\.io|haproxy\.org|haproxy-ingress\.github\.io)\/(?!is-default-class)/;
const TEMPLATE = /^\s*\{\{|[:-] +["']?\{\{|\{\{-? *(?:\.|include |if |range )/m;

/**
 * Reads the manifests and Helm values of folders, as GitOps repositories have them. What cannot be read is noted in `unread`.
 * @throws Refused if a folder does not exist
 */
export async function readFolders(
  { host }: Controller,
  folders: readonly string[],
  variables: Variables,
  { readsValues, signal }: { readonly readsValues: boolean; readonly signal: AbortSignal },
): Promise<Inventory> {
  const inventory = new Inventory();
  const { files, texts } = await readFiles(folders, variables, inventory, signal);
  const kustomizations = new Kustomizations(files);
  const checks = host.use(OBJECT_CHECKS) as CheckRegistry;
  const origins = new Origins(inventory);
  const others: (readonly [File, JsonObject])[] = [];
  for (const file of files) {
    const placed = kustomizations.placed(file);
    for (const one of placed)
      if (!(one instanceof Refused) && !isWanted(one) && isJsonObject(one.value))
        others.push([file, one.value]);
    for (const object of objectsOf({ ...file, documents: placed }, (one) => checks.problems(one), inventory))
      origins.add(object, file.path);
  }
  const used = new Set<string>();
  const sources = sourcesOf(inventory, texts, used);
  kustomizations.generate(inventory, sources.file);
  // Files of values come last, because a release may have taken them.
  const isValues = (document: JsonObject): boolean => !('kind' in document || 'helmCharts' in document);
  for (const [{ path }, document] of others.toSorted(
    ([, a], [, b]) => Number(isValues(a)) - Number(isValues(b)),
  )) {
    if (isValues(document) && used.has(path) && installationsIn(inventory).length > 0) continue;
    try {
      const release = releaseIn(document, path, sources);
      if (release && readsValues) addRelease(release, path, origins, inventory);
      else if (!release && OF_DIALECT.test(JSON.stringify(document)))
        inventory.skip(
          path,
          'it has annotations outside an Ingress; render it with helm or kustomize',
          false,
        );
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      inventory.skip(path, `its Helm values cannot be read: ${error.problems[0]?.message}`, true);
    }
  }
  return inventory;
}

/**
 * Adds the objects that the chart of ingress-nginx makes of these files; a later one wins.
 * @returns Their ConfigMap, as `namespace/name`
 * @throws Refused
 */
export async function readValues(
  paths: readonly string[],
  variables: Variables,
  inventory: Inventory,
): Promise<string> {
  const layers: JsonObject[] = [];
  let wrapper: Release | undefined;
  for (const path of paths) {
    const text = await readFile(path, 'utf8').catch((error: Error) => {
      throw new Refused([{ where: path, message: `--controller-values: ${error.message}` }]);
    });
    const documents = readYaml(path, variables.fill(text)).flatMap(({ value }) => value ?? []);
    const [wrapped] = documents.flatMap((one) =>
      isJsonObject(one) && 'kind' in one
        ? (releaseIn(one, path, sourcesOf(inventory, new Map(), new Set())) ?? [])
        : [],
    );
    const [first = {}] = documents;
    if (wrapped === undefined && (!isJsonObject(first) || 'kind' in first || documents.length > 1))
      throw new Refused([
        { where: path, message: 'expected the values of ingress-nginx, or a release with them' },
      ]);
    if (wrapped && wrapped.missing.length > 0 && paths.length === 1)
      inventory.skip(
        path,
        `it takes further values from ${wrapped.missing.join(', ')}; name those, too`,
        true,
      );
    wrapper ??= wrapped;
    layers.push(
      wrapped?.values ??
        (at(first, 'ingress-nginx') ? objectAt(first, 'ingress-nginx') : (first as JsonObject)),
    );
  }
  const values = layers.reduce(mergeJson);
  const objects = chartObjects(wrapper ? { ...wrapper, values } : releaseOf(values));
  for (const object of objects) inventory.add(object);
  const { namespace, name } = objects.find(
    (one) => one.kind === 'ConfigMap' && one.metadata.name.endsWith('-controller'),
  )!.metadata;
  return `${namespace}/${name}`;
}

async function readFiles(
  folders: readonly string[],
  variables: Variables,
  inventory: Inventory,
  signal: AbortSignal,
): Promise<{ readonly files: readonly File[]; readonly texts: ReadonlyMap<string, string> }> {
  const listing = await listFiles(
    folders.map((path) => ({ kind: 'folder', path })),
    () => undefined,
  );
  if (listing.broken.size > 0)
    throw new Refused([...listing.broken].map(([where, message]) => ({ where, message })));
  for (const [path, reason] of listing.ignored)
    inventory.skip(path, reason, reason.startsWith('cannot') || /ingress/i.test(basename(path)));
  const files: File[] = [];
  const texts = new Map<string, string>();
  // Of the files of a chart's values, the plain one comes first.
  const paths = [...listing.files.keys()].toSorted((a, b) => Number(isOverlay(a)) - Number(isOverlay(b)));
  for (const path of paths) {
    signal.throwIfAborted();
    const text = await readFile(path, 'utf8').catch((error: Error) => {
      inventory.skip(path, error.message, true);
      return '';
    });
    if (!MAY_MATTER.test(text)) continue;
    texts.set(path, variables.fill(text));
    files.push({ path, text, documents: [...readDocuments(path, texts.get(path)!)] });
  }
  return { files, texts };
}

const isOverlay = (path: string): boolean => /values[-._]\w+\.ya?ml$|\/overlays\//.test(path);

function isWanted({ value }: YamlDocument): boolean {
  const kind = textAt(value, 'kind').replace(/List$/, '');
  const group = textAt(value, 'apiVersion').replace(/\/?v\w+$/, '');
  const isBuiltIn = [
    '',
    'apps',
    'autoscaling',
    'extensions',
    'networking.k8s.io',
    'monitoring.coreos.com',
  ].includes(group);
  // The data of a Secret that SOPS has encrypted is of no use.
  const isEncrypted = kind === 'Secret' && isJsonObject(value) && 'sops' in value;
  return textAt(value, 'kind') === 'List' || (KINDS.includes(kind) && isBuiltIn && !isEncrypted);
}

function objectsOf(
  { path, text, documents }: File,
  admission: Admission,
  inventory: Inventory,
): KubeObject[] {
  const wanted = documents.filter((one) => one instanceof Refused || isWanted(one));
  const { value, problems } = readObjects(wanted, admission);
  const objects = value.map(({ object }) => object);
  const templated = objects.filter(
    ({ kind, metadata }) => kind === 'Ingress' && JSON.stringify(metadata).includes('{{'),
  );
  if (TEMPLATE.test(text) && (problems.length > 0 || templated.length > 0))
    inventory.skip(path, 'it is a template; read the output of "helm template" instead', MATTERS.test(text));
  else if (problems.length > 0) inventory.skip(...described(problems[0]!, path), MATTERS.test(text));
  return objects.filter((object) => !templated.includes(object));
}

const described = ({ where, message }: Problem, path: string): [string, string] => [where ?? path, message];

/** Finds further values among the objects and files that were read. @param used Gets the paths of the files that are asked for */
function sourcesOf({ find }: Inventory, texts: ReadonlyMap<string, string>, used: Set<string>): Sources {
  return {
    object(kind, namespace, name, key) {
      const text = objectAt(find(kind === 'Secret' ? kind : 'ConfigMap', namespace, name), 'data')[key];
      if (typeof text !== 'string') return undefined;
      return kind === 'Secret' ? Buffer.from(text, 'base64').toString() : text;
    },
    file(path, from) {
      const end = join('/', path);
      const [found, other] = [...texts.keys()].filter((one) =>
        from === undefined ? resolve(one).endsWith(end) : resolve(one) === resolve(from, path),
      );
      if (found === undefined || other !== undefined) return undefined;
      used.add(found);
      return texts.get(found);
    },
  };
}

function addRelease(release: Release, path: string, origins: Origins, inventory: Inventory): void {
  const objects = chartObjects(release);
  const other = objects.map((object) => object.kind !== 'IngressClass' && origins.of(object)).find(Boolean);
  const advice = 'name the files of one cluster with --controller-values';
  if (other) return inventory.skip(path, `${other} has the same release of ingress-nginx; ${advice}`, true);
  for (const object of objects) if (!origins.of(object)) origins.add(object, path);
  if (release.missing.length > 0)
    inventory.skip(path, `it takes further values from ${release.missing.join(', ')}; ${advice}`, true);
}

/** Adds objects to the inventory. Of several with one name, as in the overlays of Kustomize, the first counts. */
class Origins {
  readonly #inventory: Inventory;
  readonly #first = new Map<string, readonly [path: string, object: KubeObject]>();

  constructor(inventory: Inventory) {
    this.#inventory = inventory;
  }

  of(object: KubeObject): string | undefined {
    return this.#first.get(nameOf(object))?.[0];
  }

  add(object: KubeObject, path: string): void {
    const [other, first] = this.#first.get(nameOf(object)) ?? [];
    if (first === undefined) {
      this.#first.set(nameOf(object), [path, object]);
      this.#inventory.add(object);
    } else if (canonicalJson(first) !== canonicalJson(object)) {
      const matters = object.kind === 'Ingress' || /nginx|haproxy/.test(object.metadata.name);
      this.#inventory.skip(
        path,
        `${nameOf(object)} is also in ${other}; read the output of "kustomize build" instead`,
        matters,
      );
    }
  }
}

function nameOf({ kind, metadata: { namespace, name } }: KubeObject): string {
  return `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
}
