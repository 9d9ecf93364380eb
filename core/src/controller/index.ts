export type { Controller, ControllerOptions } from './controller.ts';
export type { RenderedOnce } from '../pipeline/index.ts';
export type { Validated } from '../validation-tests/index.ts';
export { startController } from './start-controller.ts';
export { fixtureView } from '../store/index.ts';
export { sha256 } from '../tools/sha256.ts';
