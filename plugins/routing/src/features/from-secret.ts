import { perObject } from '@haptic/collections';
import type { KubeObject } from '@haptic/core/contract';
import type { FeatureDefinition } from './definition.ts';
import { registeredFeatures } from './registry.ts';

const read = perObject((secret: KubeObject) =>
  perObject(({ fromSecret }: FeatureDefinition) => {
    const bytes = new Map(
      Object.entries(secret['data'] ?? {}).map(([key, text]) => [key, Buffer.from(String(text), 'base64')]),
    );
    const data = new Map(Array.from(bytes, ([key, content]) => [key, content.toString()]));
    return fromSecret!.read(data, `${secret.metadata.namespace}/${secret.metadata.name}`, bytes);
  }),
);

/** The fields that a Secret gives to a feature with `fromSecret`, or why it cannot be used. */
export function fieldsFromSecret(feature: string, secret: KubeObject): object | string {
  return read(secret)(registeredFeatures().get(feature)!);
}
