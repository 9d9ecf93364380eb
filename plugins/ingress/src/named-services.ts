import type { KubeObject, ObjectName } from '@haptic/core/contract';
import { readIngress } from './ingress-object.ts';

/** The Services of the paths and the default backend of an Ingress. */
export function namedServices(object: KubeObject): readonly ObjectName[] {
  const { namespace = '' } = object.metadata;
  const { spec } = readIngress(object);
  const paths = spec?.rules?.flatMap(({ http }) => http?.paths ?? []) ?? [];
  return [spec?.defaultBackend, ...paths.map(({ backend }) => backend)].flatMap((backend) =>
    backend?.service ? [{ namespace, name: backend.service.name }] : [],
  );
}
