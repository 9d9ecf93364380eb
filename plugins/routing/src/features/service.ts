import { serviceKey, type ServiceKey } from '@haptic/core/contract';
import type { FeatureDefinition } from './definition.ts';

/** The service where plugins add features of routes during `setup`. */
export interface FeatureRegistry {
  /** @throws Error if the definition is invalid, or if there is a feature with its name. */
  add(definition: FeatureDefinition): void;
}
export const FEATURES: ServiceKey<FeatureRegistry> = serviceKey('features');
