import { Refused, type KubeObject, type WatchView } from '@haptic/core/contract';
import { changedKeys, Input, objectKey } from '@haptic/collections';

export const serviceLabel = 'kubernetes.io/service-name';
const INDEX = String.raw`metadata.namespace,metadata.labels.kubernetes\.io/service-name`;

type SlicesOf = (namespace: string, service: string) => readonly KubeObject[];

/** Finds the EndpointSlices of a Service. Uses the watch's index if it has one, so unrelated slices trigger no render. */
function sliceFinder(slices: WatchView): SlicesOf {
  try {
    slices.by(INDEX, '', '');
    return (namespace, service) => slices.by(INDEX, namespace, service);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    const groups = Map.groupBy(slices.list(), serviceKey);
    return (namespace, service) => groups.get(objectKey(namespace, service)) ?? [];
  }
}

/** Wraps the EndpointSlice watch so that `List` callbacks can look up slices by Service. */
export class ServiceSlices {
  readonly #finder = new Input<SlicesOf>();
  #watch: WatchView | undefined;

  set(watch: WatchView): void {
    if (watch !== this.#watch)
      this.#finder.set(sliceFinder(watch), changedKeys(watch, this.#watch, serviceKey));
    this.#watch = watch;
  }

  of(namespace: string, service: string): readonly KubeObject[] {
    return this.#finder.ask((find) => find(namespace, service), objectKey(namespace, service));
  }
}

function serviceKey({ metadata }: KubeObject): string {
  return objectKey(metadata.namespace, metadata.labels?.[serviceLabel] ?? '');
}
