import { Refused, type KubeObject, type WatchView } from '@haptic/core/contract';

export const serviceLabel = 'kubernetes.io/service-name';
const INDEX = String.raw`metadata.namespace,metadata.labels.kubernetes\.io/service-name`;

export interface ServiceWatches {
  readonly services: WatchView;
  readonly slices: WatchView;
}

type SlicesOf = (namespace: string, service: string) => readonly KubeObject[];

/** Finds the EndpointSlices of Services. With the index of the library `base`, slices of other Services cause no render. */
export function sliceFinder(slices: WatchView): SlicesOf {
  try {
    slices.by(INDEX, '', '');
    return (namespace, service) => slices.by(INDEX, namespace, service);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    const groups = Map.groupBy(
      slices.list(),
      (slice) => `${slice.metadata.namespace ?? ''}/${serviceOf(slice)}`,
    );
    return (namespace, service) => groups.get(`${namespace}/${service}`) ?? [];
  }
}

/** Names of the Services, of any namespace, that changed or whose slices changed. Undefined: all may have changed. */
export function changedServices(
  now: ServiceWatches,
  before: ServiceWatches,
): ReadonlySet<string> | undefined {
  const services = now.services.changedSince?.(before.services);
  const slices = now.slices.changedSince?.(before.slices);
  return (
    services &&
    slices &&
    new Set([...services.map(({ metadata }) => metadata.name), ...slices.map(serviceOf)])
  );
}

function serviceOf(slice: KubeObject): string {
  return slice.metadata.labels?.[serviceLabel] ?? '';
}
