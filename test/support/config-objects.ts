import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { parseOnce } from '../parse-once.ts';
import { isSoak } from './soak.ts';

/** The libraries that tests install, in merge order. */
export const LIBRARIES = ['base', 'ingress'] as const;

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: object;
}

const apiVersion = 'haproxy-haptic.org/v1alpha1';

/**
 * The validation tests of the libraries take a controller two seconds of processor time for each configuration. The short run has them in
 * `test/chart/cluster`, which installs the chart, and leaves them out here.
 */
const hasTests = isSoak;

interface Shipped {
  readonly validationTests?: object;
}

function shippedLibrary(name: string): Shipped {
  return parseOnce(
    readFileSync(new URL(`../../chart/libraries/${name}.yaml`, import.meta.url), 'utf8'),
  ) as Shipped;
}

/** A change of a library object that gives it its validation tests in the short run, too. */
export function testsOf(name: string): Shipped {
  const { validationTests = {} } = shippedLibrary(name);
  return { validationTests };
}

/** A library object as the chart makes it: the revision contains the digest of its spec. */
export function libraryObject(namespace: string, name: string, change: object = {}): Manifest {
  const { validationTests, ...shipped } = shippedLibrary(name);
  const spec = { ...shipped, ...(hasTests && { validationTests }), ...change };
  const revision = `${name}-${createHash('sha256').update(JSON.stringify(spec)).digest('hex').slice(0, 16)}`;
  return {
    apiVersion,
    kind: 'HAProxyTemplateLibrary',
    metadata: { name, namespace },
    spec: { revision, ...spec },
  };
}

/** The config object that refers to these libraries. */
export function configObject(namespace: string, libraries: readonly Manifest[], content: object): Manifest {
  const libraryRefs = libraries.map(({ metadata: { name }, spec }) => ({
    name,
    revision: (spec as { readonly revision: string }).revision,
  }));
  return {
    apiVersion,
    kind: 'HAProxyTemplateConfig',
    metadata: { name: 'haptic', namespace },
    spec: { libraryRefs, ...content },
  };
}

/** Namespaces to watch. In a shared cluster other tests have Ingresses, too. */
export type Watched = 'its own' | 'all';

/** All libraries of the chart. */
export function libraryObjects(
  namespace: string,
  watched: Watched = 'its own',
  names: readonly string[] = LIBRARIES,
): readonly Manifest[] {
  return names.map((name) => {
    const library = libraryObject(namespace, name);
    return watched === 'all' ? library : libraryObject(namespace, name, onlyIn(namespace, library));
  });
}

/** The configuration objects that a Helm install would create. */
export function configObjects(namespace: string, settings: object, watched?: Watched): readonly Manifest[] {
  const libraries = libraryObjects(namespace, watched);
  return [...libraries, configObject(namespace, libraries, { settings })];
}

/** Cluster-scoped kinds keep their watch unchanged. */
function onlyIn(namespace: string, { spec }: Manifest): object {
  const { watchedResources = {} } = spec as { readonly watchedResources?: Readonly<Record<string, object>> };
  const entries = Object.entries(watchedResources);
  return {
    watchedResources: Object.fromEntries(
      entries.map(([name, watch]) => [name, { ...watch, namespaces: [namespace] }]),
    ),
  };
}
