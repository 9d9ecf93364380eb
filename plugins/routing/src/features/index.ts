// What a plugin needs to add a feature of routes.
export { defineFeature, type FeatureDefinition, type GuardKind } from './definition.ts';
export type { Need } from './flags.ts';
export type * from './model.ts';
export { FEATURES, type FeatureRegistry } from './service.ts';
export type { Stage } from './stages.ts';
