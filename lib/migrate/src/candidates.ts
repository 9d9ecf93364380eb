import type { KubeObject } from '@haptic/core/contract';
import { classOf, readIngress, type AnnotationTables, type IngressSpec } from '@haptic/ingress';
import { claim, isDefault } from './installation/installation.ts';
import { installationsIn } from './installation/find.ts';
import type { Inventory } from './inventory.ts';
import type { Named, Report } from './report.ts';

/** An Ingress of a controller whose annotations HAPTIC reads. */
export interface Candidate extends Named {
  readonly object: KubeObject;
  readonly spec: IngressSpec;
  /** The Ingress's class; empty if it has none. */
  readonly className: string;
  /** For an Ingress without a class: the default one, which the API server gives it. */
  readonly defaultClass?: string | undefined;
  readonly controller: string;
  /** Whether an IngressClass or a workload shows the controller, which is otherwise guessed. */
  readonly isKnown: boolean;
}

export interface Selection {
  readonly namespace?: string;
  readonly class?: string;
  /** Overrides the detection of which ingress controller the selected Ingresses belong to. */
  readonly from?: string;
}

/** The start of `spec.controller` in the IngressClasses of each controller. */
const CONTROLLERS = {
  'ingress-nginx': /^k8s\.io\/.*ingress-nginx/,
  'haproxy-ingress': /^haproxy-ingress\.github\.io\//,
  haproxytech: /^haproxy\.org\//,
};

const isOfDialect = (owner = ''): boolean =>
  Object.values(CONTROLLERS).some((pattern) => pattern.test(owner));

const byName = (className: string): string | undefined =>
  /nginx/.test(className) ? 'ingress-nginx' : undefined;

/** Finds the controller of each Ingress: by `from`, by its IngressClass, by the flags of a controller, by its annotations, by the name of its class. */
export function candidatesOf(
  inventory: Inventory,
  tables: AnnotationTables,
  selection: Selection,
): Pick<Report, 'skipped'> & { readonly candidates: readonly Candidate[] } {
  const owners = ownersOf(inventory);
  const defaultClass = inventory.list('IngressClass').find(isDefault)?.metadata.name;
  const installations = installationsIn(inventory);
  const claims = new Map<string, string | undefined>();
  const installed = (className: string): string | undefined => {
    if (!claims.has(className))
      claims.set(className, installations.find((one) => claim(one, className, inventory) > 0)?.controller);
    return claims.get(className);
  };
  const candidates: Candidate[] = [];
  const skipped: Report['skipped'][number][] = [];
  for (const object of inventory.list('Ingress')) {
    const { namespace = '', name, annotations } = object.metadata;
    const named = classOf(object);
    const className = typeof named === 'string' ? named : '';
    if ((selection.namespace ?? namespace) !== namespace || (selection.class ?? className) !== className)
      continue;
    const owner = owners.get(className);
    const controller =
      selection.from ??
      (owner === undefined
        ? (installed(className) ??
          tables.dialectOf(Object.keys(annotations ?? {}), className)?.name ??
          byName(className))
        : (Object.entries(CONTROLLERS).find(([, pattern]) => pattern.test(owner))?.[0] ??
          installed(className)));
    const { spec, problem } = object.apiVersion.endsWith('/v1')
      ? readIngress(object)
      : { problem: `Kubernetes has removed ${object.apiVersion}; convert it to networking.k8s.io/v1` };
    const why =
      owner === undefined
        ? 'neither its class nor its annotations show its controller; name it with --from'
        : `its class belongs to ${owner}`;
    if (spec === undefined || controller === undefined)
      skipped.push({ namespace, name, reason: problem ?? why });
    else
      candidates.push({
        namespace,
        name,
        object,
        spec,
        className,
        defaultClass: className === '' && isOfDialect(owner) ? defaultClass : undefined,
        controller,
        isKnown: (owner ?? installed(className)) !== undefined,
      });
  }
  return { candidates, skipped };
}

/** Maps each IngressClass name to its `spec.controller`. The empty name stands for the default class. */
function ownersOf(inventory: Inventory): ReadonlyMap<string, string | undefined> {
  const owners = new Map<string, string | undefined>();
  for (const object of inventory.list('IngressClass')) {
    const { controller } = (object['spec'] ?? {}) as { readonly controller?: string };
    owners.set(object.metadata.name, controller);
    if (isDefault(object)) owners.set('', controller);
  }
  return owners;
}

/** A copy of the Ingress with its controller's name as class, so that its annotations are parsed by that controller's rules. */
export function asRead({ object, spec, controller }: Candidate): KubeObject {
  return { ...object, spec: { ...spec, ingressClassName: controller } };
}

/** The Services and ports that an Ingress names; undefined for a backend that is no Service. */
export function backendsOf({ rules, defaultBackend }: IngressSpec) {
  const paths = (rules ?? []).flatMap(({ http }) => http?.paths ?? []);
  return [...paths.map(({ backend }) => backend), ...(defaultBackend ? [defaultBackend] : [])].map(
    ({ service }) => service ?? undefined,
  );
}
