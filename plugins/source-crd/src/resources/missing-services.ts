import type { ObjectName, StoreSink, WatchContent } from '@haptic/core/contract';

const BY_SERVICE = ['metadata.namespace', String.raw`metadata.labels.kubernetes\.io/service-name`];

/**
 * Returns a test of whether the store lacks a Service or its EndpointSlices. Nothing counts as missing in a configuration without the
 * watches `services` and `endpointslices` of the library `base`.
 */
export function missingServices(
  { services, endpointslices }: Readonly<Record<string, WatchContent>>,
  sink: Pick<StoreSink, 'view'>,
): (service: ObjectName) => boolean {
  if (!services || !BY_SERVICE.every((field) => endpointslices?.indexBy.includes(field))) return () => false;
  return ({ namespace, name }) => {
    const view = sink.view?.();
    if (view === undefined) return false;
    const service = view.watch('services').get(namespace, name);
    if (service === undefined) return true;
    if ((service['spec'] as { readonly type?: unknown } | undefined)?.type === 'ExternalName') return false;
    return view.watch('endpointslices').by(BY_SERVICE.join(), namespace, name).length === 0;
  };
}
