import type { JsonObject, KubeObject } from '@haptic/core/contract';
import { textAt } from '../fields.ts';
import type { Inventory } from '../inventory.ts';
import { nameOf } from '../report.ts';
import { INSTANCE_LABEL } from './recognise.ts';

/** One installation of an ingress controller, as far as its objects were found. */
export interface Installation {
  readonly controller: string;
  readonly configMap?: KubeObject | undefined;
  /** Its Deployment or DaemonSet. Without it, the flags and Services are unknown. */
  readonly workload?: KubeObject | undefined;
  readonly container?: JsonObject | undefined;
  /** Without the dashes. A flag without a value is `true`. */
  readonly flags: ReadonlyMap<string, string>;
}

export const namespaceOf = ({ workload, configMap }: Installation): string =>
  (workload ?? configMap)?.metadata.namespace ?? '';

export const installationName = ({ workload, configMap }: Installation): string =>
  nameOf((workload ?? configMap)?.metadata ?? {});

/** Finds an object by `namespace/name`. */
export function findNamed(
  { find }: Inventory,
  kind: 'ConfigMap' | 'Service',
  reference = '',
): KubeObject | undefined {
  const [namespace = '', name] = reference.split('/');
  return name ? find(kind, namespace, name) : undefined;
}

export const isDefault = ({ metadata }: KubeObject): boolean =>
  metadata.annotations?.['ingressclass.kubernetes.io/is-default-class'] === 'true';

/** How much speaks for an installation serving a class; 0 for nothing. The empty name stands for Ingresses without a class. */
export function claim(
  { controller, flags, workload, configMap }: Installation,
  className: string,
  inventory: Inventory,
): number {
  const usual =
    controller === 'ingress-nginx' ? { controller: 'k8s.io/ingress-nginx', className: 'nginx' } : undefined;
  const object = inventory
    .list('IngressClass')
    .find((one) => (className === '' ? isDefault(one) : one.metadata.name === className));
  const instance = (workload ?? configMap)?.metadata.labels?.[INSTANCE_LABEL];
  const signs = [
    workload && textAt(object, 'spec.controller') === (flags.get('controller-class') ?? usual?.controller),
    className !== '' &&
      flags.get('ingress-class-by-name') === 'true' &&
      className === flags.get('ingress-class'),
    instance && object?.metadata.labels?.[INSTANCE_LABEL] === instance,
    className === ''
      ? flags.get('watch-ingress-without-class') === 'true'
      : workload && !object && className === (flags.get('ingress-class') ?? usual?.className),
  ];
  return signs.filter(Boolean).length;
}
