export * from '@haptic/renderer/templates';
