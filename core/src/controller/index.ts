export type { Controller, ControllerOptions } from './controller.ts';
export type { RenderedOnce, Validated } from './once.ts';
export { startController } from './start-controller.ts';
export { fixtureView } from '../store/index.ts';
export { sha256 } from '../tools/sha256.ts';
