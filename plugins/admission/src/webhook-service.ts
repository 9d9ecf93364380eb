import { Refused } from '@haptic/core/contract';
import {
  FIELD_MANAGER,
  getObject,
  mergeObject,
  serviceResource,
  type CallOptions,
  type KubeApi,
  type Manifest,
} from '@haptic/kube';

/**
 * Sets `publishNotReadyAddresses` of the webhook's Service to `isWanted`, and returns whether the Service changed. Normally it is false,
 * since a starting controller does not answer yet. It must be true if all controllers started on a refused configuration: then none is
 * ready, although they still validate changes against the last accepted configuration.
 */
export async function askUnready(
  api: KubeApi,
  { namespace, name }: { readonly namespace: string; readonly name: string },
  isWanted: boolean,
  options: CallOptions,
): Promise<boolean> {
  const key = { resource: serviceResource, namespace, name };
  const service = await getObject(api, key, options);
  if (service === undefined) {
    throw new Refused(`the Service ${namespace}/${name} of the webhook does not exist`);
  }
  const { publishNotReadyAddresses = false } = service['spec'] as { publishNotReadyAddresses?: boolean };
  if (publishNotReadyAddresses === isWanted) return false;
  const fields = { spec: { publishNotReadyAddresses: isWanted } } satisfies Manifest['Service'];
  await mergeObject(api, key, fields, { ...options, fieldManager: FIELD_MANAGER });
  return true;
}
