export type { TemplateEngine } from '@haptic/renderer';
export * from '@haptic/core/runtime';
export { composeController, createController } from './create-controller.ts';
